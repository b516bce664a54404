#pragma once
// The named rate limits and quotas of a plan or a customer.

#include "ledger/values/limits.hpp"
#include "ledger/values/meters.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t named_limits_max = 128, limits_of_meter_max = 4;

// Stored by number: append only.
enum class LimitKind : std::uint8_t { rate, quota };

struct NamedLimit {
    std::string name{};
    LimitKind kind = LimitKind::rate;
    std::string meter{};
    // Its size and windows. A rate has only `limit` and `window`, and no named limit is leased.
    QuotaLimit allowance{};
    bool is_per_key = false;            // only of a rate
    std::vector<std::string> except{};  // likewise: checks that count on these meters are exempt
    std::uint64_t overage = 0;          // only of a quota: as the seller has set it

    // The rest is never stored, and is set in the lists of KeyState::named_limits().
    RateLimit rate{};      // `allowance`, if it is a rate
    bool is_main = false;  // the quota that holds its meter's credits, overage and split
    std::uint64_t overage_in_force = 0;  // within the customer's cap; 0 unless `is_main`
    // Names its count: a stable hash, never 0. For a quota it covers the meter and the calendar,
    // and for a rate the name, the meter and the window.
    std::uint64_t counter = 0;

    bool is_named() const { return !name.empty(); }  // see each_quota()
    bool is_unlimited() const { return overage_in_force == unlimited_overage; }
    bool is_quota() const { return kind == LimitKind::quota; }
    friend bool operator==(const NamedLimit&, const NamedLimit&) = default;
};

// The seller's overage on a meter, within the customer's cap.
inline std::uint64_t capped_overage(std::uint64_t overage, std::span<const MeterAmount> caps,
                                    std::string_view meter) {
    const MeterAmount* cap = overage > 0 ? find_amount_on(caps, meter) : nullptr;
    return cap ? std::min(overage, cap->units) : overage;
}

// The part of KeyState::named_limits() that is on one meter.
std::span<const NamedLimit> limits_on(std::span<const NamedLimit> limits, std::string_view meter);

// Events store these bits.
enum class LimitPart : std::uint16_t {
    kind = 1,
    meter = 2,
    limit = 4,
    window = 8,
    time_zone = 16,
    anchor = 32,
    overdraft = 64,
    per = 128,
    except = 256,
    overage = 512,
};
inline constexpr std::uint16_t all_limit_parts = 1023;

// A customer's own limit, which replaces their plan's limit of that name field by field.
struct OwnLimit {
    std::uint16_t parts = 0;  // those that it states
    NamedLimit values{};      // with the name; the other parts have their defaults

    bool has(LimitPart part) const { return (parts & static_cast<std::uint16_t>(part)) != 0; }
    // The first field that it lacks to hold without a plan's limit. Empty if there is none.
    std::string_view missing_part() const;
    friend bool operator==(const OwnLimit&, const OwnLimit&) = default;
};

// All that makes a customer's limits differ from those of their plan.
struct OwnTerms {
    std::span<const OwnLimit> limits{};
    std::span<const MeterAmount> caps{};
    std::optional<std::chrono::year_month_day> billing_day{};
    bool has_quota = false;  // an unnamed one, which is then the main quota of `cost`
};

// Turns a plan's stored limits into a list like KeyState::named_limits().
std::vector<NamedLimit> limits_in_force(std::vector<NamedLimit> limits, const OwnTerms& own);

}}  // namespace keyledger::ledger
