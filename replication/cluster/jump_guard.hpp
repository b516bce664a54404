#pragma once
// Keeps a forward jump of the wall clock out of the ledger, whose time could never go back.
//
// A single voter has no other node to compare its clock with, and one bad time server can move the
// clocks of a whole cluster. So the guard uses the boot clock, which nobody can set and which
// counts through a suspend. A hypervisor can stop that clock, so a jump may be real.

#include "ledger/base/time.hpp"
#include "replication/cluster/jump_policy.hpp"
#include "replication/leases/boot_clock.hpp"

#include <functional>
#include <optional>

namespace keyledger { inline namespace replication {

// What the guard needs after a restart. An offset is the wall clock minus the boot clock.
struct SavedClock {
    // The offset before any jump. After a reboot it is zero, which is behind any ledger.
    Duration offset{};
    // The time since boot at which the automatic policy began to hold a jump.
    std::optional<Duration> held_at{};
};

struct JumpGuardSettings {
    JumpPolicy policy = JumpPolicy::follow;
    std::optional<SavedClock> saved{};  // by the previous run
    // An empty value deletes what was saved.
    std::function<void(std::optional<SavedClock>)> save = [](std::optional<SavedClock>) {};
    std::function<Timestamp()> ledger_time = [] { return Timestamp(); };
};

// It has no clock and no thread of its own.
class JumpGuard {
public:
    explicit JumpGuard(JumpGuardSettings settings);

    // Returns how much of `wall` must be held back, which is usually zero. Call it often.
    Duration look(Timestamp wall, BootTime now, bool is_only_voter);

private:
    Duration hold_until_corrected(Timestamp wall, BootTime now);
    Duration hold_for_a_while(Timestamp wall, BootTime now);
    bool catch_up_with_ledger(BootTime now);
    void save(std::optional<SavedClock> clock);

    JumpGuardSettings settings_;
    std::optional<Duration> trusted_;    // the offset before the jump
    std::optional<Duration> tolerance_;  // the longest jump to follow; set while one is in doubt
    Duration held_{};                    // as of the last look
};

}}  // namespace keyledger::replication
