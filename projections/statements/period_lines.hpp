#pragma once
// Keeps the lines and plans of one open period in step, and few enough for one event.

#include "ledger/rules/statement_sums.hpp"

#include <cstddef>
#include <string>

namespace keyledger { inline namespace projections {

// From so many spans on, a plan that returns continues its newest one.
inline constexpr std::size_t separate_spans_max = 64;
// Further spans and lines stand under this name. No plan can have it, so it has no price.
inline constexpr const char* further_plans = "*";
inline constexpr std::size_t named_spans_max = 96, named_lines_max = 160;

// The most that the lines take in an event, those of meters included.
std::size_t posted_line_bytes(const StatementSums& sums);

StatementLine statement_line(const std::string& environment, const std::string& plan,
                             const BookedUnits& used, const BookedUnits& adjusted = {});

// The same, but it leaves `cost` and `adjustments` as they are.
StatementLine traded_line(const std::string& environment, const std::string& plan,
                          const BookedUnits& used, const BookedUnits& adjusted = {});

void add_statement_line(StatementSums& sums, const StatementLine& more, int sign = 1);
void add_meter_line(StatementSums& sums, const MeterLine& more, int sign = 1);
void add_statement_sums(StatementSums& sums, const StatementSums& more, int sign = 1);

// `time` is when the units were used.
void add_to_period(Statement& period, const StatementSums& more, Timestamp time);

// Applies a refund or a payment, which is `change.used()`, to the newest units up to `time`.
// Returns the part for which the period has no such units. Its split must be known.
// With an `heir`, refunded units pass to that environment instead.
BookedUnits correct_period(Statement& period, const StatementLine& change, Timestamp time,
                           const std::string* heir = nullptr);
// The same for `change.used` of a meter, in any period.
BookedUnits correct_meter(Statement& period, const MeterLine& change, Timestamp time);

void change_period_terms(Statement& period, const StatementTerms& terms, Timestamp time);
void move_period_start(Statement& period, Timestamp from);
void forget_split(Statement& period);

}}  // namespace keyledger::projections
