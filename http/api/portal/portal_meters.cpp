#include "http/api/portal/portal_meters.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/policy/shared_limits.hpp"
#include "projections/export/value_json.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t meters_shown_max = 4, meter_names_max = 3, meter_records_per_step = 512;

bool has_meter(const KeyState& record) {
    return record.quota() || !record.settings.plan.empty();
}

}  // namespace

bool PortalMeters::read_more() {
    const OwnerBounds& bounds = *customer_.bound_owner;
    if (bounds.is_owner_erased) return false;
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

std::optional<KeyState> PortalMeters::metered_account(const std::optional<KeyId>& id) const {
    const KeyEntry* entry = id ? door_.tables().find_key(*id) : nullptr;
    if (!entry) return {};
    KeyState account = entry->state();
    if (!has_meter(account) && !account.suspended_at) return {};
    return account;
}

void PortalMeters::add(const KeyState& record) {
    const OwnerBounds& bounds = *customer_.bound_owner;
    if (record.is_account()) {
        const auto& allowed = bounds.environments;
        // A session that names an account or resources is for one part of the owner's business.
        const bool is_in_reach =
            !bounds.account &&
            (bounds.resources.empty() ||
             std::ranges::count(bounds.resources, std::optional<Resource>()) > 0) &&
            (allowed.empty() || std::ranges::count(allowed, record.environment) > 0);
        if (is_in_reach && tidied(record.settings.owner) == bounds.owner &&
            !is_shared_account(record) && metered_account(record.id))
            of_accounts_.emplace(record.id, Users{});
        return;
    }
    if (sight_of(customer_, workspace_.document, record) != Sight::visible ||
        has_ended(record, door_.now()))
        return;
    const auto join = [&](Users& users) {
        if (++users.count <= meter_names_max) users.names.push_back(record.settings.name);
    };
    const std::optional<KeyState> account = metered_account(record.settings.account);
    if (account) join(of_accounts_[account->id]);
    if (account ? record.quota() && !account->quota() : has_meter(record))
        join(of_keys_[record.id]);
}

void PortalMeters::write_meter(JsonWriter& writer, const KeyId& id, const Users& users) const {
    const std::optional<PastKey> found = door_.past().key_at(id, no_end);
    if (!found) return;
    const KeyState& record = found->state;
    const Plan* plan = workspace_.plans.find(record.settings.plan);
    const bool has_name = plan && !plan->terms.name.empty();
    write_text_or_null(writer.begin_object().key("plan"),
                       has_name ? plan->terms.name : record.settings.plan);
    write_quota_state(writer.key("quota"), record, found->use, door_.now());
    write_rate_limit(writer.key("rateLimit"), record.rate_limit());
    writer.field("suspended", record.suspended_at.has_value()).field("keys", users.count);
    write_texts(writer.key("keyNames"), users.names);
    writer.end_object();
}

void PortalMeters::write(JsonWriter& writer) const {
    std::size_t total = 0;
    writer.key("meters").begin_array();
    for (const Meters* meters : {&of_accounts_, &of_keys_})
        for (const auto& [id, users] : *meters)
            if (++total <= meters_shown_max) write_meter(writer, id, users);
    writer.end_array().field("metersTotal", total);
}

}}  // namespace keyledger::http
