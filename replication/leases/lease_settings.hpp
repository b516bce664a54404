#pragma once
// How long a node may answer checks without news from the leader.

#include "ledger/base/time.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace replication {

// The same on all nodes of a cluster, and for good: a new leader waits for the leases of earlier
// ones, and knows no other length than its own.
struct LeaseSettings {
    Duration election_timeout = std::chrono::milliseconds(500);
    // At least, and by default, four election timeouts: else each change of leader would leave all
    // nodes without a lease for a while.
    Duration max_staleness{};
    // An edge that keeps a change waiting for longer gets no lease for a while (lease_book.hpp).
    // Only the leader's value counts, so this one may differ between nodes.
    Duration slow_after = std::chrono::seconds(1);

    // A lease, by the clock of who holds it.
    std::chrono::nanoseconds length() const {
        return std::max(max_staleness, 4 * election_timeout);
    }
    // The same by the clock of who granted it: no two clocks run more than a hundredth apart.
    std::chrono::nanoseconds length_at_most() const { return length() + length() / 100; }
    std::chrono::nanoseconds renewed_after() const { return length() / 4; }
};

}}  // namespace keyledger::replication
