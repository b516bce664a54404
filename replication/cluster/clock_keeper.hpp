#pragma once
// Keeps a node whose clock is off from deciding, and from leading where another one can.
//
// It leaves elections to others and refuses to take over. What it may have alone is the end of the
// log: where nobody leads for a while it stands after all, decides nothing, brings another node up
// to date and hands over. Raft itself goes by no clock.

#include "ledger/base/clock.hpp"
#include "replication/cluster/check_clock.hpp"
#include "replication/cluster/clock_jumps.hpp"
#include "replication/cluster/clock_watch.hpp"
#include "replication/cluster/jump_guard.hpp"
#include "replication/cluster/time_floor.hpp"
#include "replication/leases/boot_clock.hpp"
#include "replication/raft/replica.hpp"

#include <atomic>
#include <cstdint>
#include <functional>

namespace keyledger { inline namespace replication {

// Lives on the ledger thread, but for the clock that it gives. All outlive it.
class ClockKeeper final : private Clock {
public:
    ClockKeeper(Replica& replica, NodeId self, const Clock& wall, const BootClock& boot,
                Duration election_timeout, JumpGuardSettings guard = {});

    // The wall clock for what the node decides. Where that was set since the last step it is not
    // believed yet: time goes on as before. It never goes back (see TimeFloor).
    const Clock& ledger_clock() const { return *this; }
    // The same as of the last step, going on by the monotonic clock: for checks, which ask for the
    // time a million times a second. A jump of the wall clock never reaches them.
    const Clock& check_clock() const { return check_clock_; }
    const ClockJumps& jumps() const { return jumps_; }

    // This node's clock readings, as sent to the others.
    ClockReading reading() const;
    // How often they are sent.
    Duration told_every() const { return election_timeout_ / 2; }
    // See ClockWatch.
    void heard(NodeId node, const ClockReading& theirs) { watch_.heard(node, theirs, boot_.now()); }
    // It told of its clocks before, and does no more.
    bool is_silent(NodeId node) const { return watch_.is_silent(node, boot_.now()); }
    // Who leads gives this node no lease since its clock is off, or does again.
    void refused(bool is_refused) { is_refused_ = is_refused; }

    // After each step and each tick of the replica. Whether this node may decide by its clock, if
    // it leads; where its clock is off it hands over.
    bool stepped();

    bool is_off() const { return is_off_; }
    ClockVerdict verdict(NodeId node) const { return watch_.verdict(node); }
    std::optional<Duration> ahead(NodeId node) const { return watch_.ahead(node); }
    // Of this node's clock, against the time that it is held to.
    std::optional<Duration> off_by() const { return watch_.off_by(); }

private:
    Timestamp now() const override;
    Timestamp believed_at(BootTime boot) const;
    Timestamp believed_wall() const;
    void raise_floor(BootTime boot);
    void set_check_clock();
    void believe(Timestamp wall, BootTime boot);
    void note_majority_jump(BootTime boot);
    void hand_over(const std::vector<NodeId>& voters);

    Replica& replica_;
    const NodeId self_;
    const Clock& wall_;
    const BootClock& boot_;
    const Duration election_timeout_;
    ClockWatch watch_;
    const std::function<Timestamp()> ledger_time_;
    JumpGuard guard_;
    ClockJumps jumps_;
    std::optional<Timestamp> agreed_at_boot_;  // the time of most voters, minus the boot clock
    bool is_refused_ = false, is_off_ = false;
    // The wall clock when the boot clock was at zero, as of the last step at which it was good.
    std::atomic<Duration> believed_;
    bool is_confirmed_ = false;  // whether most voters agreed with `believed_`
    TimeFloor floor_;
    // Every check reads it, and most steps write the members above.
    alignas(64) CheckClock check_clock_;
};

}}  // namespace keyledger::replication
