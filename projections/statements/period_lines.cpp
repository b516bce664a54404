#include "projections/statements/period_lines.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

auto order_of_line(const StatementLine& line) {
    return std::tie(line.environment, line.plan);
}

// Where the line with the same environment and plan is or belongs, and whether it is there.
auto place_of_line(StatementSums& sums, const StatementLine& like) {
    const auto line = std::ranges::lower_bound(sums.lines, order_of_line(like), {}, order_of_line);
    return std::pair(line, line != sums.lines.end() && order_of_line(*line) == order_of_line(like));
}

auto place_of_line(StatementSums& sums, const MeterLine& like) {
    const auto order = [](const MeterLine& line) { return std::tie(line.meter, line.plan); };
    const auto line = std::ranges::lower_bound(sums.meter_lines, order(like), {}, order);
    return std::pair(line, line != sums.meter_lines.end() && order(*line) == order(like));
}

// The rest of an event is for the spans, and for a line of further plans for each environment and
// meter.
bool has_room_for_plan(const StatementSums& sums) {
    constexpr std::size_t named_bytes_max = 29'400;
    return posted_line_bytes(sums) < named_bytes_max;
}

void add_statement_counts(StatementSums& sums, const StatementSums& more, int sign) {
    add_booked(sums.allowed, more.allowed, sign);
    add_booked(sums.credits, more.credits, sign);
    add_booked(sums.refunded, more.refunded, sign);
    add_booked(sums.excess, more.excess, sign);
}

PlanSpan* newest_span_of(Statement& period, const std::string& plan, Timestamp begun_by) {
    auto& spans = period.earlier_plans;
    const auto found = std::find_if(spans.rbegin(), spans.rend(), [&](const PlanSpan& span) {
        return span.plan == plan && span.from <= begun_by;
    });
    return found == spans.rend() ? nullptr : &*found;
}

void keep_plan_span(Statement& period, PlanSpan span) {
    auto& spans = period.earlier_plans;
    if (spans.size() >= named_spans_max && !newest_span_of(period, span.plan, Timestamp::max())) {
        span.plan = further_plans;
        span.included = -1;
    }
    PlanSpan* same = newest_span_of(period, span.plan, Timestamp::max());
    if (same && spans.size() >= separate_spans_max) {
        same->until = std::max(same->until, span.until);
        same->included = span.included;
        return add_booked(same->units, span.units);
    }
    const auto later = std::ranges::upper_bound(spans, span.from, {}, &PlanSpan::from);
    spans.insert(later, std::move(span));
}

// The last span has whatever the others lack.
void add_to_plan_span(Statement& period, const StatementLine& line, Timestamp time) {
    const bool has_last_plan = line.plan == period.terms.plan;
    if ((has_last_plan && time >= *period.plan_since) || line.used() == BookedUnits{}) return;
    if (PlanSpan* span = newest_span_of(period, line.plan, time))
        add_booked(span->units, line.used());
    else if (!has_last_plan)
        keep_plan_span(period, {line.plan, time, time, -1, line.used()});
}

void add_period_line(Statement& period, const StatementLine& line, int sign) {
    StatementSums& sums = period.sums;
    if (place_of_line(sums, line).second ||
        (sums.lines.size() < named_lines_max && has_room_for_plan(sums)))
        return add_statement_line(sums, line, sign);
    StatementLine further = line;
    if (period.plan_since || !line.plan.empty()) further.plan = further_plans;
    add_statement_line(sums, further, sign);
}

void add_period_meter(StatementSums& sums, const MeterLine& line) {
    if (place_of_line(sums, line).second || has_room_for_plan(sums))
        return add_meter_line(sums, line);
    MeterLine further = line;
    further.plan = further_plans;
    // A period has more meters than a workspace only if some were replaced.
    const auto others = std::ranges::count(sums.meter_lines, further.plan, &MeterLine::plan);
    if (std::cmp_greater(others, meters_max) && !place_of_line(sums, further).second)
        further.meter = further_plans;
    add_meter_line(sums, further);
}

// As much of the change as leaves no number of `held` negative.
BookedUnits fitting_change(const BookedUnits& change, const BookedUnits& held) {
    std::array parts{units_from_plan(change), change.from_credits, change.overage};
    const std::array most{units_from_plan(held), held.from_credits, held.overage};
    std::int64_t freed = 0;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        parts[i] = std::max(parts[i], -std::max<std::int64_t>(most[i], 0));
        if (parts[i] < 0) add_booked(freed, parts[i], -1);
    }
    std::int64_t cost = 0;
    for (std::int64_t& part : parts) {
        if (part > 0) {
            part = std::min(part, freed);
            freed -= part;
        }
        add_booked(cost, part);
    }
    return {cost, parts[1], parts[2]};
}

}  // namespace

std::size_t posted_line_bytes(const StatementSums& sums) {
    std::size_t bytes = sums.meter_lines.empty() ? 0 : 16;
    for (const StatementLine& line : sums.lines)
        bytes += 96 + line.environment.size() + line.plan.size();
    for (const MeterLine& line : sums.meter_lines)
        bytes += 62 + line.meter.size() + line.plan.size();
    return bytes;
}

StatementLine statement_line(const std::string& environment, const std::string& plan,
                             const BookedUnits& used, const BookedUnits& adjusted) {
    return {.environment = environment,
            .cost = used.cost,
            .adjustments = adjusted.cost,
            .plan = plan,
            .cost_credits = used.from_credits,
            .cost_overage = used.overage,
            .adjusted_credits = adjusted.from_credits,
            .adjusted_overage = adjusted.overage};
}

StatementLine traded_line(const std::string& environment, const std::string& plan,
                          const BookedUnits& used, const BookedUnits& adjusted) {
    StatementLine line = statement_line(environment, plan, used, adjusted);
    std::swap(line.cost, line.cost_moved);
    std::swap(line.adjustments, line.adjusted_moved);
    return line;
}

void add_statement_line(StatementSums& sums, const StatementLine& more, int sign) {
    auto [line, is_there] = place_of_line(sums, more);
    if (!is_there) line = sums.lines.insert(line, statement_line(more.environment, more.plan, {}));
    add_booked(*line, more, sign);
    if (line->cost == 0 && *line == statement_line(more.environment, more.plan, {}))
        sums.lines.erase(line);
}

void add_meter_line(StatementSums& sums, const MeterLine& more, int sign) {
    auto [line, is_there] = place_of_line(sums, more);
    if (!is_there) line = sums.meter_lines.insert(line, MeterLine{more.meter, more.plan});
    add_booked(line->used, more.used, sign);
    add_booked(line->adjusted, more.adjusted, sign);
    if (line->used == BookedUnits{} && line->adjusted == BookedUnits{})
        sums.meter_lines.erase(line);
}

void add_statement_sums(StatementSums& sums, const StatementSums& more, int sign) {
    add_statement_counts(sums, more, sign);
    for (const StatementLine& line : more.lines) add_statement_line(sums, line, sign);
    for (const MeterLine& line : more.meter_lines) add_meter_line(sums, line, sign);
}

void add_to_period(Statement& period, const StatementSums& more, Timestamp time) {
    add_statement_counts(period.sums, more, 1);
    for (const StatementLine& line : more.lines) {
        if (period.plan_since) add_to_plan_span(period, line, time);
        add_period_line(period, line, 1);
    }
    for (const MeterLine& line : more.meter_lines) add_period_meter(period.sums, line);
}

BookedUnits correct_period(Statement& period, const StatementLine& change, Timestamp time,
                           const std::string* heir) {
    BookedUnits rest = change.used();
    if (time < period.from) return rest;
    std::vector<PlanSpan> spans = period.earlier_plans;
    spans.push_back(last_plan_span(period));
    time = std::max(time, spans.front().from);
    // Retention rounds the time up, and a change may share its millisecond, so the units can be
    // those of an earlier plan.
    for (const bool is_named_plan : {true, false}) {
        for (std::size_t place = spans.size(); place-- > 0 && rest != BookedUnits{};) {
            const PlanSpan& span = spans[place];
            if (span.from > time || (span.plan == change.plan) != is_named_plan) continue;
            const auto [line, is_there] =
                place_of_line(period.sums, statement_line(change.environment, span.plan, {}));
            if (!is_there) continue;
            const BookedUnits part = fitting_change(fitting_change(rest, span.units), line->used());
            add_booked(rest, part, -1);
            if (heir) {
                add_statement_line(period.sums, traded_line(change.environment, span.plan, part));
                add_period_line(period, traded_line(*heir, span.plan, part), -1);
                continue;
            }
            add_statement_line(period.sums, statement_line(change.environment, span.plan, part));
            if (place + 1 < spans.size()) add_booked(period.earlier_plans[place].units, part);
            add_booked(period.sums.refunded, part.cost, -1);
        }
    }
    return rest;
}

BookedUnits correct_meter(Statement& period, const MeterLine& change, Timestamp time) {
    BookedUnits rest = change.used;
    if (time < period.from) return rest;
    const auto correct = [&](const std::string& plan) {
        MeterLine part{change.meter, plan};
        const auto [line, is_there] = place_of_line(period.sums, part);
        if (!is_there) return;
        part.used = fitting_change(rest, line->used);
        add_booked(rest, part.used, -1);
        add_meter_line(period.sums, part);
    };
    correct(change.plan);
    correct(further_plans);
    const std::vector<PlanSpan>& spans = period.earlier_plans;
    for (auto span = spans.rbegin(); span != spans.rend() && rest != BookedUnits{}; ++span)
        if (span->from <= time) correct(span->plan);
    return rest;
}

void change_period_terms(Statement& period, const StatementTerms& terms, Timestamp time) {
    if (period.plan_since &&
        (terms.plan != period.terms.plan || terms.included != period.terms.included)) {
        PlanSpan ended = last_plan_span(period);
        period.plan_since = ended.until = std::max(time, ended.from);
        if (!is_empty_span(ended)) keep_plan_span(period, std::move(ended));
    }
    period.terms = terms;
}

void move_period_start(Statement& period, Timestamp from) {
    const Timestamp before = std::exchange(period.from, from);
    const auto move = [&](Timestamp& time) { time = time == before ? from : std::max(time, from); };
    if (period.plan_since) move(*period.plan_since);
    for (PlanSpan& span : period.earlier_plans) {
        move(span.from);
        move(span.until);
    }
}

void forget_split(Statement& period) {
    period.plan_since.reset();
    period.earlier_plans.clear();
    period.status = {};
}

}}  // namespace keyledger::projections
