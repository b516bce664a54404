#include "http/api/portal/portal_billing.hpp"

#include "http/api/portal/portal_meters.hpp"
#include "http/requests/field_reader.hpp"
#include "projections/export/statement_json.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// It leaves out the seller's own names and IDs for the customer.
void write_portal_statement(JsonWriter& writer, const FoundStatement& found, const Plans& plans) {
    const Statement& statement = found.statement;
    const StatementLine total = total_of_lines(statement.sums);
    writer.begin_object().field("from", statement.from).field("until", statement.until);
    write_text_or_null(writer.key("timeZone"), statement.terms.time_zone);
    write_text_or_null(writer.key("plan"), portal_plan_name(plans, statement.terms.plan));
    writer.field("final", found.is_final).field("cost", total.cost);
    writer.field("adjustments", total.adjustments);
    if (statement.plan_since) write_portal_split(writer, total.used());
    write_statement_meters(writer, statement);
    writer.end_object();
}

}  // namespace

boost::asio::awaitable<Handled> list_portal_statements(AdminDoor& door, Exchange& exchange,
                                                       const Caller& caller) {
    const auto workspace = door.workspace_now(caller.portal->workspace);
    if (!workspace) co_return ApiError::internal;
    const OwnerBounds& bounds = caller.portal->bounds;
    const std::optional<PastKey> customer = stored_portal_customer(door, *workspace, bounds);
    if (!customer || !shows_statements(workspace->document, customer->state, bounds))
        co_return Rejection{Refusal::beyond_authority};
    std::vector<FoundStatement> statements;
    const auto read = [&] {
        statements = portal_statements(door, customer->state, StatementQuestion::Kind::all);
    };
    co_await door.history_thread().once(read);
    if (statements.empty()) co_return ApiError::unavailable;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("items").begin_array();
    for (const FoundStatement& found : statements)
        write_portal_statement(writer, found, workspace->plans);
    writer.end_array().end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    co_return answer_json(exchange, 200, std::move(body));
}

ChangeOrProblem set_portal_caps(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const PortalSession& session = *caller.portal;
    const auto workspace = door.workspace_now(session.workspace);
    if (!workspace) return ApiError::internal;
    const auto customer = stored_portal_customer(door, *workspace, session.bounds);
    if (!customer) return Rejection{Refusal::beyond_authority};
    const auto read = [&](Members& members, MeterAmounts& caps) {
        caps = customer->state.settings.overage_caps;
        const JsonField patch = members.required("overageCaps");
        for (const JsonField& entry : patch.entries(meters_max)) {
            if (!is_meter_name(entry.name())) entry.refuse(FieldProblem::unknown_field);
            std::erase_if(caps, [&](const MeterAmount& cap) { return cap.meter == entry.name(); });
            if (const auto units = entry.unless_null().whole_number(0, quota_limit_max))
                caps.push_back({entry->name, *units});
        }
        std::ranges::sort(caps, {}, &MeterAmount::meter);
    };
    SetCustomer command{.workspace = session.workspace,
                        .owner = session.bounds.owner,
                        .changed = bit_of(Setting::overage_caps),
                        .mode = SetCustomer::Mode::update};
    command.settings.overage_caps = TRY(read_body<MeterAmounts>(exchange.request.body, read));
    return AdminChange{.command = std::move(command),
                       .remarks = {},
                       .revision = customer->state.revision,
                       .if_stale = IfStale::merge_again};
}

}}  // namespace keyledger::http
