#include "http/api/workspaces/workspace_handlers.hpp"

#include "http/api/keys/key_counts.hpp"
#include "http/api/workspaces/workspace_body.hpp"
#include "http/door/paging.hpp"
#include "http/requests/merging.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/evolve.hpp"
#include "projections/export/value_json.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

constexpr std::size_t workspaces_per_turn = 64;

void WorkspaceHandlers::set_profiles(std::span<const WorkspaceDocument> profiles) {
    profiles_.clear();
    JsonWriter writer(profiles_);
    writer.begin_object().key("items").begin_array();
    for (const WorkspaceDocument& profile : profiles) {
        writer.begin_object();
        write_workspace_members(writer, profile);
        writer.end_object();
    }
    writer.end_array().end_object();
}

void WorkspaceHandlers::list_profiles(Exchange& exchange) {
    if (has_no_query(exchange)) answer_json(exchange, 200, profiles_);
}

void WorkspaceHandlers::answer_workspace(Exchange& exchange, int status,
                                         const WorkspaceState& workspace, const KeyCounts* counts) {
    std::string body;
    append_workspace(body, workspace, counts);
    append_header(exchange.response.headers, "ETag", etag_of(workspace.revision));
    answer_json(exchange, status, std::move(body));
}

asio::awaitable<void> WorkspaceHandlers::create(Exchange& exchange, const Caller& caller) {
    if (!door_.has_type(exchange, BodyType::json)) co_return;
    Parsed<WorkspaceBody> body = parse_workspace(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const std::string slug = body->document.slug;
    Command command = CreateWorkspace{std::move(body->document)};
    const auto receipt =
        co_await door_.submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (!receipt) co_return;
    // As it was made: a repeat that comes later must not show what became of it.
    const std::optional<PastEvent> created = door_.history().event(receipt->first_seq);
    if (!created) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    WorkspaceState state;
    evolve(state, created->event);
    append_header(exchange.response.headers, "Location", "/v1/workspaces/" + slug);
    answer_workspace(exchange, 201, state);
}

asio::awaitable<void> WorkspaceHandlers::list(Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query, {"limit", "cursor", "asOf"});
    const Page page = read_page(query);
    const std::optional<AskedMoment> as_of = query.moment("asOf", door_.now());
    if (answer_faults(exchange, query)) co_return;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("items").begin_array();
    const std::size_t total = door_.tables().workspaces().size();
    std::optional<AsOf> then;
    std::size_t shown = 0;
    std::size_t position = page.position;
    const auto show_more = [&] {
        if (as_of && !then) then = door_.past().as_of(as_of);
        const std::size_t end = std::min(total, position + workspaces_per_turn);
        for (; position < end && shown < page.limit; ++position) {
            const std::string& slug = door_.tables().workspaces()[position].slug;
            if (is_bound_elsewhere(caller, slug)) continue;
            std::optional<WorkspaceState> state;
            if (!as_of) {
                state = door_.workspace_now(slug);
            } else if (then) {
                state = door_.history().workspace_at(slug, then->seq);
            }
            if (!state) continue;
            std::string document;
            append_workspace(document, *state);
            writer.raw(document);
            ++shown;
        }
        return position < total && shown < page.limit;
    };
    co_await door_.history_thread().run(show_more);
    writer.end_array();
    write_next_cursor(writer, position < total ? std::optional(position) : std::nullopt);
    writer.end_object();
    if (then && as_of) {
        door_.note_read(caller, query, {.route = "/v1/workspaces", .until = then->seq});
    }
    answer_json(exchange, 200, std::move(body));
}

asio::awaitable<void> WorkspaceHandlers::get(Exchange& exchange, const Caller& caller) {
    if (!door_.workspace_in_path(exchange, caller)) co_return;
    QueryReader query(exchange.request.query, {"asOf", "counts"});
    const std::optional<AskedMoment> as_of = query.moment("asOf", door_.now());
    const bool has_counts = query.boolean("counts").value_or(false);
    if (answer_faults(exchange, query)) co_return;
    const std::string& slug = exchange.captures.front();
    if (!as_of) {
        KeyCounts counts;
        if (has_counts) counts = co_await count_keys(door_, slug);
        const std::optional<WorkspaceState> workspace = door_.workspace_now(slug);
        answer_workspace(exchange, 200, *workspace, has_counts ? &counts : nullptr);
        co_return;
    }
    std::optional<AsOf> then;
    std::optional<WorkspaceState> workspace;
    const auto find = [&] {
        then = door_.past().as_of(as_of);
        if (then) workspace = door_.history().workspace_at(slug, then->seq);
    };
    co_await door_.history_thread().once(find);
    if (!workspace) {
        answer_unknown_workspace(exchange, slug);
        co_return;
    }
    door_.note_read(
        caller, query,
        {.route = "/v1/workspaces/{workspace}", .until = then->seq, .of_workspace = slug});
    answer_workspace(exchange, 200, *workspace);
}

// A repeat that comes later must not show what became of it.
asio::awaitable<std::optional<WorkspaceState>> WorkspaceHandlers::workspace_as_of(
    std::string slug, std::uint64_t seq) {
    std::optional<WorkspaceState> workspace = door_.workspace_now(slug);
    if (workspace && workspace->seq > seq) {
        const auto find = [&] { workspace = door_.history().workspace_at(slug, seq); };
        co_await door_.history_thread().once(find);
    }
    co_return workspace;
}

asio::awaitable<void> WorkspaceHandlers::change(Exchange& exchange, const Caller& caller) {
    if (!door_.workspace_in_path(exchange, caller)) co_return;
    const bool replaces = exchange.request.method == Method::put;
    if (!door_.has_type(exchange, replaces ? BodyType::json : BodyType::merge_patch)) co_return;
    const auto parse = replaces ? parse_workspace_replacement : parse_workspace_patch;
    const auto merged_until = std::chrono::steady_clock::now() + merging_max;
    for (;;) {
        const std::optional<WorkspaceState> current =
            door_.workspace_now(exchange.captures.front());
        Parsed<WorkspaceBody> body = parse(exchange.request.body, *current);
        if (answer_faults(exchange, body)) co_return;
        Command command = ChangeWorkspace{std::move(body->document), current->revision};
        const bool conditional =
            body->revision || header(exchange.request, "If-Match").value_or("*") != "*";
        const auto outcome = co_await door_.try_submit(exchange, caller, std::move(command),
                                                       std::move(body->remarks), body->revision);
        const auto* rejection = std::get_if<Rejection>(&outcome);
        const bool stale = rejection && rejection->refusal == Refusal::stale_revision;
        if (stale && !conditional) {
            if (std::chrono::steady_clock::now() < merged_until) continue;
            answer_unavailable(exchange, ApiError::unavailable);
            co_return;
        }
        if (rejection) answer_problem(exchange, *rejection);
        if (const auto* receipt = std::get_if<Receipt>(&outcome)) {
            const auto changed = co_await workspace_as_of(exchange.captures.front(), receipt->seq);
            if (changed) answer_workspace(exchange, 200, *changed);
            if (!changed) answer_problem(exchange, ApiError::internal);
        }
        co_return;
    }
}

}}  // namespace keyledger::http
