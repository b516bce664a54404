#include "http/api/portal/portal_meters.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/statement_sums.hpp"
#include "projections/export/value_json.hpp"
#include "projections/history/running_period.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/statements/statement_search.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t meters_shown_max = 4, meter_names_max = 3, meter_records_per_step = 512;

bool has_meter(const KeyState& record) {
    return record.quota() || !record.settings.plan.empty();
}

// A session that names an account or resources is for one part of the owner's business.
bool reaches_whole_environment(const OwnerBounds& bounds, const std::string& name) {
    return !bounds.account &&
           (bounds.resources.empty() ||
            std::ranges::count(bounds.resources, std::optional<Resource>()) > 0) &&
           (bounds.environments.empty() || std::ranges::count(bounds.environments, name) > 0);
}

}  // namespace

std::optional<PastKey> portal_customer(const AdminDoor& door, const WorkspaceState& workspace,
                                       const OwnerBounds& bounds) {
    if (bounds.is_owner_erased) return {};
    const Tables& tables = door.tables();
    const WorkspaceEntry& entry = tables.workspace(workspace.document.slug);
    const ReadGuard reading = tables.read();
    PastKey customer;
    if (const KeyEntry* found = tables.find_customer(entry, bounds.owner)) {
        customer.state = found->state();
        customer.use = found->use();
        anticipate_next_plan(customer.state, customer.use, workspace.plans, door.now(),
                             tables.formats()->agreed);
        return customer;
    }
    if (workspace.document.default_plan.empty()) return {};
    for (const std::size_t place : places_with(tables, entry, owner_term(bounds.owner)))
        if (tidied(entry.keys[place]->state().settings.owner) == bounds.owner) return {};
    customer.state.origin = Origin::account;
    customer.state.settings.plan = workspace.document.default_plan;
    customer.state.settings.customer_since = door.now();
    resolve_plan(customer.state, workspace.plans);
    return customer;
}

bool PortalMeters::read_more() {
    const OwnerBounds& bounds = *session_.bound_owner;
    if (bounds.is_owner_erased) return false;
    if (!unread_) read_paid();
    const Tables& tables = door_.tables();
    const WorkspaceEntry& entry = tables.workspace(workspace_.document.slug);
    const ReadGuard reading = tables.read();
    if (!unread_) {
        unread_ = places_with(tables, entry, owner_term(bounds.owner));
        if (const auto account = metered_account(bounds.account))
            of_accounts_.emplace(account->id, Users{});
    }
    for (std::size_t i = 0; i < meter_records_per_step && !unread_->empty(); ++i) {
        add(entry.keys[unread_->back()]->state());
        unread_->pop_back();
    }
    return !unread_->empty();
}

// Customers revoke leaked keys on this page, so it does without books that are behind or damaged.
void PortalMeters::read_paid() {
    OpenBooks* open_books = door_.history().books();
    if (!open_books || !open_books->has_caught_up()) return;
    // Without a quota, a session learns nothing of what the keys beyond its bounds have used.
    if (!customer_ || !customer_->state.quota()) return;
    // The statement says more than the balance, which may be that of one day.
    for (const Environment& one : workspace_.document.environments)
        if (!one.is_free && !reaches_whole_environment(*session_.bound_owner, one.name)) return;
    const Timestamp now = door_.now();
    const StatementQuestion question{.workspace = workspace_.document.slug,
                                     .customer = customer_->state.id,
                                     .kind = StatementQuestion::Kind::at_time,
                                     .time = now,
                                     .now = now};
    open_books->view(question.workspace, [&](const OpenBooks::View& books) {
        StatementSearch search(door_.history().log(), door_.tables(), question, books);
        if (!search.go_on(books) || search.found().empty()) return;
        const Statement& statement = search.found().front().statement;
        if (statement.plan_since) paid_ = total_of_lines(statement.sums).used();
    });
}

std::optional<KeyState> PortalMeters::metered_account(const std::optional<KeyId>& id) const {
    const KeyEntry* entry = id ? door_.tables().find_key(*id) : nullptr;
    if (!entry || customer_) return {};
    KeyState account = entry->state();
    // The account that a session names may have become another owner's customer.
    if (account.is_customer() || account.is_closed()) return {};
    if (!has_meter(account) && !account.suspended_at) return {};
    return account;
}

void PortalMeters::add(const KeyState& record) {
    const OwnerBounds& bounds = *session_.bound_owner;
    if (record.is_account()) {
        const bool is_in_reach = reaches_whole_environment(bounds, record.environment);
        if (is_in_reach && tidied(record.settings.owner) == bounds.owner &&
            !is_shared_account(record) && metered_account(record.id))
            of_accounts_.emplace(record.id, Users{});
        return;
    }
    if (sight_of(session_, workspace_.document, record) != Sight::visible ||
        has_ended(record, door_.now()))
        return;
    const KeyTerms terms(record, workspace_.document);
    const auto join = [&](Users& users) {
        if (terms.is_free) return;
        if (++users.count <= meter_names_max) users.names.push_back(record.settings.name);
    };
    if (customer_) {
        join(of_customer_);
        if (terms.quota && !customer_->state.quota()) join(of_keys_[record.id]);
        return;
    }
    const std::optional<KeyState> account = metered_account(record.settings.account);
    if (account) join(of_accounts_[account->id]);
    if (terms.is_free) return;
    if (account ? record.quota() && !account->quota() : has_meter(record))
        join(of_keys_[record.id]);
}

std::string_view PortalMeters::plan_name(const std::string& slug) const {
    const Plan* plan = workspace_.plans.find(slug);
    return plan && !plan->terms.name.empty() ? plan->terms.name : slug;
}

void PortalMeters::write_customer(JsonWriter& writer) const {
    const KeyState& customer = customer_->state;
    const KeySettings& settings = customer.settings;
    writer.begin_object().field("status", to_text(KeyTerms(customer).status(door_.now())));
    write_text_or_null(writer.key("plan"), plan_name(settings.plan));
    write_text_or_null(writer.key("nextPlan"), plan_name(settings.next_plan));
    writer.field("nextPlanAt", settings.next_plan_at).field("expiresAt", settings.expires_at);
    write_rate_limit(writer.key("keyRateLimit"), customer.plan.key_rate_limit);
    writer.key("paid");
    if (paid_) {
        writer.begin_object().field("fromPlan", units_from_plan(*paid_));
        writer.field("fromCredits", paid_->from_credits).field("overage", paid_->overage);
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
    write_text_or_null(writer.begin_object().key("plan"), plan_name(record.settings.plan));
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
