#include "replication/edges/edge_clock.hpp"

#include <algorithm>
#include <ctime>

namespace keyledger { inline namespace replication {

EdgeClock::Uptime EdgeClock::uptime() {
    timespec time{};
    clock_gettime(CLOCK_BOOTTIME, &time);
    return std::chrono::seconds(time.tv_sec) + Uptime(time.tv_nsec);
}

// Microseconds hold any date, but nanoseconds end in the year 2262.
EdgeClock::Offset EdgeClock::offset_of(Timestamp time, Uptime uptime) {
    return time.time_since_epoch() - std::chrono::floor<Offset>(uptime);
}

Timestamp EdgeClock::now() const {
    const Offset offset = offset_.load(std::memory_order_relaxed);
    return Timestamp(std::chrono::floor<Duration>(std::chrono::floor<Offset>(uptime()) + offset));
}

// An exchange only bounds the offset. The clock keeps an offset that fits, so that it doesn't
// jitter. If neither that nor the wall clock fits, it errs on the side on which keys expire early.
void EdgeClock::follow(Uptime asked, Timestamp received, Timestamp sent, Uptime answered) {
    const Offset lowest = offset_of(sent, answered);
    const Offset highest = std::max(lowest, offset_of(received + Duration(1), asked));
    const auto fits = [=](Offset offset) { return lowest <= offset && offset <= highest; };
    if (fits(offset_.load(std::memory_order_relaxed))) return;
    const Offset wall = offset_of(wall_.now(), uptime());
    offset_.store(fits(wall) ? wall : highest, std::memory_order_relaxed);
}

}}  // namespace keyledger::replication
