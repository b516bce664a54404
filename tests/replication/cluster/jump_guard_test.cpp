#include "replication/cluster/jump_guard.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <chrono>
#include <optional>

namespace keyledger::jump_guard_test { namespace {

using namespace std::chrono_literals;
using std::chrono::days;

// A machine with a server that writes an event whenever it looks at the clock.
struct Machine {
    JumpPolicy policy = JumpPolicy::hold;
    Timestamp booted_at = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1);
    Duration uptime = 1h;
    Timestamp ledger_time{};
    std::optional<Duration> file{};
    std::optional<JumpGuard> guard{};

    Duration start() {
        guard.emplace(JumpGuardSettings{.policy = policy,
                                        .saved = file,
                                        .save = [this](Duration saved) { file = saved; },
                                        .ledger_time = [this] { return ledger_time; }});
        return pass(0s);
    }
    Duration pass(Duration time) {
        uptime += time;
        const Timestamp wall = booted_at + uptime;
        const Duration held = guard->look(wall, BootTime(uptime));
        ledger_time = std::max(ledger_time, wall - held);
        return held;
    }
    Duration set_clock(Duration by) {
        booted_at += by;
        return pass(0s);
    }
    Duration reboot_after(Duration off) {
        booted_at += uptime + off;
        uptime = 0s;
        file = Duration{};
        return start();
    }
};

TEST_CASE("a jump that is corrected never reaches the ledger, even across a restart") {
    Machine machine;
    machine.start();
    const Timestamp before = machine.ledger_time;
    CHECK(machine.set_clock(days(365)) == days(365));
    CHECK(machine.pass(3h) == days(365));
    CHECK(machine.start() == days(365));
    CHECK(machine.set_clock(-days(365)) == 0s);
    CHECK(machine.ledger_time == before + 3h);
}

TEST_CASE("time that has an explanation passes at once") {
    Machine machine;
    machine.start();
    SECTION("a small step") {
        CHECK(machine.set_clock(1min) == 0s);
    }
    SECTION("a suspend") {
        CHECK(machine.pass(days(400)) == 0s);
    }
    SECTION("a machine that was off") {
        CHECK(machine.reboot_after(days(400)) == 0s);
    }
    SECTION("the correction of a clock that was behind the ledger") {
        CHECK(machine.set_clock(-days(9000)) == 0s);
        machine.pass(2h);
        CHECK(machine.set_clock(days(9000)) == 0s);
    }
    SECTION("a jump that other voters have confirmed") {
        machine.guard->forget();
        CHECK(machine.set_clock(days(1)) == 0s);
    }
}

TEST_CASE("a clock that was never set may jump to the present") {
    Machine machine{.booted_at = Timestamp()};
    machine.start();
    CHECK(machine.set_clock(days(20'000)) == 0s);
}

TEST_CASE("a jump of many years is held until it is corrected, even after a reboot") {
    Machine machine;
    machine.start();
    CHECK(machine.reboot_after(days(4000)) == days(4000));
    CHECK(machine.pass(days(30)) == days(4000));
    CHECK(machine.set_clock(-days(3998)) == 0s);
}

TEST_CASE("the policy hold keeps a jump back until the policy is follow") {
    Machine machine;
    machine.start();
    CHECK(machine.set_clock(1h) == 1h);
    CHECK(machine.pass(days(30)) == 1h);
    machine.policy = JumpPolicy::follow;
    CHECK(machine.start() == 0s);
}

}}  // namespace keyledger::jump_guard_test
