#pragma once
// Compares the daily sums of summaries with the rows of checks. docs/contributing/metering.md has
// the rule, which tools/verify_export.py follows too.

#include "ledger/base/result.hpp"
#include "ledger/stored/leaf_counts.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "projections/integrity/compared_sums.hpp"
#include "projections/integrity/packed_amounts.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <deque>
#include <set>
#include <span>

namespace keyledger { inline namespace projections {

// Takes all events of a ledger, in order. Lives on one thread.
class SummaryCheck {
public:
    // Each event goes to the first, and those of the ledger's own stream then to the second.
    void add(const LeafLinks& links, std::span<const RowCounts> rows);
    Result<void, std::string> add(const Event& event);

    const ComparedSums& found() const { return found_; }

private:
    // What no summary has stated of a key, by day and figure.
    struct Unstated {
        // Most rows add only to these two sums of the newest day.
        std::int64_t day = 0, allowed = 0, cost = 0;
        PackedAmounts others{};
        std::size_t merged_bytes = 0;

        void add(std::int64_t of_day, std::uint32_t figure, std::int64_t amount);
        void pack_newest();
        // Sorted, with one amount for each day and figure. Forgets the days before `first_day`.
        std::vector<PendingAmount> merged(std::int64_t first_day = INT64_MIN);
    };
    struct RecentRow {
        KeyId key{};
        Timestamp recorded{};
        std::uint32_t outcome = 0, count = 0, refunded = 0;
        std::uint64_t cost = 0;
    };

    void add_row(const RecentRow& row, std::int64_t day, std::uint32_t first_figure);
    Result<void, std::string> add_stated(const StatedUse& row);
    Result<void, std::string> end_summary(std::int64_t end_day);

    boost::unordered_flat_map<KeyId, Unstated, KeyIdHash> keys_;
    // The rows of the last moments, and those of the last moments before today. A summary is
    // prepared from committed events, so it can miss the latter after a jump of the clock.
    std::deque<RecentRow> recent_, before_today_;
    std::int64_t today_ = 0;
    std::optional<std::int64_t> begun_;    // the day on which the open summary began
    std::int64_t whole_from_ = INT64_MIN;  // the first day of which no row is missing here
    // Version 0.2.0 skips a day if it ends between the preparation of a summary and its event.
    std::set<std::int64_t> skippable_days_;
    ComparedSums found_;
};

}}  // namespace keyledger::projections
