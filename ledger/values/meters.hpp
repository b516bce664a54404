#pragma once
// Meters: the things that a workspace counts apart, such as emails or tokens.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::uint32_t meters_format = 6;
inline constexpr std::size_t meters_max = 128;  // of a workspace
inline constexpr std::size_t meters_of_check_max = 8;
inline constexpr std::size_t meter_name_bytes_max = 40;

// Every check counts on these two: 1, and its cost.
inline constexpr std::string_view checks_meter = "checks", cost_meter = "cost";
inline bool is_built_in_meter(std::string_view name) {
    return name == checks_meter || name == cost_meter;
}

// The rule for the names of meters and limits: an ASCII letter, then letters, digits, `_`, `.` or
// `-`. Such a name needs no escaping in JSON, headers or CSV.
bool is_meter_name(std::string_view name);

struct Meter {
    std::string name{};
    std::vector<std::string> scopes{};  // a check that asks for one of these counts on the meter
    bool lists_any(std::span<const std::string_view> asked) const;
    friend bool operator==(const Meter&, const Meter&) = default;
};

// The names of those that list one of the scopes.
std::vector<std::string> meters_of_scopes(std::span<const Meter> meters,
                                          std::span<const std::string> scopes);

struct MeterAmount {
    std::string meter{};
    std::uint64_t units = 0;
    friend bool operator==(const MeterAmount&, const MeterAmount&) = default;
};
// Sorted by meter, and each meter once.
using MeterAmounts = std::vector<MeterAmount>;
// Null if it isn't among them.
inline const MeterAmount* find_amount_on(std::span<const MeterAmount> amounts,
                                         std::string_view meter) {
    const auto found = std::ranges::find(amounts, meter, &MeterAmount::meter);
    return found == amounts.end() ? nullptr : &*found;
}

}}  // namespace keyledger::ledger
