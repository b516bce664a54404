#pragma once
// Finds checks that only a rate limit or quota denied. Summaries of programs up to 0.6.0 leave them
// out of a key's last use, but nothing may call such a key unused.

#include "projections/history/history.hpp"

#include <cstdint>
#include <optional>

namespace keyledger { inline namespace projections {

// The end of the key's last day (UTC) with such a check, among the days of `since` to `until`.
std::optional<Timestamp> end_of_limited_day(const History& history, const KeyId& key,
                                            Timestamp since, Timestamp until);

// Answers for many keys about one period, which ends with the event `seq` at the time `until`.
class LimitedChecks {
public:
    // `history` outlives it. Reads the disk, as do the methods.
    LimitedChecks(const History& history, Timestamp since, Timestamp until, std::uint64_t seq);

    // The key's newest one in the period. If only its day is known, the latest possible time.
    std::optional<Timestamp> last(const KeyId& key, const KeyUse& use) const;
    // Whether a check in the period was allowed, or was one of these.
    bool is_in_use(const KeyState& key, const KeyUse& use) const {
        return listed_last_use(key, use) >= since_ || last(key.id, use);
    }

private:
    const History& history_;
    Timestamp since_, until_;
    std::uint64_t seq_;
    std::uint64_t seq_before_;    // the last event before the period
    std::uint64_t details_from_;  // retention has removed the checks before this event
};

}}  // namespace keyledger::projections
