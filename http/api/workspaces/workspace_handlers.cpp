#include "http/api/workspaces/workspace_handlers.hpp"

#include "http/api/keys/key_counts.hpp"
#include "http/api/workspaces/workspace_body.hpp"
#include "http/door/paging.hpp"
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
    profiles_.assign(profiles.begin(), profiles.end());
}

void WorkspaceHandlers::list_profiles(Exchange& exchange) {
    ListWriter list;
    for (const WorkspaceDocument& profile : profiles_) {
        write_workspace_members(list.items().begin_object(), profile);
        list.items().end_object();
    }
    answer_json(exchange, 200, list.finish());
}

Responded WorkspaceHandlers::answer_workspace(Exchange& exchange, int status,
                                              const WorkspaceState& workspace,
                                              const KeyCounts* counts) {
    std::string body;
    append_workspace(body, workspace, counts);
    append_header(exchange.response.headers, "ETag", etag_of(workspace.revision));
    return answer_json(exchange, status, std::move(body));
}

ChangeOrProblem WorkspaceHandlers::create(Exchange& exchange) {
    WorkspaceBody body = TRY(parse_workspace(exchange.request.body));
    const auto answer = [this, &exchange,
                         slug = body.document.slug](const Receipt& receipt) -> Handled {
        // As it was made: a repeat that comes later must not show what became of it.
        const std::optional<PastEvent> created = door_.history().event(receipt.first_seq);
        if (!created) return ApiError::internal;
        WorkspaceState state;
        evolve(state, created->event);
        append_header(exchange.response.headers, "Location", "/v1/workspaces/" + slug);
        return answer_workspace(exchange, 201, state);
    };
    return AdminChange{.command = CreateWorkspace{std::move(body.document)},
                       .remarks = std::move(body.remarks),
                       .answer = answer};
}

asio::awaitable<Handled> WorkspaceHandlers::list(Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query, {"limit", "cursor", "asOf"});
    const Page page = read_page(query);
    const std::optional<AskedMoment> as_of = query.moment("asOf", door_.now());
    if (query.has_faults()) co_return query.faults();
    ListWriter list;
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
            list.items().raw(document);
            ++shown;
        }
        return position < total && shown < page.limit;
    };
    co_await door_.history_thread().run(show_more);
    if (then && as_of) {
        door_.note_read(caller, query, {.route = "/v1/workspaces", .until = then->seq});
    }
    co_return answer_json(
        exchange, 200, list.finish_page(position < total ? std::optional(position) : std::nullopt));
}

asio::awaitable<Handled> WorkspaceHandlers::get(Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query, {"asOf", "counts"});
    const std::optional<AskedMoment> as_of = query.moment("asOf", door_.now());
    const bool has_counts = query.boolean("counts").value_or(false);
    if (query.has_faults()) co_return query.faults();
    const std::string& slug = exchange.captures.front();
    if (!as_of) {
        KeyCounts counts;
        if (has_counts) counts = co_await count_keys(door_, slug);
        const std::optional<WorkspaceState> workspace = door_.workspace_now(slug);
        co_return answer_workspace(exchange, 200, *workspace, has_counts ? &counts : nullptr);
    }
    std::optional<AsOf> then;
    std::optional<WorkspaceState> workspace;
    const auto find = [&] {
        then = door_.past().as_of(as_of);
        if (then) workspace = door_.history().workspace_at(slug, then->seq);
    };
    co_await door_.history_thread().once(find);
    if (!workspace) co_return no_such_workspace(slug);
    door_.note_read(
        caller, query,
        {.route = "/v1/workspaces/{workspace}", .until = then->seq, .of_workspace = slug});
    co_return answer_workspace(exchange, 200, *workspace);
}

// A repeat that comes later must not show what became of it.
asio::awaitable<Handled> WorkspaceHandlers::answer_as_of(Exchange& exchange, std::uint64_t seq) {
    const std::string& slug = exchange.captures.front();
    std::optional<WorkspaceState> workspace = door_.workspace_now(slug);
    if (workspace && workspace->seq > seq) {
        const auto find = [&] { workspace = door_.history().workspace_at(slug, seq); };
        co_await door_.history_thread().once(find);
    }
    if (!workspace) co_return ApiError::internal;
    co_return answer_workspace(exchange, 200, *workspace);
}

ChangeOrProblem WorkspaceHandlers::change(Exchange& exchange) {
    const Request& request = exchange.request;
    const bool replaces = request.method == Method::put;
    const auto parse = replaces ? parse_workspace_replacement : parse_workspace_patch;
    const std::optional<WorkspaceState> current = door_.workspace_now(exchange.captures.front());
    WorkspaceBody body = TRY(parse(request.body, *current));
    const auto answer = [this, &exchange](const Receipt& receipt) {
        return answer_as_of(exchange, receipt.seq);
    };
    return AdminChange{
        .command = ChangeWorkspace{std::move(body.document), current->revision},
        .remarks = std::move(body.remarks),
        .revision = body.revision,
        .if_stale = is_conditional(request, body.revision) ? IfStale::refuse : IfStale::merge_again,
        .answer = answer};
}

}}  // namespace keyledger::http
