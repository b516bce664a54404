#pragma once
// Keeps a forward jump of the wall clock out of the ledger, whose time could never go back.
//
// A single voter has no other node to compare its clock with, so it uses the boot clock, which
// nobody can set and which counts through a suspend. A hypervisor can stop that clock, so a jump
// may be real, and only the operator can tell.

#include "ledger/base/time.hpp"
#include "replication/cluster/jump_policy.hpp"
#include "replication/leases/boot_clock.hpp"

#include <functional>
#include <optional>

namespace keyledger { inline namespace replication {

// An offset is the wall clock minus the boot clock.
struct JumpGuardSettings {
    JumpPolicy policy = JumpPolicy::follow;
    // The offset that the previous run saved. After a reboot it is zero, which is behind any
    // ledger.
    std::optional<Duration> saved{};
    std::function<void(Duration)> save = [](Duration) {};
    std::function<Timestamp()> ledger_time = [] { return Timestamp(); };
};

// It has no clock and no thread of its own.
class JumpGuard {
public:
    explicit JumpGuard(JumpGuardSettings settings);

    // Returns how much of `wall` must be held back, which is usually zero. Call it often.
    Duration look(Timestamp wall, BootTime now);
    // Call this instead while other voters confirm the clock.
    void forget();

private:
    void begin_doubt(BootTime now);
    void follow(Duration offset);

    JumpGuardSettings settings_;
    std::optional<Duration> trusted_;    // the offset before the jump
    std::optional<Duration> tolerance_;  // the longest jump to follow; set while one is in doubt
};

}}  // namespace keyledger::replication
