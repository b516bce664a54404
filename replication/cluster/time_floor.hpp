#pragma once
// The earliest time that a node may use, so that a wall clock that is set back neither revives an
// expired key nor stops a rate limit from refilling.
//
// It goes on from the latest time that it was shown, at half the speed of the boot clock. So a
// running wall clock is never behind it, and one that was set back catches up in twice that time.

#include "ledger/base/time.hpp"
#include "replication/leases/boot_clock.hpp"

#include <atomic>

namespace keyledger { inline namespace replication {

// One thread calls `raise`, and any thread may read it.
class TimeFloor {
public:
    Timestamp at(BootTime now) const { return at_boot_.load() + slowed(now); }

    void raise(Timestamp time, BootTime now) {
        if (time > at(now)) at_boot_ = time - slowed(now);
    }

private:
    static Duration slowed(BootTime now) { return since_boot(now) / 2; }

    std::atomic<Timestamp> at_boot_{Timestamp::min()};
};

}}  // namespace keyledger::replication
