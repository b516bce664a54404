#include "replication/cluster/jump_guard.hpp"

#include <chrono>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

// Real time soon catches up with a shorter jump.
constexpr Duration harmless_jump_max = std::chrono::minutes(1);
// No machine is expected to be off for longer.
constexpr Duration plausible_jump_max = std::chrono::years(5);
// An earlier time comes from a clock that was never set.
constexpr Timestamp set_clock_min = std::chrono::sys_days(std::chrono::year(2020) / 1 / 1);
constexpr Duration saved_offset_drift_max = std::chrono::seconds(10);
// Machines are paused for days or weeks, and their quotas must refill as soon as they resume.
constexpr Duration plausible_pause_max = std::chrono::days(90);
// NTP corrects a wrong clock well within this time.
constexpr Duration automatic_hold = std::chrono::hours(1);

}  // namespace

JumpGuard::JumpGuard(JumpGuardSettings settings) : settings_(std::move(settings)) {
    if (!settings_.saved) return;
    // By default, only a jump that a running server saw is held.
    const bool resumes = settings_.policy == JumpPolicy::automatic && settings_.saved->held_at;
    if (resumes || settings_.policy == JumpPolicy::hold) trusted_ = settings_.saved->offset;
}

Duration JumpGuard::look(Timestamp wall, BootTime now, bool is_only_voter) {
    // A voter that joins during a hold doesn't confirm the jump.
    const bool is_unconfirmed = is_only_voter || held_ > Duration::zero();
    if (settings_.policy == JumpPolicy::automatic)
        held_ = hold_for_a_while(wall, now);
    else if (settings_.policy == JumpPolicy::hold && is_unconfirmed)
        held_ = hold_until_corrected(wall, now);
    else
        trusted_.reset();
    return held_;
}

Duration JumpGuard::hold_until_corrected(Timestamp wall, BootTime now) {
    const Duration offset = wall.time_since_epoch() - since_boot(now);
    if (trusted_ && offset - *trusted_ > harmless_jump_max) {
        if (!tolerance_)
            tolerance_ = catch_up_with_ledger(now) ? plausible_jump_max : harmless_jump_max;
        const Duration jump = offset - *trusted_;
        if (wall - jump >= set_clock_min && jump > *tolerance_) return jump;
    }
    trusted_ = offset;
    tolerance_.reset();
    const std::optional<SavedClock>& saved = settings_.saved;
    if (!saved || saved->held_at ||
        std::chrono::abs(offset - saved->offset) > saved_offset_drift_max)
        save(SavedClock{.offset = offset});
    return {};
}

Duration JumpGuard::hold_for_a_while(Timestamp wall, BootTime now) {
    const Duration uptime = since_boot(now);
    const Duration offset = wall.time_since_epoch() - uptime;
    // This also ends a follower's hold once its leader has followed the jump.
    if (trusted_ && offset - *trusted_ > plausible_pause_max) catch_up_with_ledger(now);
    const Duration jump = offset - trusted_.value_or(offset);
    if (jump > plausible_pause_max && wall - jump >= set_clock_min) {
        const bool jumped_again = held_ > Duration::zero() && jump - held_ > plausible_pause_max;
        if (!settings_.saved || jumped_again) save(SavedClock{*trusted_, uptime});
        if (uptime - *settings_.saved->held_at < automatic_hold) return jump;
    }
    trusted_ = offset;
    if (settings_.saved) save(std::nullopt);
    return {};
}

// After a reboot, or with a clock that was behind, the ledger gives a lower bound of the time.
// Returns whether the trusted clock was behind it.
bool JumpGuard::catch_up_with_ledger(BootTime now) {
    const Duration by_ledger = settings_.ledger_time().time_since_epoch() - since_boot(now);
    const bool was_behind = by_ledger - *trusted_ > harmless_jump_max;
    if (was_behind) trusted_ = by_ledger;
    return was_behind;
}

void JumpGuard::save(std::optional<SavedClock> clock) {
    settings_.saved = clock;
    settings_.save(clock);
}

}}  // namespace keyledger::replication
