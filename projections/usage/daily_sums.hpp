#pragma once
// The usage of each key on each day, stored so that a range of days costs little more than one.
//
// A page covers a block of neighbouring keys. A stored page has their running totals from the start
// of a span of 64 days, so a range within a span is the difference of two pages. New uses collect
// in memory, and are frozen and then stored in pieces. Parts of days come from pages for each
// quarter of an hour, which are only ever added to. docs/contributing/storage.md has the rows.
// If a key uses 5, 7 and 2 units on a span's first days, its pages have 5, 12 and 14.

#include "ledger/log/event_log.hpp"
#include "ledger/values/outcome.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/usage/packed_sums.hpp"
#include "projections/usage/usage_period.hpp"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace keyledger { inline namespace projections {

inline constexpr std::uint32_t keys_per_usage_page = 4096;

// Few keys have excess, so it has pages of its own: those of the workspace's number with this bit.
// They hold it as their cost.
inline constexpr std::uint32_t excess_pages = 1U << 31;
// The usage of a key that has moved is also in these pages, at the position of its last move before
// the use (KeyLabels::OfWorkspace::moves).
inline constexpr std::uint32_t move_pages = 1U << 30;

// What an event adds to one key and day.
struct DailyUse {
    bool is_stated = false;  // by a summary, which counts once the day's details are removed
    std::uint32_t workspace = 0, place = 0;
    DayNumber day = 0;
    UsageSums sums{};
    Timestamp last{};  // of its checks, unless it is stated
    Outcome outcome = Outcome::valid;
    Duration time_of_day{};
    std::uint64_t seq = 0;

    Timestamp time() const { return start_of_day(day) + time_of_day; }
    std::uint8_t quarter() const {
        return static_cast<std::uint8_t>(time_of_day / QuarterHours(1));
    }
};

struct UsagePage {
    bool is_stated = false;
    std::uint32_t workspace = 0, block = 0;
    DayNumber day = 0;
    std::uint8_t quarter = 0;

    UsagePage on(DayNumber other) const { return {is_stated, workspace, block, other}; }
    friend auto operator<=>(const UsagePage&, const UsagePage&) = default;
};

// Needs a lock, except for store().
class DailySums {
public:
    // Ignores stored rows that were made from other events than the log's. `log` outlives it.
    explicit DailySums(const EventLog& log);

    struct Extent {
        DayRange days{std::numeric_limits<DayNumber>::max(), 0};  // no other day has usage
        std::uint64_t uses = 0;
        DayNumber lateness = 0;  // the most days by which a use came after those of a later day
    };
    const Extent& extent() const { return extent_; }

    // The first event whose uses have to be added after a start.
    std::uint64_t stored_end() const { return stored_end_; }
    // If a crash has interrupted store(), the next freeze must be at exactly this event again.
    std::optional<std::uint64_t> interrupted_end() const { return interrupted_end_; }

    void add(const DailyUse& use);
    std::size_t new_uses() const { return new_uses_; }

    // Adds a block's usage from `first.day` up to `until`. False if a row is damaged.
    bool read(const UsagePage& first, DayNumber until, std::span<UsageSums> sums) const;

    // Visits what a block has for the quarters of an hour that `period` touches, which lies within
    // one day. `visit` also gets the events that the sums came from. False if it or a row fails.
    using Visit = std::function<bool(std::uint8_t quarter, SeqRange events, const PackedSums&)>;
    bool each_quarter(const UsagePage& block, UsagePeriod period, const Visit& visit) const;

    bool has_frozen() const { return frozen_end_ > stored_end_; }
    // Sets aside the new uses, which are those of all events before `end`.
    void freeze(std::uint64_t end);
    // Writes the frozen uses; `write` makes all of its changes or none. It can be repeated after a
    // failure. Others may add and read meanwhile.
    using Write = std::function<bool(const RowChanges&)>;
    bool store(const Write& write) const;
    // Call it after store() has succeeded.
    void drop_frozen();

private:
    struct Quarter {
        SeqRange events{};
        PackedSums sums{};
    };
    using Pages = std::map<UsagePage, Quarter>;

    std::optional<std::uint64_t> stored_days(const UsagePage& page) const;
    bool add_totals(const UsagePage& page, std::span<UsageSums> sums) const;
    bool append_span(std::vector<Row>& rows, const UsagePage& first) const;
    Row quarter_row(const UsagePage& page, const Quarter& quarter) const;
    std::optional<Row> progress_row(std::uint64_t stored_end) const;

    const EventLog& log_;
    bool has_foreign_rows_ = false;
    std::uint64_t stored_end_ = 0, frozen_end_ = 0;
    std::optional<std::uint64_t> interrupted_end_;
    Extent extent_, frozen_extent_;
    Pages new_, frozen_;
    Pages::value_type* last_added_ = nullptr;
    std::size_t new_uses_ = 0;
};

}}  // namespace keyledger::projections
