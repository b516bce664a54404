#include "ledger/inheritance/successors.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/inheritance/shared_limits.hpp"
#include "ledger/policy/owner_bounds.hpp"
#include "ledger/policy/recount.hpp"
#include "ledger/policy/spending.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

// Another boot than that of recounts, which look for their own events.
constexpr LeaseTag succession_holder{.node = recount_node, .boot = 1};

bool has_account_without_quota(const Circumstances& given, const KeySettings& key) {
    const KeyState* account = key.account ? given.state.key(*key.account) : nullptr;
    return account && !account->quota();
}

// A charge would bill these units a second time. A lease that no node holds only counts them.
void count_unbilled_units(const Circumstances& given, const KeyState& key, std::int64_t last_window,
                          std::uint64_t taken, std::uint64_t returned, std::vector<Draft>& events) {
    if (taken == returned) return;
    const Stream uses{.kind = StreamKind::uses, .key = {}};
    const QuotaLeased lease{.of_key = key.id,
                            .holder = succession_holder,
                            .units = taken,
                            .until = given.now,
                            .window = current_window(given, *key.quota(), last_window),
                            .key_revision = key.revision};
    const QuotaReturned end{
        .of_key = key.id, .holder = succession_holder, .units = returned, .spent = taken};
    const std::string reason = "continues the quota of a replaced key";
    events.push_back({key.workspace, uses, lease, reason});
    events.push_back({key.workspace, uses, end, reason});
}

// Checks from an overdraft can be reported after their key has passed its balance on.
std::uint64_t units_of_replaced_keys(const Circumstances& given, std::span<const KeyState> owned,
                                     const QuotaLimit& quota) {
    const Timestamp start = quota_window_start(quota, given.now, calendar_of(given, quota));
    std::uint64_t units = 0;
    for (const KeyState& key : owned) {
        if (!is_same_allowance(key.quota(), quota) || given.state.use(key.id).last_used_at < start)
            continue;
        units += given.state.history().units({.key = key.id, .since = start}).units;
    }
    return std::min(units, quota.limit);
}

}  // namespace

Result<const KeyState*> replaced_key(const Circumstances& given, std::span<const KeyState> owned,
                                     const CreateKey& key) {
    const KeyState* replaced = nullptr;
    const auto quota = with_plan_limits(key.settings, plans_of(given, key.workspace)).quota;
    if (!quota || !has_account_without_quota(given, key.settings)) return replaced;
    for (const KeyState& other : owned) {
        if (!is_same_allowance(other.quota(), quota)) continue;
        if (!has_ended(other, given.now)) return Rejection{Refusal::quota_not_shared};
        replaced = &other;
    }
    // What several keys have shared is counted in their account.
    const KeyState* shared = replaced ? account_of(given.state, *replaced) : nullptr;
    return shared && is_shared_account(*shared) && shared->quota() ? shared : replaced;
}

void continue_quota(const Circumstances& given, std::span<const KeyState> owned,
                    const KeyState& replaced, std::size_t created, std::vector<Draft>& events) {
    const KeyState key = key_created_by(given, events[created]);
    const QuotaLimit& quota = *replaced.quota();
    KeyUse use = given.state.use(replaced.id);
    if (is_window_over(quota, use.quota_window, given.now)) reset_quota(use);
    std::uint64_t spent = use.quota_spent;
    if (use.credits > 0)
        events.push_back(
            on_key_stream(key, KeyCredited{key.id, static_cast<std::uint64_t>(use.credits)}));
    else
        spent += static_cast<std::uint64_t>(-use.credits);
    if (quota.overdraft > 0) spent = std::max(spent, units_of_replaced_keys(given, owned, quota));
    const std::int64_t window = has_same_windows(quota, *key.quota()) ? use.quota_window : 0;
    count_unbilled_units(given, key, window, spent, 0, events);
}

const KeyState* successor_of(const Circumstances& given, const KeyState& key) {
    if (!key.quota() || !has_ended(key, given.now) || key.settings.owner.empty()) return nullptr;
    const KeyState* own = account_of(given.state, key);
    if (key.is_account() || (own && (own->quota() || own->is_customer()))) return nullptr;
    const auto owned = records_of(given, key.workspace, tidied(key.settings.owner)).keys;
    for (auto next = owned.rbegin(); next != owned.rend() && next->id != key.id; ++next) {
        const KeyState* account = account_of(given.state, *next);
        if (!account || account->is_customer()) continue;
        if (is_shared_account(*account) && account->quota() &&
            account->settings.resource->id == to_text(key.id))
            return account;
        if (!account->quota() && is_same_allowance(next->quota(), key.quota()) &&
            has_ended_before(key, *next) && is_created_in_portal(given, *next))
            return given.state.key(next->id);
    }
    return nullptr;
}

void bill_successor(const Circumstances& given, std::vector<Draft>& events) {
    const Command& command = given.submission.command;
    if (!std::holds_alternative<ChargeKey>(command) && !std::holds_alternative<RefundKey>(command))
        return;
    std::vector<UseRow>& rows = std::get<KeysUsed>(events.front().body).rows;
    const std::uint64_t cost = rows.front().cost,
                        refunded = rows.front().refunded - rows.front().unrestored;
    const KeyState* successor = successor_of(given, *given.state.key(rows.front().key));
    if (!successor) return;
    // An account's row is no usage, and unlike a lease it can take credits and leave a debt.
    if (successor->is_account() && cost > 0) {
        const Decision charged = billed(given, {spending_row(given, *successor, cost)});
        rows.push_back(std::get<KeysUsed>(charged.events.front().body).rows.front());
        return;
    }
    const std::int64_t window = given.state.use(successor->id).quota_window;
    count_unbilled_units(given, *successor, window, cost, refunded, events);
}

}}  // namespace keyledger::ledger
