#include "projections/integrity/statement_figures.hpp"

#include "ledger/rules/statement_sums.hpp"
#include "ledger/values/meters.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

using FigureName = std::tuple<StatementFigures::Subject, std::string_view, std::uint32_t>;

// A forged name must not reach a terminal as it is.
std::string shown_line_name(std::string_view name) {
    std::string shown(name.empty() ? "(none)" : name);
    std::ranges::replace_if(
        shown, [](char c) { return c < ' ' || c > '~'; }, '?');
    return shown;
}

std::string figure_text(const FigureName& figure) {
    using Subject = StatementFigures::Subject;
    constexpr std::array counts{"allowed checks", "granted credits", "units of excess",
                                "units that only its lines have"};
    constexpr std::array parts{"units", "units from credits", "units of overage", counts.back()};
    const auto& [subject, name, part] = figure;
    if (subject == Subject::counts) return counts[part];
    if (subject == Subject::all_lines) return parts[part];
    const char* place = subject == Subject::meter ? " on the meter " : " in the environment ";
    return parts[part] + (place + shown_line_name(name));
}

// One figure, under all plans.
struct ComparedFigure {
    std::int64_t stated = 0, counted = 0, raises = 0, cuts = 0;
    std::map<std::string_view, std::int64_t> surplus;  // stated beyond each plan's own amounts

    // The first plan whose difference the amounts without a plan can't make up.
    std::optional<std::string_view> wrong_plan() const {
        std::int64_t most = raises, least = cuts;
        for (const auto& [plan, amount] : surplus) {
            if (amount > most || amount < least) return plan;
            add_booked(amount > 0 ? most : least, amount, -1);
        }
        return {};
    }
};

}  // namespace

void FoldedNames::add(const Statement& period) {
    const StatementSums& sums = period.sums;
    const auto has_star = [](const auto& list, auto name) {
        return std::ranges::any_of(list, [&](const auto& one) { return one.*name == "*"; });
    };
    constexpr std::size_t crowded_min = 64;  // no book folds plans sooner
    if (sums.lines.size() + sums.meter_lines.size() + period.earlier_plans.size() >= crowded_min)
        plans |= has_star(sums.lines, &StatementLine::plan) ||
                 has_star(sums.meter_lines, &MeterLine::plan) ||
                 has_star(period.earlier_plans, &PlanSpan::plan);
    if (sums.meter_lines.size() > meters_max)
        meters |= has_star(sums.meter_lines, &MeterLine::meter);
}

Result<void, std::string> check_own_lines(const Statement& period, FoldedNames folded) {
    const StatementSums& sums = period.sums;
    std::set<std::tuple<bool, std::string_view, std::string_view>> names;
    for (const StatementLine& line : sums.lines) names.emplace(false, line.environment, line.plan);
    for (const MeterLine& line : sums.meter_lines) names.emplace(true, line.meter, line.plan);
    if (names.size() != sums.lines.size() + sums.meter_lines.size())
        return std::string("that repeats a line");
    if (!period.plan_since || folded.plans) return {};
    std::map<std::string_view, BookedUnits> rest;
    for (const StatementLine& line : sums.lines) add_booked(rest[line.plan], line.used());
    for (const PlanSpan& span : period.earlier_plans) add_booked(rest[span.plan], span.units, -1);
    rest.erase(period.terms.plan);  // the last span has whatever the others lack
    if (std::ranges::all_of(rest, [](const auto& one) { return one.second == BookedUnits{}; }))
        return {};
    return std::string("whose plans don't match its lines");
}

std::uint32_t StatementFigures::of_line(Subject subject, std::string_view name,
                                        std::string_view plan, Role role) {
    const auto known = numbers_.find(std::tuple(subject, name, plan, role));
    if (known != numbers_.end()) return known->second;
    const auto number = static_cast<std::uint32_t>(lines_.size() * parts);
    numbers_.emplace(lines_.emplace_back(subject, name, plan, role), number);
    return number;
}

StatementFigures::Totals StatementFigures::totals_of(const StatementSums& sums) {
    Totals totals{{allowed, sums.allowed},
                  {credits, sums.credits},
                  {excess, sums.excess},
                  {moved, total_of_lines(sums).cost_moved}};
    const auto add = [&](std::uint32_t figure, const BookedUnits& more, std::int64_t moved_units) {
        for (const std::int64_t amount :
             {more.cost, more.from_credits, more.overage, moved_units}) {
            if (amount != 0) add_booked(totals[figure], amount);
            ++figure;
        }
    };
    for (const StatementLine& line : sums.lines) {
        const std::string& name = line.environment;
        add(of_line(Subject::environment, name, line.plan, Role::used), line.used(),
            line.cost_moved);
        add(of_line(Subject::environment, name, line.plan, Role::adjusted), line.adjusted(),
            line.adjusted_moved);
    }
    for (const MeterLine& line : sums.meter_lines) {
        add(of_line(Subject::meter, line.meter, line.plan, Role::used), line.used, 0);
        add(of_line(Subject::meter, line.meter, line.plan, Role::adjusted), line.adjusted, 0);
    }
    return totals;
}

Result<StatementFigures::Match, std::string> StatementFigures::compare(const Totals& stated,
                                                                       const Totals& counted,
                                                                       FoldedNames folded) const {
    std::map<FigureName, ComparedFigure> figures;
    // A statement lacks the checks from before they had a quota, and so ignores their refunds.
    std::optional<std::string_view> inexact_meter;
    for (const bool is_stated : {true, false}) {
        const auto side = is_stated ? &ComparedFigure::stated : &ComparedFigure::counted;
        for (const auto& [number, amount] : is_stated ? stated : counted) {
            const auto& [subject, own_name, plan, role] = lines_[number / parts];
            const bool is_meter = subject == Subject::meter;
            const auto name = is_meter && folded.meters ? "*" : std::string_view(own_name);
            if (is_meter && own_name == checks_meter && role == Role::cut) inexact_meter = name;
            if (subject == Subject::environment)
                add_booked(figures[{Subject::all_lines, "", number % parts}].*side, amount);
            ComparedFigure& figure = figures[{subject, name, number % parts}];
            add_booked(figure.*side, amount);
            if (role == Role::raise || role == Role::cut)
                add_booked(role == Role::raise ? figure.raises : figure.cuts, amount);
            else
                add_booked(figure.surplus[folded.plans ? "*" : std::string_view(plan)], amount,
                           is_stated ? 1 : -1);
        }
    }
    const char* tolerance = nullptr;
    for (const auto& [name, figure] : figures) {
        const auto plan = figure.wrong_plan();
        if (figure.stated == figure.counted) {
            if (!plan) continue;
            return "with a wrong number of " + figure_text(name) + " under the plan " +
                   shown_line_name(*plan);
        }
        if (plan || std::get<0>(name) != Subject::meter || std::get<1>(name) != inexact_meter)
            return "with " + std::to_string(figure.stated) + " " + figure_text(name) +
                   ", but the events add up to " + std::to_string(figure.counted);
        tolerance = "left out refunds or payments on the meter checks";
    }
    if (folded.plans || folded.meters) tolerance = "had too many plans or meters to compare each";
    return Match{tolerance};
}

bool StatementFigures::explains_adjustments(const Totals& stated, const Totals& counted,
                                            const Totals& late, const Totals& at_start) const {
    struct Bounds {
        std::int64_t stated = 0, least = 0, most = 0;
    };
    std::map<FigureName, Bounds> figures;
    for (const Totals* totals : {&stated, &counted, &late, &at_start}) {
        for (const auto& [number, amount] : *totals) {
            const auto& [subject, name, plan, role] = lines_[number / parts];
            if (subject == Subject::counts || number % parts != units) continue;
            // Trades move units between environments, as cost or as adjustments.
            Bounds& bounds =
                figures[{subject, subject == Subject::meter ? std::string_view(name) : "", units}];
            if (totals == &stated) {
                if (role == Role::adjusted) add_booked(bounds.stated, amount);
            } else if (role == Role::cut) {
                if (totals == &counted) add_booked(bounds.least, amount);
            } else if (totals != &counted || role == Role::adjusted) {
                add_booked(bounds.most, amount);
                if (totals != &at_start) add_booked(bounds.least, amount);
            }
        }
    }
    return std::ranges::all_of(figures, [](const auto& one) {
        return one.second.least <= one.second.stated && one.second.stated <= one.second.most;
    });
}

}}  // namespace keyledger::projections
