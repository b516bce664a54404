#pragma once
// Readers of meters and named limits. They check each value by itself, and return sorted lists.
// Whether the values fit together, and fit the workspace, is for the ledger to say.

#include "http/requests/field_reader.hpp"
#include "ledger/values/named_limit.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace http {

std::string read_meter_name(const JsonField& field);
std::vector<Meter> read_meters(const JsonField& field);
// The `meters` of a check, charge or refund.
MeterAmounts read_meter_units(const JsonField& field);
MeterAmounts read_overage_caps(const JsonField& field);

std::vector<NamedLimit> read_named_limits(const JsonField& field);
std::vector<OwnLimit> read_own_limits(const JsonField& field);
// Does for each entry of a patched `namedLimits` what drop_unused_calendar_parts does for a quota.
void drop_unused_limit_parts(JsonValue& merged, const JsonValue& patch, const JsonValue& old);

}}  // namespace keyledger::http
