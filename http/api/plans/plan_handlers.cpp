#include "http/api/plans/plan_handlers.hpp"

#include "http/api/plans/plan_body.hpp"
#include "http/door/paging.hpp"
#include "http/requests/merging.hpp"
#include "projections/export/event_json.hpp"
#include "projections/export/value_json.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Keys and accounts are counted only for the present.
std::string plan_document(const AdminDoor& door, const std::string& workspace, const Plan& plan,
                          bool is_past = false) {
    std::string text;
    JsonWriter writer(text);
    writer.begin_object().field("slug", plan.slug).field("workspace", workspace);
    write_plan_terms(writer, plan.terms);
    if (!is_past) {
        const PlanUsers users = door.tables().workspace(workspace).plan_counts.of(plan.slug);
        writer.key("usedBy").begin_object().field("keys", users.keys);
        writer.field("accounts", users.accounts).end_object();
    }
    writer.field("revision", plan.revision).field("seq", plan.seq);
    writer.field("createdAt", plan.created_at).field("changedAt", plan.changed_at).end_object();
    return text;
}

Plans current_plans(const AdminDoor& door, const std::string& workspace) {
    const ReadGuard reading = door.tables().read();
    return door.tables().find_workspace(workspace)->state.load()->plans;
}

// Nothing if the plan didn't exist after the event `seq`. This may read the disk.
std::optional<Plan> live_plan_at(const AdminDoor& door, const std::string& workspace,
                                 const std::string& slug, std::uint64_t seq) {
    const Plans plans = current_plans(door, workspace);
    const Plan* newest = plans.find(slug);
    if (!newest) return {};
    std::optional<Plan> plan = *newest;
    if (plan->seq > seq) plan = door.history().plan_at(workspace, slug, seq);
    return plan && !plan->is_deleted ? plan : std::nullopt;
}

// Answers with the plan as of an event, so that a repeated request doesn't show later changes.
asio::awaitable<void> answer_plan(AdminDoor& door, Exchange& exchange, int status,
                                  const std::string& slug, std::uint64_t seq,
                                  bool is_past = false) {
    const std::string& workspace = exchange.captures.front();
    std::optional<Plan> plan;
    const auto find = [&] { plan = live_plan_at(door, workspace, slug, seq); };
    co_await door.history_thread().once(find);
    if (!plan) co_return answer_problem(exchange, Rejection{Refusal::plan_not_found});
    append_header(exchange.response.headers, "ETag", etag_of(plan->revision));
    answer_json(exchange, status, plan_document(door, workspace, *plan, is_past));
}

// The event that a read is answered as of. A read of the past is recorded.
asio::awaitable<std::uint64_t> seq_for_plans(AdminDoor& door, const Caller& caller,
                                             const QueryReader& query,
                                             const std::optional<AskedMoment>& as_of,
                                             HistoryView view) {
    if (!as_of) co_return door.tables().applied();
    const auto find = [&] { view.until = door.past().as_of(as_of).value_or(AsOf{}).seq; };
    co_await door.history_thread().once(find);
    door.note_read(caller, query, view);
    co_return view.until;
}

}  // namespace

asio::awaitable<void> create_plan(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    if (!door.has_type(exchange, BodyType::json)) co_return;
    const Parsed<PlanBody> body = parse_plan(exchange.request.body);
    if (answer_faults(exchange, body)) co_return;
    const std::string& workspace = exchange.captures.front();
    auto submitting = door.submit(exchange, caller, CreatePlan{workspace, body->slug, body->terms},
                                  body->remarks);
    const auto receipt = co_await std::move(submitting);
    if (!receipt) co_return;
    append_header(exchange.response.headers, "Location",
                  "/v1/workspaces/" + workspace + "/plans/" + body->slug);
    co_await answer_plan(door, exchange, 201, body->slug, receipt->seq);
}

asio::awaitable<void> list_plans(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    QueryReader query(exchange.request.query, {"limit", "cursor", "asOf"});
    Page page = read_page(query, plans_max);
    const std::optional<AskedMoment> as_of = query.moment("asOf", door.now());
    if (answer_faults(exchange, query)) co_return;
    const std::string& workspace = exchange.captures.front();
    const HistoryView view{.route = "/v1/workspaces/{workspace}/plans", .of_workspace = workspace};
    const std::uint64_t seq = co_await seq_for_plans(door, caller, query, as_of, view);
    const Plans plans = current_plans(door, workspace);
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("items").begin_array();
    const auto show_next = [&] {
        if (page.limit == 0 || page.position >= plans.all().size()) return false;
        const std::string& slug = plans.all()[page.position++].slug;
        if (const auto plan = live_plan_at(door, workspace, slug, seq)) {
            writer.raw(plan_document(door, workspace, *plan, as_of.has_value()));
            --page.limit;
        }
        return true;
    };
    co_await door.history_thread().run(show_next);
    const bool has_more = page.position < plans.all().size();
    write_next_cursor(writer.end_array(), has_more ? std::optional(page.position) : std::nullopt);
    writer.end_object();
    answer_json(exchange, 200, std::move(body));
}

asio::awaitable<void> get_plan(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    QueryReader query(exchange.request.query, {"asOf"});
    const std::optional<AskedMoment> as_of = query.moment("asOf", door.now());
    if (answer_faults(exchange, query)) co_return;
    const HistoryView view{.route = "/v1/workspaces/{workspace}/plans/{slug}",
                           .of_workspace = exchange.captures.front()};
    const std::uint64_t seq = co_await seq_for_plans(door, caller, query, as_of, view);
    co_await answer_plan(door, exchange, 200, exchange.captures[1], seq, as_of.has_value());
}

asio::awaitable<void> change_plan(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    if (!door.has_type(exchange, BodyType::merge_patch)) co_return;
    const std::string &workspace = exchange.captures.front(), &slug = exchange.captures[1];
    const auto merged_until = std::chrono::steady_clock::now() + merging_max;
    while (std::chrono::steady_clock::now() < merged_until) {
        const Plans plans = current_plans(door, workspace);
        const Plan* current = plans.find(slug);
        if (!current) co_return answer_problem(exchange, Rejection{Refusal::plan_not_found});
        const Parsed<PlanBody> body =
            parse_plan_patch(exchange.request.body, plan_document(door, workspace, *current));
        if (answer_faults(exchange, body)) co_return;
        auto submitting = door.try_submit(
            exchange, caller, ChangePlan{workspace, slug, body->terms, current->revision},
            body->remarks, body->revision);
        const auto outcome = co_await std::move(submitting);
        if (const auto* receipt = std::get_if<Receipt>(&outcome))
            co_await answer_plan(door, exchange, 200, slug, receipt->seq);
        const auto* rejection = std::get_if<Rejection>(&outcome);
        if (!rejection) co_return;
        const bool is_conditional =
            body->revision || header(exchange.request, "If-Match").value_or("*") != "*";
        if (is_conditional || rejection->refusal != Refusal::stale_revision)
            co_return answer_problem(exchange, *rejection);
    }
    answer_unavailable(exchange, ApiError::unavailable);
}

asio::awaitable<void> delete_plan(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    if (!door.has_type(exchange, BodyType::json)) co_return;
    const Parsed<Remarks> remarks = parse_remarks(exchange.request.body);
    if (answer_faults(exchange, remarks)) co_return;
    auto submitting = door.submit(
        exchange, caller, DeletePlan{exchange.captures.front(), exchange.captures[1]}, *remarks);
    const auto receipt = co_await std::move(submitting);
    if (receipt) exchange.response.status = 204;
}

asio::awaitable<void> list_plan_events(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!door.workspace_in_path(exchange, caller)) co_return;
    QueryReader query(exchange.request.query, {"limit", "cursor"});
    const Page page = read_page(query);
    if (answer_faults(exchange, query)) co_return;
    const std::string &workspace = exchange.captures.front(), &slug = exchange.captures[1];
    if (!current_plans(door, workspace).find(slug))
        co_return answer_problem(exchange, Rejection{Refusal::plan_not_found});
    HistoryView view{.route = "/v1/workspaces/{workspace}/plans/{slug}/events",
                     .until = door.tables().applied(),
                     .of_workspace = workspace};
    std::string body;
    const auto read = [&] {
        const auto seqs = door.history().plan_events(workspace, slug, view.until);
        auto seq = std::ranges::lower_bound(seqs, page.position);
        JsonWriter writer(body);
        writer.begin_object().key("items").begin_array();
        for (; seq != seqs.end() && view.events < page.limit; ++seq, ++view.events) {
            std::optional<PastEvent> past = door.history().event(*seq);
            if (!past) return body.clear();
            name_actor(past->event.envelope.actor, door.tables());
            std::string event;
            append_event(event, past->event, past->leaf);
            writer.raw(event);
        }
        write_next_cursor(writer.end_array(),
                          seq == seqs.end() ? std::nullopt : std::optional(*seq));
        writer.end_object();
    };
    co_await door.history_thread().once(read);
    if (body.empty()) co_return answer_problem(exchange, ApiError::internal);
    door.note_read(caller, query, view);
    answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
