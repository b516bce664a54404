#pragma once
// Arithmetic on statements. It wraps around, so that the numbers of a forged event can't overflow.

#include "ledger/rules/statement_facts.hpp"

#include <cstdint>
#include <vector>

namespace keyledger { inline namespace ledger {

// `sign` is 1 or -1.
inline void add_booked(std::int64_t& sum, std::int64_t more, int sign = 1) {
    sum = static_cast<std::int64_t>(static_cast<std::uint64_t>(sum) +
                                    static_cast<std::uint64_t>(more) *
                                        static_cast<std::uint64_t>(sign));
}
void add_booked(BookedUnits& sum, const BookedUnits& more, int sign = 1);
void add_booked(StatementLine& sum, const StatementLine& more, int sign = 1);

std::int64_t units_from_plan(const BookedUnits& units);
StatementLine total_of_lines(const StatementSums& sums);

// These need a statement whose split is known. The first is the span of its `terms`.
PlanSpan last_plan_span(const Statement& statement);
std::vector<PlanSpan> statement_plans(const Statement& statement);

inline bool is_empty_span(const PlanSpan& span) {
    return span.until <= span.from && span.units == BookedUnits{};
}

}}  // namespace keyledger::ledger
