#include "projections/indexes/meter_notes.hpp"

#include "ledger/rules/statement_sums.hpp"
#include "ledger/rules/typed_row.hpp"
#include "projections/indexes/use_tail.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

namespace keyledger { inline namespace projections {

PaidUnits metered_units(const UseRow& row, const MeterUse& use) {
    PaidUnits line{.from_plan = units_from_plan({use.units, use.from_credits, use.overage}),
                   .from_credits = use.from_credits,
                   .overage = use.overage};
    if (use.units <= 0)
        line.used_at = use.used_at == Timestamp{} ? row.last : use.used_at;
    else if (row_as<LateReportRow>(row) || row_as<LateBillRow>(row))
        line.used_at = row.first;
    return line;
}

PaidUnits implied_checks(const UseRow& row) {
    if (!row.billed || !row.billed->has_split) return {};
    const BilledUse& bill = *row.billed;
    const bool is_opening = bill.units > row.cost || (bill.checks > 1 && !row.overdrawn);
    if (is_opening || std::ranges::count(row.meters->uses, checks_meter, &MeterUse::meter) > 0)
        return {};
    const auto checks = static_cast<std::int64_t>(bill.checks - row.meters->uncounted_checks);
    if (checks == 0) return {};
    return metered_units(row, {.units = checks, .used_at = row.used_at});
}

const std::string* lasting_meter_note(std::string_view meter) {
    thread_local std::map<std::string, const std::string*, std::less<>> known;
    if (const auto found = known.find(meter); found != known.end()) return found->second;
    return known[std::string(meter)] = lasting_environment(std::string(meter_note).append(meter));
}

std::string_view meter_of_note(const PaidUnits& line) {
    const std::string_view name = line.environment;
    return name.starts_with(meter_note) ? name.substr(meter_note.size()) : std::string_view();
}

UsageCounts counts_of_meter(const UsageCounts& counts, std::string_view meter) {
    UsageCounts seen;
    for (const PaidUnits& line : counts.paid) {
        if (meter_of_note(line) == meter)
            seen.add_paid(
                {{}, line.used_at, false, line.from_plan, line.from_credits, line.overage});
        else if (meter == checks_meter && is_taken_for_checks(line))
            seen.add_paid({.from_plan = line.total()});
    }
    return seen;
}

}}  // namespace keyledger::projections
