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

}  // namespace

JumpGuard::JumpGuard(JumpGuardSettings settings)
    : settings_(std::move(settings)), trusted_(settings_.saved) {}

Duration JumpGuard::look(Timestamp wall, BootTime now) {
    if (settings_.policy == JumpPolicy::follow) return {};
    const Duration offset = wall.time_since_epoch() - since_boot(now);
    if (trusted_ && offset - *trusted_ > harmless_jump_max) {
        if (!tolerance_) begin_doubt(now);
        const Duration jump = offset - *trusted_;
        if (wall - jump >= set_clock_min && jump > *tolerance_) return jump;
    }
    follow(offset);
    return {};
}

void JumpGuard::forget() {
    trusted_.reset();
    tolerance_.reset();
}

// After a reboot, or with a clock that was behind, the ledger gives only a lower bound of the time.
void JumpGuard::begin_doubt(BootTime now) {
    const Duration by_ledger = settings_.ledger_time().time_since_epoch() - since_boot(now);
    const bool was_behind = by_ledger - *trusted_ > harmless_jump_max;
    if (was_behind) trusted_ = by_ledger;
    tolerance_ = was_behind ? plausible_jump_max : harmless_jump_max;
}

void JumpGuard::follow(Duration offset) {
    trusted_ = offset;
    tolerance_.reset();
    std::optional<Duration>& saved = settings_.saved;
    if (saved && std::chrono::abs(offset - *saved) <= saved_offset_drift_max) return;
    saved = offset;
    settings_.save(offset);
}

}}  // namespace keyledger::replication
