#include "replication/cluster/clock_keeper.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

// A node must be heard of within so many election timeouts.
constexpr int timeouts_heard = 2;

}  // namespace

ClockKeeper::ClockKeeper(Replica& replica, NodeId self, const Clock& wall, const BootClock& boot,
                         Duration election_timeout, JumpGuardSettings guard)
    : replica_(replica),
      self_(self),
      wall_(wall),
      boot_(boot),
      election_timeout_(election_timeout),
      watch_(self, timeouts_heard * election_timeout),
      ledger_time_(guard.ledger_time),
      guard_(std::move(guard)) {
    believe(wall.now(), boot.now());
    raise_floor(boot.now());
    set_check_clock();
}

ClockReading ClockKeeper::reading() const {
    const BootTime boot = boot_.now();
    return {.wall = wall_.now(), .boot = since_boot(boot), .agreed = watch_.agreed(boot)};
}

Timestamp ClockKeeper::now() const {
    const Timestamp floor = floor_.at(boot_.now());
    return std::max(believed_wall(), floor);
}

Timestamp ClockKeeper::believed_at(BootTime boot) const {
    return Timestamp(believed_.load() + since_boot(boot));
}

Timestamp ClockKeeper::believed_wall() const {
    const Timestamp wall = wall_.now();
    const Timestamp expected = believed_at(boot_.now());
    return std::chrono::abs(wall - expected) <= clocks_apart_max ? wall : expected;
}

// A node that started with a wrong clock has decided nothing by it, so it may forget that time.
void ClockKeeper::raise_floor(BootTime boot) {
    constexpr Duration rounding{2};  // must not put the floor ahead of a wall clock that runs on
    if (is_confirmed_) floor_.raise(believed_at(boot) - rounding, boot);
    // A change of payer is a millisecond ahead, and the next one waits for this clock to get there.
    floor_.raise(ledger_time_() - rounding, boot);
}

// While the floor is ahead, the time of checks advances with each step, which spares them its sum.
void ClockKeeper::set_check_clock() {
    const Timestamp floor = floor_.at(boot_.now());
    const CheckClock::Steady::time_point before = CheckClock::Steady::now();
    const Timestamp wall = believed_wall();
    if (floor > wall) check_clock_.stay_after(floor);
    check_clock_.follow(before, wall, CheckClock::Steady::now());
}

bool ClockKeeper::stepped() {
    const RaftStatus status = replica_.engine().status();
    const std::vector<NodeId>& voters = replica_.members().voters;
    const Timestamp wall = wall_.now();
    const BootTime boot = boot_.now();
    watch_.look(voters, wall, boot);
    const ClockVerdict own = watch_.verdict(self_);
    const bool leads = status.role == RaftRole::leader;
    const bool is_good = own == ClockVerdict::good;
    // With too few readings of its own, a node uses what the last leader reported.
    const bool is_off = !is_good && (own != ClockVerdict::unknown || (is_refused_ && !leads));
    if (std::exchange(is_off_, is_off) != is_off) replica_.stand_back(is_off);
    raise_floor(boot);
    if (!is_off) {
        believe(wall, boot);
        is_confirmed_ = is_good;
    }
    note_majority_jump(boot);
    set_check_clock();
    if (leads) hand_over(voters);
    return leads && is_good;
}

void ClockKeeper::believe(Timestamp wall, BootTime boot) {
    const std::vector<NodeId>& voters = replica_.members().voters;
    const bool was_held = jumps_.held.load() > Duration::zero();
    const Duration held = guard_.look(wall, boot, voters.size() == 1 && voters.front() == self_);
    if (!was_held && held > Duration::zero()) jumps_.held_since = wall - held;
    // Every check reads this value, so a needless store would cost each thread a cache miss.
    if (jumps_.held.load() != held) jumps_.held = held;
    believed_ = (wall - held).time_since_epoch() - since_boot(boot);
}

void ClockKeeper::note_majority_jump(BootTime boot) {
    const auto agreed = watch_.agreed(boot);
    if (!agreed) return;
    const Timestamp at_boot = agreed->wall - since_boot(boot);
    const Duration jump = at_boot - std::exchange(agreed_at_boot_, at_boot).value_or(at_boot);
    if (std::chrono::abs(jump) > clocks_apart_max)
        jumps_.of_majority = jumps_.of_majority.load() + jump;
}

// Also what the replica does by itself goes to a node whose clock is right.
void ClockKeeper::hand_over(const std::vector<NodeId>& voters) {
    std::vector<NodeId> off;
    for (const NodeId voter : voters) {
        const ClockVerdict verdict = watch_.verdict(voter);
        if (verdict == ClockVerdict::ahead || verdict == ClockVerdict::behind) off.push_back(voter);
    }
    replica_.pass_over(std::move(off));
    if (!is_off_ || replica_.engine().status().transferring_to != no_node) return;
    if (const NodeId heir = replica_.heir(); heir != no_node)
        (void)replica_.engine().transfer(heir);
}

}}  // namespace keyledger::replication
