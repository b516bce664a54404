#include "http/api/portal/portal_meters.hpp"

#include "http/verify/key_document.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/statement_sums.hpp"
#include "ledger/values/scope.hpp"
#include "projections/export/statement_json.hpp"
#include "projections/export/value_json.hpp"
#include "projections/history/running_period.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t meters_shown_max = 4, meter_names_max = 3, meter_records_per_step = 512;

bool has_meter(const KeyState& record) {
    return record.quota() || !record.settings.plan.empty();
}

// The customer that `defaultPlan` would create has no bill yet.
bool has_bill_in_reach(const WorkspaceDocument& workspace, const KeyState& customer,
                       const OwnerBounds& bounds) {
    return customer.id != KeyId{} && reaches_whole_bill(bounds, workspace);
}

}  // namespace

std::optional<PastKey> stored_portal_customer(const AdminDoor& door,
                                              const WorkspaceState& workspace,
                                              const OwnerBounds& bounds) {
    const Tables& tables = door.tables();
    const WorkspaceEntry& entry = tables.workspace(workspace.document.slug);
    const ReadGuard reading = tables.read();
    const KeyEntry* found = tables.find_customer(entry, bounds.owner);
    if (!found || bounds.is_owner_erased) return {};
    PastKey customer;
    customer.state = found->state();
    customer.use = found->use();
    anticipate_next_plan(customer.state, customer.use, workspace.plans, door.now(),
                         tables.formats()->agreed);
    return customer;
}

std::optional<PastKey> portal_customer(const AdminDoor& door, const WorkspaceState& workspace,
                                       const OwnerBounds& bounds) {
    if (auto stored = stored_portal_customer(door, workspace, bounds)) return stored;
    if (bounds.is_owner_erased || workspace.document.default_plan.empty()) return {};
    const Tables& tables = door.tables();
    const WorkspaceEntry& entry = tables.workspace(workspace.document.slug);
    const ReadGuard reading = tables.read();
    for (const std::size_t place : places_with(tables, entry, owner_term(bounds.owner)))
        if (tidied(entry.keys[place]->state().settings.owner) == bounds.owner) return {};
    PastKey customer;
    customer.state.origin = Origin::account;
    customer.state.settings.plan = workspace.document.default_plan;
    customer.state.settings.customer_since = door.now();
    resolve_plan(customer.state, workspace.plans);
    return customer;
}

bool shows_statements(const WorkspaceDocument& workspace, const KeyState& customer,
                      const OwnerBounds& bounds) {
    const std::optional<bool> chosen =
        workspace.portal ? workspace.portal->statements : std::nullopt;
    return chosen.value_or(is_sold_by_meter(workspace, customer)) &&
           has_bill_in_reach(workspace, customer, bounds);
}

std::vector<FoundStatement> portal_statements(const AdminDoor& door, const KeyState& customer,
                                              StatementQuestion::Kind kind) {
    std::vector<FoundStatement> found;
    OpenBooks* open_books = door.history().books();
    if (!open_books || !open_books->has_caught_up()) return found;
    const Timestamp now = door.now();
    const StatementQuestion question{.workspace = customer.workspace,
                                     .customer = customer.id,
                                     .kind = kind,
                                     .time = now,
                                     .now = now};
    open_books->view(question.workspace, [&](const OpenBooks::View& books) {
        StatementSearch search(door.history().log(), door.tables(), question, books);
        if (search.go_on(books)) found = search.found();
    });
    return found;
}

void write_portal_split(JsonWriter& writer, const BookedUnits& units) {
    writer.field("fromPlan", units_from_plan(units)).field("fromCredits", units.from_credits);
    writer.field("overage", units.overage);
}

std::string_view portal_plan_name(const Plans& plans, const std::string& slug) {
    const Plan* plan = plans.find(slug);
    return plan && !plan->terms.name.empty() ? plan->terms.name : slug;
}

bool PortalMeters::read_more() {
    const OwnerBounds& bounds = *session_.bound_owner;
    if (bounds.is_owner_erased) return false;
    if (!unread_) read_paid();
    const Tables& tables = door_.tables();
    const WorkspaceEntry& entry = tables.workspace(workspace_.document.slug);
    const ReadGuard reading = tables.read();
    if (!unread_) unread_ = places_with(tables, entry, owner_term(bounds.owner));
    for (std::size_t i = 0; i < meter_records_per_step && !unread_->empty(); ++i) {
        add(entry.keys[unread_->back()]->state());
        unread_->pop_back();
    }
    return !unread_->empty();
}

// Customers revoke leaked keys on this page, so it does without books that are behind or damaged.
void PortalMeters::read_paid() {
    if (!customer_) return;
    const KeyState& customer = customer_->state;
    // With neither, a session learns nothing of what the keys beyond its bounds have used.
    if (!customer.quota() && !is_sold_by_meter(workspace_.document, customer)) return;
    // The statement says more than the balance, which may be that of one day.
    if (!has_bill_in_reach(workspace_.document, customer, *session_.bound_owner)) return;
    auto found = portal_statements(door_, customer, StatementQuestion::Kind::at_time);
    if (!found.empty()) current_ = std::move(found.front().statement);
}

std::optional<KeyState> PortalMeters::metered_account(const std::optional<KeyId>& id) const {
    const KeyEntry* entry = id ? door_.tables().find_key(*id) : nullptr;
    if (!entry || customer_) return {};
    KeyState account = entry->state();
    // A closed account has no meter, and a customer's is for their own sessions.
    if (account.is_customer() || account.is_closed()) return {};
    if (!has_meter(account) && !account.suspended_at) return {};
    return account;
}

void PortalMeters::add(const KeyState& record) {
    const OwnerBounds& bounds = *session_.bound_owner;
    if (record.is_account()) {
        const bool is_in_reach = reaches_whole_environment(bounds, record.environment);
        if (is_in_reach && tidied(record.settings.owner) == bounds.owner &&
            metered_account(record.id))
            of_accounts_.emplace(record.id, Users{});
        return;
    }
    if (sight_of(session_, record) != Sight::visible || has_ended(record, door_.now())) return;
    const KeyTerms terms(record, workspace_.document);
    const auto join = [&](Users& users) {
        if (terms.is_free) return;
        if (++users.count <= meter_names_max) users.names.push_back(record.settings.name);
    };
    if (customer_) {
        join(of_customer_);
        if (terms.quota() && !customer_->state.quota()) join(of_keys_[record.id]);
        return;
    }
    const std::optional<KeyState> account = metered_account(record.settings.account);
    if (account) join(of_accounts_[account->id]);
    if (terms.is_free) return;
    if (account ? record.quota() && !account->quota() : has_meter(record))
        join(of_keys_[record.id]);
}

void PortalMeters::write_billing(JsonWriter& writer) const {
    const OwnerBounds& bounds = *session_.bound_owner;
    KeyState customer = customer_->state;
    customer.plan.scopes = {};  // they may lie beyond the session's
    write_named_terms(writer, customer, customer_->use, door_.now());
    if (!has_bill_in_reach(workspace_.document, customer, bounds)) return;
    write_statement_meters(writer, current_);
    if (shows_statements(workspace_.document, customer, bounds)) writer.field("statements", true);
    MeterAmounts overages;
    each_quota(customer, [&](const NamedLimit& quota) {
        if (quota.is_main && quota.overage > 0)
            overages.push_back(
                {quota.is_named() ? quota.meter : std::string(cost_meter), quota.overage});
    });
    if (!bounds.may_set_caps || overages.empty()) return;
    writer.key("caps").begin_array();
    for (const auto& [meter, most] : overages) {
        write_overage(writer.begin_object().field("meter", meter).key("most"), most);
        if (const MeterAmount* cap = find_amount_on(customer.settings.overage_caps, meter))
            writer.field("cap", cap->units);
        writer.end_object();
    }
    writer.end_array();
}

void PortalMeters::write_withheld_scopes(JsonWriter& writer) const {
    const std::vector<std::string>* allowed = customer_->state.plan.scopes.get();
    if (!allowed) return;
    const std::vector<std::string>& bounds = session_.bound_owner->scopes;
    std::vector<std::string> withheld;
    if (workspace_.document.scopes.empty()) withheld = bounds;
    for (const ScopeEntry& scope : workspace_.document.scopes)
        if (bounds.empty() || covers(bounds, scope.name)) withheld.push_back(scope.name);
    std::erase_if(withheld, [&](const std::string& scope) {
        return !common_scopes(*allowed, std::vector{scope}).empty();
    });
    if (!withheld.empty()) write_texts(writer.key("withheldScopes"), withheld);
}

void PortalMeters::write_customer(JsonWriter& writer) const {
    const KeyState& customer = customer_->state;
    const KeySettings& settings = customer.settings;
    writer.begin_object().field("status", to_text(KeyTerms(customer).status(door_.now())));
    write_text_or_null(writer.key("plan"), portal_plan_name(workspace_.plans, settings.plan));
    write_text_or_null(writer.key("nextPlan"),
                       portal_plan_name(workspace_.plans, settings.next_plan));
    writer.field("nextPlanAt", settings.next_plan_at).field("expiresAt", settings.expires_at);
    write_rate_limit(writer.key("keyRateLimit"), customer.plan.key_rate_limit);
    write_billing(writer);
    write_withheld_scopes(writer);
    writer.key("paid");
    const auto on_cost = limits_on(customer.named_limits(), cost_meter);
    if (current_.plan_since &&
        (customer.quota() || std::ranges::any_of(on_cost, &NamedLimit::is_main))) {
        write_portal_split(writer.begin_object(), total_of_lines(current_.sums).used());
        writer.end_object();
    } else {
        writer.value(nullptr);
    }
    const std::optional<PastKey> stored = door_.past().key_at(customer.id, no_end);
    const CalendarPeriod period = running_period(door_.history(), stored ? stored->state : customer,
                                                 workspace_.plans, door_.now());
    writer.key("period").begin_object().field("from", period.from).field("until", period.until);
    writer.end_object().end_object();
}

void PortalMeters::write_meter(JsonWriter& writer, const PastKey& found, const Users& users) const {
    const KeyState& record = found.state;
    write_text_or_null(writer.begin_object().key("plan"),
                       portal_plan_name(workspace_.plans, record.settings.plan));
    write_quota_state(writer.key("quota"), record, found.use, door_.now());
    write_rate_limit(writer.key("rateLimit"), record.rate_limit());
    writer.field("suspended", record.suspended_at.has_value()).field("keys", users.count);
    write_texts(writer.key("keyNames"), users.names);
    writer.end_object();
}

void PortalMeters::write(JsonWriter& writer) const {
    if (customer_) write_customer(writer.key("customer"));
    writer.key("meters").begin_array();
    if (customer_) write_meter(writer, *customer_, of_customer_);
    std::size_t total = customer_ ? 1 : 0;
    for (const Meters* meters : {&of_accounts_, &of_keys_}) {
        for (const auto& [id, users] : *meters) {
            if (++total > meters_shown_max) continue;
            if (const auto found = door_.past().key_at(id, no_end))
                write_meter(writer, *found, users);
        }
    }
    writer.end_array().field("metersTotal", total);
}

}}  // namespace keyledger::http
