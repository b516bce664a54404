#include "http/api/plans/plan_handlers.hpp"

#include "http/api/plans/plan_body.hpp"
#include "http/door/paging.hpp"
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
asio::awaitable<Handled> answer_plan(AdminDoor& door, Exchange& exchange, int status,
                                     const std::string& slug, std::uint64_t seq,
                                     bool is_past = false) {
    const std::string& workspace = exchange.captures.front();
    std::optional<Plan> plan;
    const auto find = [&] { plan = live_plan_at(door, workspace, slug, seq); };
    co_await door.history_thread().once(find);
    if (!plan) co_return Rejection{Refusal::plan_not_found};
    append_header(exchange.response.headers, "ETag", etag_of(plan->revision));
    co_return answer_json(exchange, status, plan_document(door, workspace, *plan, is_past));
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

ChangeOrProblem create_plan(AdminDoor& door, Exchange& exchange) {
    PlanBody body = TRY(parse_plan(exchange.request.body));
    const auto answer = [&door, &exchange, slug = body.slug](const Receipt& receipt) {
        append_header(exchange.response.headers, "Location",
                      "/v1/workspaces/" + exchange.captures.front() + "/plans/" + slug);
        return answer_plan(door, exchange, 201, slug, receipt.seq);
    };
    return AdminChange{.command = CreatePlan{exchange.captures.front(), body.slug, body.terms},
                       .remarks = std::move(body.remarks),
                       .answer = answer};
}

asio::awaitable<Handled> list_plans(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query, {"limit", "cursor", "asOf"});
    Page page = read_page(query, plans_max);
    const std::optional<AskedMoment> as_of = query.moment("asOf", door.now());
    if (query.has_faults()) co_return query.faults();
    const std::string& workspace = exchange.captures.front();
    const HistoryView view{.route = "/v1/workspaces/{workspace}/plans", .of_workspace = workspace};
    const std::uint64_t seq = co_await seq_for_plans(door, caller, query, as_of, view);
    const Plans plans = current_plans(door, workspace);
    ListWriter list;
    const auto show_next = [&] {
        if (page.limit == 0 || page.position >= plans.all().size()) return false;
        const std::string& slug = plans.all()[page.position++].slug;
        if (const auto plan = live_plan_at(door, workspace, slug, seq)) {
            list.items().raw(plan_document(door, workspace, *plan, as_of.has_value()));
            --page.limit;
        }
        return true;
    };
    co_await door.history_thread().run(show_next);
    const bool has_more = page.position < plans.all().size();
    co_return answer_json(exchange, 200,
                          list.finish_page(has_more ? std::optional(page.position) : std::nullopt));
}

asio::awaitable<Handled> get_plan(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query, {"asOf"});
    const std::optional<AskedMoment> as_of = query.moment("asOf", door.now());
    if (query.has_faults()) co_return query.faults();
    const HistoryView view{.route = "/v1/workspaces/{workspace}/plans/{slug}",
                           .of_workspace = exchange.captures.front()};
    const std::uint64_t seq = co_await seq_for_plans(door, caller, query, as_of, view);
    co_return co_await answer_plan(door, exchange, 200, exchange.captures[1], seq,
                                   as_of.has_value());
}

ChangeOrProblem change_plan(AdminDoor& door, Exchange& exchange) {
    const Request& request = exchange.request;
    const std::string &workspace = exchange.captures.front(), &slug = exchange.captures[1];
    const Plans plans = current_plans(door, workspace);
    const Plan* current = plans.find(slug);
    if (!current) return Rejection{Refusal::plan_not_found};
    PlanBody body = TRY(parse_plan_patch(request.body, plan_document(door, workspace, *current)));
    const auto answer = [&door, &exchange](const Receipt& receipt) {
        return answer_plan(door, exchange, 200, exchange.captures[1], receipt.seq);
    };
    return AdminChange{
        .command = ChangePlan{workspace, slug, body.terms, current->revision},
        .remarks = std::move(body.remarks),
        .revision = body.revision,
        .current_revision = current->revision,
        .if_stale = is_conditional(request, body.revision) ? IfStale::refuse : IfStale::merge_again,
        .answer = answer};
}

ChangeOrProblem delete_plan(AdminDoor& door, Exchange& exchange) {
    Remarks remarks = TRY(parse_remarks(exchange.request.body));
    const std::string &workspace = exchange.captures.front(), &slug = exchange.captures[1];
    AdminChange change{.command = DeletePlan{workspace, slug}, .remarks = std::move(remarks)};
    const Plans plans = current_plans(door, workspace);
    if (const Plan* current = plans.find(slug)) change.current_revision = current->revision;
    return change;
}

asio::awaitable<Handled> list_plan_events(AdminDoor& door, Exchange& exchange,
                                          const Caller& caller) {
    QueryReader query(exchange.request.query, {"limit", "cursor"});
    const Page page = read_page(query);
    if (query.has_faults()) co_return query.faults();
    const std::string &workspace = exchange.captures.front(), &slug = exchange.captures[1];
    if (!current_plans(door, workspace).find(slug)) co_return Rejection{Refusal::plan_not_found};
    HistoryView view{.route = "/v1/workspaces/{workspace}/plans/{slug}/events",
                     .until = door.tables().applied(),
                     .of_workspace = workspace};
    std::string body;
    const auto read = [&] {
        const auto seqs = door.history().plan_events(workspace, slug, view.until);
        auto seq = std::ranges::lower_bound(seqs, page.position);
        ListWriter list;
        for (; seq != seqs.end() && view.events < page.limit; ++seq, ++view.events) {
            std::optional<PastEvent> past = door.history().event(*seq);
            if (!past) return;
            name_actor(past->event.envelope.actor, door.tables());
            std::string event;
            append_event(event, past->event, past->leaf);
            list.items().raw(event);
        }
        body = list.finish_page(seq == seqs.end() ? std::nullopt : std::optional(*seq));
    };
    co_await door.history_thread().once(read);
    if (body.empty()) co_return ApiError::internal;
    door.note_read(caller, query, view);
    co_return answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
