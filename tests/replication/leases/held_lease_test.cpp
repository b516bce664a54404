#include "replication/leases/held_lease.hpp"

#include "tests/support/poll.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/test_boot_clock.hpp"

#include <catch2/catch.hpp>

#include <atomic>
#include <chrono>
#include <thread>

namespace keyledger::held_lease_test {

namespace {

using namespace std::chrono_literals;

constexpr auto lease = 2'000ms;

struct Node {
    TestBootClock clock;
    SeededRandom random{1};
    HeldLease held{clock, random, {}};
};

}  // namespace

TEST_CASE("a lease lasts from before it was asked for, for as long as all are") {
    Node node;
    node.held.applied(10);
    CHECK_FALSE(node.held.is_current());
    const std::uint64_t nonce = node.held.ask();
    node.clock.advance(300ms);
    CHECK_FALSE(node.held.is_current());
    node.held.granted(nonce, 10);
    CHECK(node.held.is_current());
    node.clock.advance(lease - 300ms - 1ns);
    CHECK(node.held.is_current());
    node.clock.advance(1ns);
    CHECK_FALSE(node.held.is_current());
}

TEST_CASE("a lease is good once the node shows what was committed") {
    Node node;
    node.held.applied(10);
    node.held.granted(node.held.ask(), 12);
    CHECK_FALSE(node.held.is_current());
    node.held.applied(11);
    CHECK_FALSE(node.held.is_current());
    node.held.applied(12);
    CHECK(node.held.is_current());
}

TEST_CASE("a second grant of the same ask takes nothing back") {
    Node node;
    const std::uint64_t nonce = node.held.ask();
    node.held.granted(nonce, 12);
    node.held.granted(nonce, 99);
    node.held.applied(12);
    CHECK(node.held.is_current());
}

TEST_CASE("a lease is good until its end while the next one is not reached") {
    Node node;
    node.held.applied(10);
    node.held.granted(node.held.ask(), 10);
    node.clock.advance(500ms);
    node.held.granted(node.held.ask(), 11);
    CHECK(node.held.is_current());
    node.clock.advance(lease - 500ms);
    CHECK_FALSE(node.held.is_current());
    node.held.applied(11);
    CHECK(node.held.is_current());
}

TEST_CASE("a node that was stopped between look-up and clock refuses") {
    Node node;
    node.held.granted(node.held.ask(), 0);
    const ReadLease before = node.held.read_lease();
    node.clock.advance(lease);
    CHECK_FALSE(node.held.is_current(before));
    // It is given a new lease before the check goes on: what it has seen is as old as before.
    node.held.granted(node.held.ask(), 0);
    CHECK(node.held.is_current());
    CHECK_FALSE(node.held.is_current(before));
}

TEST_CASE("a node asks again after a quarter of a lease, whether it was granted or not") {
    Node node;
    CHECK(node.held.next_ask() <= node.clock.now());
    const BootTime asked_at = node.clock.now();
    const std::uint64_t nonce = node.held.ask();
    CHECK(node.held.next_ask() == asked_at + lease / 4);
    node.clock.advance(20ms);
    node.held.granted(nonce, 0);
    CHECK(node.held.next_ask() == asked_at + lease / 4);
}

TEST_CASE("a node that is far behind does not ask, so that no change waits for it") {
    Node node;
    node.held.granted(node.held.ask(), 1'000);
    node.held.applied(999);
    CHECK(node.held.next_ask() == BootTime::max());
    node.clock.advance(1h);
    node.held.applied(1'000);
    CHECK(node.held.next_ask() <= node.clock.now());
    CHECK_FALSE(node.held.is_current());
}

TEST_CASE("a grant that was not asked for, or in another run of the program, changes nothing") {
    Node node;
    SeededRandom other_start(2);
    HeldLease before(node.clock, other_start, {});
    const std::uint64_t old_nonce = before.ask();
    const std::uint64_t nonce = node.held.ask();
    CHECK(old_nonce != nonce);
    node.held.granted(old_nonce, 0);
    node.held.granted(nonce + 1, 0);
    CHECK_FALSE(node.held.is_current());
}

TEST_CASE("grants that come late, twice or in another order neither shorten nor lengthen a lease") {
    Node node;
    const BootTime start = node.clock.now();
    const std::uint64_t first = node.held.ask();
    node.clock.advance(500ms);
    const std::uint64_t second = node.held.ask();
    node.clock.advance(500ms);
    node.held.granted(second, 0);
    node.held.granted(first, 0);
    node.held.granted(second, 0);
    node.held.granted(second, 99);
    CHECK(node.held.next_ask() == start + 1'000ms);
    node.clock.advance(start + 500ms + lease - 1ns - node.clock.now());
    CHECK(node.held.is_current());
    node.clock.advance(1ns);
    node.held.granted(first, 0);
    CHECK_FALSE(node.held.is_current());
}

TEST_CASE("asks without an answer are remembered within bounds") {
    Node node;
    const std::uint64_t first = node.held.ask();
    std::uint64_t last = 0;
    for (std::size_t i = 0; i < HeldLease::asks_max; ++i) last = node.held.ask();
    node.held.granted(first, 0);
    CHECK_FALSE(node.held.is_current());
    node.held.granted(last, 0);
    CHECK(node.held.is_current());
}

TEST_CASE("the only voter always has the lease, and keeps it for a while when others come") {
    Node node;
    node.held.hold_alone();
    node.clock.advance(24h);
    const ReadLease before = node.held.read_lease();
    CHECK(node.held.is_current(before));
    CHECK(node.held.age(before) == Duration(0));
    CHECK(node.held.next_ask() == BootTime::max());
    node.held.granted(node.held.ask(), 0);
    node.clock.advance(lease);
    CHECK(node.held.is_current(before));

    node.held.hold_no_longer_alone();
    CHECK(node.held.next_ask() <= node.clock.now());
    node.clock.advance(lease - 1ns);
    CHECK(node.held.is_current());
    node.clock.advance(1ns);
    CHECK_FALSE(node.held.is_current());
}

TEST_CASE("a check that began while a node was alone is no good in a later time alone") {
    Node node;
    node.held.hold_alone();
    const ReadLease before = node.held.read_lease();
    node.held.hold_alone();
    CHECK(node.held.is_current(before));
    node.held.hold_no_longer_alone();
    CHECK_FALSE(node.held.is_current(before));
    node.held.hold_alone();
    CHECK_FALSE(node.held.is_current(before));
    CHECK(node.held.is_current());
}

TEST_CASE("an answer without a lease can say how old it may be") {
    Node node;
    CHECK(node.held.age(node.held.read_lease()) == std::nullopt);
    const std::uint64_t nonce = node.held.ask();
    node.clock.advance(100ms);
    node.held.granted(nonce, 0);
    node.clock.advance(10s);
    CHECK(node.held.age(node.held.read_lease()) == Duration(10'100));
    node.clock.advance(1ns);
    CHECK(node.held.age(node.held.read_lease()) == Duration(10'101));
}

TEST_CASE("whoever finds a lease good sees at least what it was granted for") {
    Node node;
    std::atomic<std::uint64_t> shown = 0, granted = 0, good = 0, wrong = 0;
    std::atomic<bool> over = false;
    std::thread checks([&] {
        while (!over) {
            const std::uint64_t at_least = granted;
            const ReadLease before = node.held.read_lease();
            const std::uint64_t seen = shown.load(std::memory_order_relaxed);
            if (!node.held.is_current(before)) continue;
            ++good;
            if (seen < at_least) ++wrong;
        }
    });
    for (std::uint64_t index = 1; index <= 20'000 || good < 1'000; ++index) {
        node.clock.advance(lease);  // the one before is over
        granted = index;
        const std::uint64_t nonce = node.held.ask();
        node.held.granted(nonce, index);
        shown.store(index, std::memory_order_relaxed);
        node.held.applied(index);
    }
    over = true;
    checks.join();
    CHECK(wrong == 0);
}

TEST_CASE("the clock of leases counts on") {
    const BootClock& clock = system_boot_clock();
    const BootTime before = clock.now();
    const auto end = std::chrono::steady_clock::now() + 20ms;
    REQUIRE(becomes_true([&] { return std::chrono::steady_clock::now() > end; }));
    // The other one may be corrected meanwhile.
    CHECK(clock.now() - before > 17ms);
    CHECK(clock.now() - before < test_patience);
}

}  // namespace keyledger::held_lease_test
