#pragma once
// What a node knows about jumps of wall clocks, for checks and metrics.

#include "ledger/base/time.hpp"

#include <atomic>

namespace keyledger { inline namespace replication {

// The ledger thread writes it. Every check reads it, so it has a cache line of its own.
struct alignas(64) ClockJumps {
    // The length of the jump that the JumpGuard holds back, or zero.
    std::atomic<Duration> held{};
    // The ledger's time when it began to do so.
    std::atomic<Timestamp> held_since{};
    // The sum of the jumps that most voters have made together since this node started.
    std::atomic<Duration> of_majority{};
};

}}  // namespace keyledger::replication
