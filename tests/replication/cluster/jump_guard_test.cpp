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
    bool is_only_voter = true;
    std::optional<SavedClock> file{};
    std::optional<JumpGuard> guard{};

    Duration start() {
        guard.emplace(JumpGuardSettings{.policy = policy,
                                        .saved = file,
                                        .save = [this](auto saved) { file = saved; },
                                        .ledger_time = [this] { return ledger_time; }});
        return pass(0s);
    }
    Duration pass(Duration time) {
        uptime += time;
        const Timestamp wall = booted_at + uptime;
        const Duration held = guard->look(wall, BootTime(uptime), is_only_voter);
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
        if (file) file = SavedClock{};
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
        machine.is_only_voter = false;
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

TEST_CASE("by default, a jump of over 90 days is held for an hour") {
    Machine machine{.policy = JumpPolicy::automatic, .is_only_voter = GENERATE(true, false)};
    machine.start();
    const Timestamp before = machine.ledger_time;
    const Duration jump = days(90) + 1s;
    CHECK(machine.set_clock(jump) == jump);
    CHECK(machine.pass(59min) == jump);
    SECTION("a correction leaves no trace, and the next jump has its own hour") {
        CHECK(machine.set_clock(-jump) == 0s);
        CHECK(machine.ledger_time == before + 59min);
        machine.set_clock(jump);
        CHECK(machine.pass(59min) == jump);
    }
    SECTION("a restart neither ends nor extends the hour") {
        CHECK(machine.start() == jump);
    }
    SECTION("a further jump has its own hour") {
        machine.set_clock(jump);
        CHECK(machine.pass(59min) == 2 * jump);
    }
    SECTION("a leader that follows the jump ends the hold") {
        machine.ledger_time += jump;
        CHECK(machine.pass(0s) == 0s);
    }
    CHECK(machine.pass(1min) == 0s);
    CHECK(!machine.file);
}

TEST_CASE("by default, other jumps are followed at once") {
    Machine machine;
    machine.start();  // leaves the file of the policy hold
    machine.policy = JumpPolicy::automatic;
    machine.booted_at += days(400);
    CHECK(machine.start() == 0s);
    CHECK(machine.set_clock(days(90)) == 0s);
    CHECK(machine.pass(days(400)) == 0s);
    CHECK(machine.reboot_after(days(4000)) == 0s);
    CHECK(machine.set_clock(-days(400)) == 0s);
    CHECK(machine.set_clock(days(400)) == 0s);
}

}}  // namespace keyledger::jump_guard_test
