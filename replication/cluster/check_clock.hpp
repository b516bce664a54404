#pragma once
// A cheap copy of another clock: the monotonic clock plus an offset.
//
// It must not run ahead of its source. A request's "90d" counts from this clock and is judged by
// the source a moment later, so even a rounding error would exceed a maximum lifetime of 90 days.

#include "ledger/base/clock.hpp"

#include <atomic>
#include <chrono>

namespace keyledger { inline namespace replication {

// One thread sets it; any thread may read the time.
class CheckClock final : public Clock {
public:
    using Steady = std::chrono::steady_clock;

    Timestamp now() const override { return at(Steady::now()); }
    Timestamp at(Steady::time_point moment) const;

    // From now on it shows no earlier time, even if its source does.
    void stay_after(Timestamp time) { earliest_.store(time, std::memory_order_relaxed); }
    // The source showed `reading` at some moment between `before` and `after`.
    void follow(Steady::time_point before, Timestamp reading, Steady::time_point after);

private:
    std::atomic<Steady::duration> offset_{Steady::duration::min()};
    std::atomic<Timestamp> earliest_{Timestamp::min()};
};

}}  // namespace keyledger::replication
