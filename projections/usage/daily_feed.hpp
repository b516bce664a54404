#pragma once
// Turns the events of the log into uses by key and day.

#include "projections/indexes/index_cursor.hpp"
#include "projections/usage/daily_sums.hpp"
#include "projections/usage/key_labels.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>

namespace keyledger { inline namespace projections {

// An account's rows mostly repeat the cost of its keys. A summary states the charges to the account
// itself under this outcome, with a count of 0, which older programs add up like any other.
inline constexpr Outcome own_charges_outcome = Outcome::missing;

// A row counts at its first check, as on a statement. Those of older versions can begin in an
// earlier quarter of an hour than they end, but summaries count them at their end.
inline Timestamp time_of_use(Timestamp first, Timestamp last) {
    return std::clamp<Timestamp>(first, std::chrono::floor<QuarterHours>(last), last);
}

// One thread at a time. The arguments outlive it.
class DailyFeed {
public:
    using Take = std::function<void(const DailyUse&)>;
    struct Sources {
        const EventLog& log;
        const Tables& tables;
        KeyPlaces& places;
        KeyLabels& labels;  // the feed reads them on as far as it needs them
    };
    DailyFeed(const Sources& sources, std::uint64_t begin, Take take);

    // Passes on some more of the events before `until`, which the tables have applied. False if
    // one can't be read.
    bool read_on(std::uint64_t until);
    std::uint64_t end() const { return end_; }

private:
    std::size_t take_event(const Event& event);
    void take_use(const RecordedUse& use, Timestamp first, bool is_charged);
    void take_stated(const StatedUse& row);
    void pass_on(DailyUse use, std::uint32_t move);

    const Sources from_;
    const Take take_;
    IndexCursor events_;
    std::uint64_t end_;
};

}}  // namespace keyledger::projections
