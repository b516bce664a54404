#pragma once
// Buckets and summaries keep each meter as notes (ledger/values/paid_units.hpp). Seen through one
// meter, they are like those of a customer without environments, so the same sum reads both.

#include "ledger/log/usage_counts.hpp"
#include "ledger/rules/event.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {

// Its `environment` is empty.
PaidUnits metered_units(const UseRow& row, const MeterUse& use);

// The checks of a customer's row, unless it names that meter.
PaidUnits implied_checks(const UseRow& row);

// Most checks cost 1, so the notes of `checks` hold only the difference from these units.
inline bool is_taken_for_checks(const PaidUnits& line) {
    return !line.is_note() && !line.is_change() && !line.is_opening;
}

// The name of its notes, as from lasting_environment().
const std::string* lasting_meter_note(std::string_view meter);
// Empty if it is no note of a meter.
std::string_view meter_of_note(const PaidUnits& line);

UsageCounts counts_of_meter(const UsageCounts& counts, std::string_view meter);

}}  // namespace keyledger::projections
