#include "ledger/rules/statement_sums.hpp"

#include <utility>

namespace keyledger { inline namespace ledger {

BookedUnits StatementLine::used() const {
    BookedUnits units{cost, cost_credits, cost_overage};
    add_booked(units.cost, cost_moved);
    return units;
}

BookedUnits StatementLine::adjusted() const {
    BookedUnits units{adjustments, adjusted_credits, adjusted_overage};
    add_booked(units.cost, adjusted_moved);
    return units;
}

void add_booked(BookedUnits& sum, const BookedUnits& more, int sign) {
    add_booked(sum.cost, more.cost, sign);
    add_booked(sum.from_credits, more.from_credits, sign);
    add_booked(sum.overage, more.overage, sign);
}

void add_booked(StatementLine& sum, const StatementLine& more, int sign) {
    add_booked(sum.cost, more.cost, sign);
    add_booked(sum.cost_credits, more.cost_credits, sign);
    add_booked(sum.cost_overage, more.cost_overage, sign);
    add_booked(sum.adjustments, more.adjustments, sign);
    add_booked(sum.adjusted_credits, more.adjusted_credits, sign);
    add_booked(sum.adjusted_overage, more.adjusted_overage, sign);
    add_booked(sum.cost_moved, more.cost_moved, sign);
    add_booked(sum.adjusted_moved, more.adjusted_moved, sign);
}

std::int64_t units_from_plan(const BookedUnits& units) {
    std::int64_t rest = units.cost;
    add_booked(rest, units.from_credits, -1);
    add_booked(rest, units.overage, -1);
    return rest;
}

StatementLine total_of_lines(const StatementSums& sums) {
    StatementLine total;
    for (const StatementLine& line : sums.lines) add_booked(total, line);
    return total;
}

PlanSpan last_plan_span(const Statement& statement) {
    PlanSpan last{statement.terms.plan, *statement.plan_since, statement.until,
                  statement.terms.included, total_of_lines(statement.sums).used()};
    for (const PlanSpan& span : statement.earlier_plans) add_booked(last.units, span.units, -1);
    return last;
}

std::vector<PlanSpan> statement_plans(const Statement& statement) {
    std::vector<PlanSpan> spans = statement.earlier_plans;
    std::erase_if(spans, is_empty_span);
    PlanSpan last = last_plan_span(statement);
    if (spans.empty() || !is_empty_span(last)) spans.push_back(std::move(last));
    return spans;
}

}}  // namespace keyledger::ledger
