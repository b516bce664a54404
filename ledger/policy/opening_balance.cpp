#include "ledger/policy/opening_balance.hpp"

#include "ledger/policy/owner_bounds.hpp"
#include "ledger/policy/recount.hpp"
#include "ledger/policy/spending.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

QuotaLimit quota_of_new(const Circumstances& given, const Draft& created) {
    KeySettings settings;
    assign_settings(settings, get<KeyCreated>(created.body).settings, limit_settings);
    return *with_plan_limits(settings, plans_of(given, created.workspace)).quota;
}

Draft first_charge(const Circumstances& given, const Draft& created, std::size_t previous,
                   std::uint64_t cost, const QuotaBalance& balance) {
    const QuotaLimit quota = quota_of_new(given, created);
    UseRow row = opening_row(given, created.stream.key, previous);
    row.cost = cost;
    if (quota.is_calendar()) row.window = current_window(given, quota, 0);
    row.balance = balance;
    return on_uses_stream(system_slug, KeysUsed{{}, {std::move(row)}});
}

// Appends the credit and the charge that lead to `balance`.
void open_balance(const Circumstances& given, std::size_t created, const QuotaBalance& balance,
                  std::vector<Draft>& events) {
    const Stream stream = events[created].stream;
    const std::int64_t credits = std::max<std::int64_t>(balance.credits, 0);
    const std::size_t previous = credits > 0 ? events.size() : created;
    if (credits > 0) {
        const KeyCredited credited{stream.key, static_cast<std::uint64_t>(credits)};
        events.push_back({events[created].workspace, stream, credited});
    }
    const std::uint64_t cost = quota_of_new(given, events[created]).limit +
                               static_cast<std::uint64_t>(credits - balance.remaining);
    if (cost > 0) events.push_back(first_charge(given, events[created], previous, cost, balance));
}

}  // namespace

Result<void> open_imported_balance(const Circumstances& given, std::size_t created,
                                   const KeySettings& settings,
                                   std::optional<std::uint64_t> remaining,
                                   std::optional<std::uint64_t> used, std::vector<Draft>& events) {
    if (!remaining && !used) return {};
    const std::string field = remaining ? "/remaining" : "/quotaUsed";
    const std::string& workspace = events[created].workspace;
    // Credits would let an admin key exceed the quota of the key that imports it.
    if (workspace == system_slug) return Rejection{Refusal::workspace_reserved, field};
    const auto quota = with_plan_limits(settings, plans_of(given, workspace)).quota;
    // Other systems also count the use of unlimited plans.
    if (!quota && !remaining && !settings.plan.empty()) return {};
    if (!quota) return Rejection{Refusal::no_quota, field};
    std::uint64_t units = remaining.value_or(quota->limit);
    if (used) units = std::min(units, less_or_zero(quota->limit, *used));
    const auto left = static_cast<std::int64_t>(units);
    if (units < quota->limit && !settings.customer_since) {
        // A charge would bill these units again. The plan and billing day decide the window.
        const KeyState key = key_created_by(given, events[created]);
        const std::int64_t window = current_window(given, quota_of_new(given, events[created]), 0);
        correct_count(given, key, window, 0, quota->limit - units, events);
        // Recounts skip a key that has no row of use.
        events.push_back(first_charge(given, events[created], created, 0, {left, 0}));
        return {};
    }
    const auto limit = static_cast<std::int64_t>(quota->limit);
    open_balance(given, created, {left, std::max<std::int64_t>(left - limit, 0)}, events);
    return {};
}

Result<void> open_balances(const Circumstances& given, const ImportKeys& command,
                           std::vector<Draft>& events) {
    for (std::size_t i = 0; i < command.keys.size(); ++i) {
        const CreateKey& key = command.keys[i];
        TRY(at_item(open_imported_balance(given, i, key.settings, key.remaining, key.used, events),
                    i));
    }
    return {};
}

}}  // namespace keyledger::ledger
