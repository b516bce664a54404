#pragma once
// Who pays for a key and which limits hold for it, resolved from the key, its account, their plans
// and its environment.

#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/outcome.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace keyledger { inline namespace ledger {

// What a check counts, even in a free environment.
struct Demand {
    std::uint64_t cost = 0;
    std::span<const MeterAmount> meters{};  // sorted, and without the built-in ones
    bool is_further = false;  // its request has counted on `checks`, and the rest is still due
    std::uint32_t paid_meters = 0;  // a bit for each of `meters` that its request has paid in full
    bool is_survey = false;         // it counts nothing, and asks about all limits
};

// A limit that holds for a check. It has no defaults, so that room for a list costs nothing.
struct AppliedLimit {
    const RateLimit* rate;  // one of these two is null
    const QuotaLimit* quota;
    const NamedLimit* named;         // null unless `which` is Limit::named
    std::uint64_t units;             // what the check counts toward it
    std::uint64_t overage_in_force;  // of a quota
    Limit which;
    bool is_shared;  // counted for the account, and not for the key
    bool is_burst;   // a `keyRateLimit` that the key's rate limit would let a burst exceed
    bool is_paid;    // an earlier check of the request has passed it, so it can't deny this one

    std::string_view name() const { return named ? named->name : to_text(which); }
    std::uint32_t weight() const { return static_cast<std::uint32_t>(units); }
    std::uint64_t counter() const { return named ? named->counter : is_burst ? burst_counter : 0; }
    std::uint64_t overage() const { return overage_in_force; }
    // Without the customer's cap.
    std::uint64_t sellers_overage() const {
        return !named ? quota->overage : named->is_main ? named->overage : 0;
    }
    bool is_unlimited() const { return overage_in_force == unlimited_overage; }
    QuotaStanding standing_in(const KeyUse& use, Timestamp now) const {
        return named ? standing_of(*named, use, now) : standing_of(*quota, use, now);
    }
    Outcome denial() const { return rate ? Outcome::rate_limited : Outcome::quota_exceeded; }
};

// It points into what it was made from.
struct KeyTerms {
    KeyTerms() = default;
    // Of a customer or another account, to which no environment applies.
    explicit KeyTerms(const KeyState& of_account);
    // Of any key or account. `its_account` is null if it has none.
    KeyTerms(const KeyState& of_key, const WorkspaceDocument& workspace,
             const KeyState* its_account = nullptr);

    const KeyState* key = nullptr;
    const KeyState* account = nullptr;
    bool is_free = false;  // then no quota applies

    // Visits the limits of a check: those of the key, those of its account, and then the named ones
    // by meter and name. The first rate without room denies it, or else the first such quota.
    void each_limit(const Demand& demand, auto&& visit) const {
        for (AppliedLimit limit : std::span(unnamed_.data(), unnamed_count_)) {
            limit.units = limit.quota ? demand.cost : std::uint64_t{!demand.is_further};
            limit.is_paid = demand.is_further && limit.units == 0;
            visit(limit);
        }
        if (!named_.empty()) [[unlikely]]
            for (const AppliedLimit& limit : named_for(demand)) visit(limit);
    }
    // Null if it doesn't apply. A key's rate limit is its own, else its plan's, else its
    // environment's. Under a plan's `keyRateLimit`, it is the slowest of that, the key's own, and
    // that of an environment below another one.
    const RateLimit* rate(Limit which = Limit::rate, bool is_burst = false) const;
    const QuotaLimit* quota(Limit which = Limit::quota) const;
    const KeyState& holder(const AppliedLimit& limit) const {
        return limit.is_shared ? *account : *key;
    }
    RateId rate_id(const AppliedLimit& limit) const { return {holder(limit).id, limit.counter()}; }

    // The units that are recorded for a check or charge that asks for so many.
    std::uint64_t cost_of(std::uint64_t asked) const { return is_free ? 0 : asked; }
    // Sets the `uses` of a key's row whose cost is `row_cost`.
    void record(const Demand& demand, std::uint64_t row_cost, RowMeters& row) const;
    AccountStanding standing() const { return AccountStanding::of(account); }

    const KeyState& payer() const { return account ? *account : *key; }
    // The payer's billing_calendar() and customer_status().
    QuotaLimit calendar() const;
    KeyStatus status(Timestamp now) const;

private:
    void add(Limit which, const RateLimit* rate, const QuotaLimit* quota, bool is_burst = false);
    void add_key_rate_limits(const WorkspaceDocument& workspace, const RateLimit* of_environment);
    // In a buffer of this thread, until its next call.
    std::span<const AppliedLimit> named_for(const Demand& demand) const;

    std::span<const NamedLimit> named_;  // all that its customer has
    std::size_t unnamed_count_ = 0;
    std::array<AppliedLimit, 5> unnamed_;
};

}}  // namespace keyledger::ledger
