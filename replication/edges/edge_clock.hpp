#pragma once
// The leader's time of day at a light edge. Keys expire by this clock, so the edge's own wall clock
// may be wrong, or be changed while the edge is cut off.

#include "ledger/base/clock.hpp"

#include <atomic>
#include <chrono>

namespace keyledger { inline namespace replication {

// One thread calls `follow`, and any thread may read the time. It begins at the wall clock's time.
class EdgeClock final : public Clock {
public:
    using Uptime = std::chrono::nanoseconds;
    // Goes on while the machine sleeps. Each check reads it, and it costs a third of a BootClock.
    static Uptime uptime();

    explicit EdgeClock(const Clock& wall) : wall_(wall), offset_(offset_of(wall.now(), uptime())) {}

    Timestamp now() const override;
    Duration wall_clock_ahead() const { return wall_.now() - now(); }

    // A request was sent at `asked`, and its response came at `answered`. The leader had it from
    // `received` until `sent`, by its own clock.
    void follow(Uptime asked, Timestamp received, Timestamp sent, Uptime answered);

private:
    using Offset = std::chrono::microseconds;
    static Offset offset_of(Timestamp time, Uptime uptime);

    const Clock& wall_;
    std::atomic<Offset> offset_;
};

}}  // namespace keyledger::replication
