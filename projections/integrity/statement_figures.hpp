#pragma once
// The totals of a statement that follow from its customer's rows alone, whatever their plans were.

#include "ledger/rules/statement_facts.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {

// Gives each total a number.
class StatementFigures {
public:
    using Totals = std::map<std::uint32_t, std::int64_t>;

    // A meter has three numbers in a row: its units, those that credits paid, and its overage.
    static constexpr std::uint32_t per_meter = 3;
    static constexpr std::uint32_t allowed = 0, credits = 1, excess = 2, moved = 3;
    // No statement has these two. They count what a book may have ignored on the meter `checks`.
    static constexpr std::uint32_t check_corrections = 4, refunded_checks = 5;
    static constexpr std::uint32_t cost = 6, checks = 9;

    std::uint32_t of_meter(const std::string& meter);
    Totals totals_of(const StatementSums& sums);

    // Describes the first total that differs. With `folds_meters`, all named meters count as one.
    std::optional<std::string> difference(Totals stated, Totals counted, bool folds_meters) const;

private:
    std::string name_of(std::uint32_t figure, bool folds_meters) const;

    std::map<std::string, std::uint32_t> meters_{{"checks", checks}};
};

}}  // namespace keyledger::projections
