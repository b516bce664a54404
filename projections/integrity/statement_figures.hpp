#pragma once
// The numbers of a statement that follow from its customer's rows, and how they are compared.

#include "ledger/base/result.hpp"
#include "ledger/rules/statement_facts.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace keyledger { inline namespace projections {

// Books put the plans, and then the meters, that don't fit into an event under the name "*".
struct FoldedNames {
    bool plans = false, meters = false;
    void add(const Statement& period);
};

// Checks that no line is repeated, and that the spans of plans have the units of the lines.
Result<void, std::string> check_own_lines(const Statement& period, FoldedNames folded);

// Gives each figure a number. A line has four in a row.
class StatementFigures {
public:
    using Totals = std::map<std::uint32_t, std::int64_t>;
    enum class Subject : std::uint8_t { all_lines, counts, environment, meter };
    // The last two are amounts whose plan the rows don't determine.
    enum class Role : std::uint8_t { used, adjusted, raise, cut };

    static constexpr std::uint32_t units = 0, from_credits = 1, overage = 2, moved = 3, parts = 4;
    static constexpr std::uint32_t allowed = 0, credits = 1, excess = 2;  // the first line

    StatementFigures() { of_line(Subject::counts, {}, {}, Role::used); }

    std::uint32_t of_line(Subject subject, std::string_view name, std::string_view plan, Role role);
    Totals totals_of(const StatementSums& sums);

    struct Match {
        const char* tolerance = nullptr;  // why it isn't exact
    };
    // Fails with the first figure that differs.
    Result<Match, std::string> compare(const Totals& stated, const Totals& counted,
                                       FoldedNames folded) const;
    // Of `counted`, `late` is dated before the period, and `at_start` in its first millisecond.
    bool explains_adjustments(const Totals& stated, const Totals& counted, const Totals& late,
                              const Totals& at_start) const;

private:
    using Line = std::tuple<Subject, std::string, std::string, Role>;
    using LineView = std::tuple<Subject, std::string_view, std::string_view, Role>;
    struct LineOrder {
        using is_transparent = void;
        bool operator()(const LineView& one, const LineView& other) const { return one < other; }
    };

    std::map<Line, std::uint32_t, LineOrder> numbers_;
    std::vector<Line> lines_;
};

}}  // namespace keyledger::projections
