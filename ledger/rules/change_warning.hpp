#pragma once
// A consequence of a valid change that moves money or access, and that its author may not expect.

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// Each has a row in http/responses/warning_rows.cpp. The comments name its arguments.
enum class WarningKind : std::uint8_t {
    limit_raised,         // the quota, its old limit and its new one
    exception_kept,       // the limit
    limit_removed,        // the limit
    period_differs,       // the quota
    meter_removed,        // the meter
    grace_cut_short,      // the key's expiry before the rotation
    outlives_maximum,     // the maximum, and the latest expiry that it allows
    overage_unreachable,  // the quota with overage, and the one that denies first
};

struct ChangeWarning {
    WarningKind kind{};
    std::vector<std::string> arguments{};
    friend bool operator==(const ChangeWarning&, const ChangeWarning&) = default;
};
using ChangeWarnings = std::vector<ChangeWarning>;

}}  // namespace keyledger::ledger
