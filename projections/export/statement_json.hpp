#pragma once
// Statements as JSON. The writers add members to an object that is open.

#include "ledger/base/json_writer.hpp"
#include "ledger/rules/statement_sums.hpp"

#include <string>

namespace keyledger { inline namespace projections {

// Billing services recognize a repeat by this ID, so its recipe must never change.
std::string statement_id(const KeyId& customer, const Statement& statement);

// From `plan` to `adjustmentsByEnvironment`.
void write_statement_members(JsonWriter& writer, const Statement& statement);
// From `fromPlan` to `lines`, which are all null if the split isn't known. Then `meters` and
// `meterLines`, if it has any.
void write_statement_split(JsonWriter& writer, const Statement& statement);
// Only `meters`, if it has any.
void write_statement_meters(JsonWriter& writer, const Statement& statement);
void write_posting_members(JsonWriter& writer, const StatementsPosted& posted);

}}  // namespace keyledger::projections
