#include "replication/cluster/check_clock.hpp"

#include <algorithm>

namespace keyledger { inline namespace replication {

Timestamp CheckClock::at(Steady::time_point moment) const {
    // Whoever sees an offset that was set back also sees the `stay_after` before it.
    const Steady::duration offset = offset_.load(std::memory_order_acquire);
    return std::max(Timestamp(std::chrono::floor<Duration>(moment.time_since_epoch() + offset)),
                    earliest_.load(std::memory_order_relaxed));
}

// A reading only bounds the true offset: it is rounded down, and the thread may have been preempted
// while taking it. Keeping an offset that is within the bounds means that this clock approaches its
// source from behind, and goes back only when the source does.
void CheckClock::follow(Steady::time_point before, Timestamp reading, Steady::time_point after) {
    const Steady::duration lowest = reading.time_since_epoch() - after.time_since_epoch();
    const Steady::duration too_high =
        reading.time_since_epoch() + Duration(1) - before.time_since_epoch();
    const Steady::duration offset = offset_.load(std::memory_order_relaxed);
    if (offset < lowest || offset >= too_high) offset_.store(lowest, std::memory_order_release);
}

}}  // namespace keyledger::replication
