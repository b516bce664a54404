#pragma once
// What is left of named limits, and what was counted on meters, in JSON.

#include "ledger/base/json_writer.hpp"
#include "ledger/rules/meter_quota.hpp"

#include <string>

namespace keyledger { inline namespace http {

struct Check;

// One whole value of `namedLimits`.
void write_quota_standing(JsonWriter& writer, const NamedLimit& limit,
                          const QuotaStanding& standing, Timestamp now);

// These add a member to an open object that has others, unless the member would be empty.
void append_named_limits(std::string& body, const Check& check);
// All that the check's request has counted, which a further check passes on as paid.
void append_counted_meters(std::string& body, const Check& check);

}}  // namespace keyledger::http
