#pragma once
// What is left of a quota, named or not.

#include "ledger/rules/key_state.hpp"
#include "ledger/values/meter_balance.hpp"
#include "ledger/values/named_limit.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// One quota in its current window. The functions take the limit that it was made for.
struct QuotaStanding {
    std::int64_t window = 0;  // the last one that was counted, for quota_resets_at()
    std::uint64_t used = 0;
    std::uint64_t credits = 0;
    // What is left of the limit, plus the credits, less the open overage.
    std::int64_t balance = 0;
    bool is_known = true;  // false until the leader has recounted; the numbers may be too generous

    // The most that a check may count, overage included. Below zero, the meter is in debt.
    std::int64_t room(std::uint64_t overage) const {
        return static_cast<std::int64_t>(overage) + (overage == unlimited_overage ? 0 : balance);
    }
    std::int64_t room(const NamedLimit& limit) const { return room(limit.overage_in_force); }
    // For answers: `balance`, but below zero only by the debt.
    std::int64_t remaining(std::uint64_t overage) const;
    std::int64_t remaining(const NamedLimit& limit) const {
        return remaining(limit.overage_in_force);
    }
    std::uint64_t overage_used() const {
        return balance < 0 ? static_cast<std::uint64_t>(-balance) : 0;
    }
    std::uint64_t overage_used(const NamedLimit& limit) const {
        return limit.is_main ? overage_used() : 0;
    }
    // Counts units that the ledger doesn't show yet.
    void take(std::uint64_t units);
    friend bool operator==(const QuotaStanding&, const QuotaStanding&) = default;
};

// Visits each quota of a key or account as a NamedLimit. Its `quota` comes first, as a temporary
// without a name, meter or counter.
void each_quota(const KeyState& key, auto&& visit) {
    if (const auto& quota = key.quota())
        visit(NamedLimit{.kind = LimitKind::quota,
                         .allowance = *quota,
                         .overage = quota->overage,
                         .is_main = true,
                         .overage_in_force = key.overage_in_force()});
    for (const NamedLimit& limit : key.named_limits())
        if (limit.is_quota()) visit(limit);
}
std::optional<NamedLimit> find_quota(const KeyState& key, std::string_view name);

// `use` is that of the key or account that has the quota.
QuotaStanding standing_of(const QuotaLimit& unnamed, const KeyUse& use, Timestamp now);
QuotaStanding standing_of(const NamedLimit& limit, const KeyUse& use, Timestamp now);

// Those of `cost` are the same as for `quota`.
std::uint64_t credits_on(const KeyUse& use, std::string_view meter);
// The count of the quota that was the main one when the balance last changed, or null.
const MeterCount* main_count_on(const KeyUse& use, std::string_view meter);
// Null if the meter has no named quota that is the main one.
const NamedLimit* main_quota_on(const KeyState& customer, std::string_view meter);
// The meters that the leader has yet to recount, or whose overage it has to pay or close.
std::set<std::string> unsettled_meters(const KeyState& customer, const KeyUse& use, Timestamp now);

}}  // namespace keyledger::ledger
