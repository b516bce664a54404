#pragma once
// A customer's own quota, which replaces that of their plan field by field.

#include "ledger/values/limits.hpp"

#include <cstdint>
#include <optional>

namespace keyledger { inline namespace ledger {

// Events store these bits.
enum class QuotaPart : std::uint8_t {
    limit = 1,
    window = 2,
    time_zone = 4,
    anchor = 8,  // only with a window, which gives it its meaning
    overdraft = 16,
    lease = 32,
    overage = 64,  // since format 7
};
inline constexpr std::uint8_t all_quota_parts = 127;

struct QuotaOverride {
    std::uint8_t parts = 0;  // those that it states
    QuotaLimit values{};     // the others have their defaults

    bool has(QuotaPart part) const { return (parts & static_cast<std::uint8_t>(part)) != 0; }
    void set(QuotaPart part, bool is_stated = true);
    friend bool operator==(const QuotaOverride&, const QuotaOverride&) = default;
};

// Gives this quota under any plan. An overage of 0 is left to the plan, since stating it would need
// format 7.
QuotaOverride override_of(const QuotaLimit& quota);

// Without a limit on either side there is no quota. Without a window it is monthly, like the bill.
void apply_override(std::optional<QuotaLimit>& quota, const QuotaOverride& own);

}}  // namespace keyledger::ledger
