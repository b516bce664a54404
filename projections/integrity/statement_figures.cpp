#include "projections/integrity/statement_figures.hpp"

#include "ledger/rules/statement_sums.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace projections {

std::uint32_t StatementFigures::of_meter(const std::string& meter) {
    const auto next = static_cast<std::uint32_t>(checks + meters_.size() * per_meter);
    return meters_.try_emplace(meter, next).first->second;
}

StatementFigures::Totals StatementFigures::totals_of(const StatementSums& sums) {
    Totals totals{{allowed, sums.allowed}, {credits, sums.credits}, {excess, sums.excess}};
    const auto add = [&](std::uint32_t meter, const BookedUnits& units) {
        add_booked(totals[meter], units.cost);
        add_booked(totals[meter + 1], units.from_credits);
        add_booked(totals[meter + 2], units.overage);
    };
    const StatementLine all = total_of_lines(sums);
    add(cost, {all.cost, all.cost_credits, all.cost_overage});
    add(cost, {all.adjustments, all.adjusted_credits, all.adjusted_overage});
    add_booked(totals[moved], all.cost_moved);
    add_booked(totals[moved], all.adjusted_moved);
    for (const MeterLine& line : sums.meter_lines) {
        add(of_meter(line.meter), line.used);
        add(of_meter(line.meter), line.adjusted);
    }
    return totals;
}

std::optional<std::string> StatementFigures::difference(Totals stated, Totals counted,
                                                        bool folds_meters) const {
    for (Totals* totals : {&stated, &counted}) {
        if (!folds_meters) break;
        for (auto one = totals->lower_bound(checks + per_meter); one != totals->end();
             one = totals->erase(one))
            add_booked((*totals)[checks + one->first % per_meter], one->second);
    }
    // A statement lacks the checks from before they had a quota, and so ignores their refunds.
    const std::int64_t refunded = std::exchange(counted[refunded_checks], 0);
    if (std::exchange(counted[check_corrections], 0) != 0) {
        std::int64_t ignored = stated[checks];
        add_booked(ignored, counted[checks], -1);
        if (ignored >= 0 && ignored <= refunded) counted[checks] = stated[checks];
        for (const std::uint32_t part : {checks + 1, checks + 2}) counted[part] = stated[part];
    }
    const auto describe = [&](std::uint32_t figure) {
        return std::to_string(stated[figure]) + " " + name_of(figure, folds_meters) +
               ", but the events add up to " + std::to_string(counted[figure]);
    };
    if (stated[cost] != counted[cost]) return describe(cost);
    for (const auto& total : stated) counted.try_emplace(total.first);
    for (const auto& [figure, amount] : counted)
        if (stated[figure] != amount) return describe(figure);
    return {};
}

std::string StatementFigures::name_of(std::uint32_t figure, bool folds_meters) const {
    constexpr std::array counts{"allowed checks", "granted credits", "units of excess",
                                "units that only its lines have"};
    constexpr std::array parts{"units", "units from credits", "units of overage"};
    if (figure < counts.size()) return counts[figure];
    std::string name = parts[figure % per_meter];
    if (folds_meters && figure >= checks) return name + " on all meters";
    for (const auto& [meter, first] : meters_)
        if (first == figure - figure % per_meter) name += " on the meter " + meter;
    // A forged name must not reach a terminal as it is.
    std::ranges::replace_if(
        name, [](char c) { return c < ' ' || c > '~'; }, '?');
    return name;
}

}}  // namespace keyledger::projections
