#include "replication/cluster/clock_watch.hpp"

#include <catch2/catch.hpp>

#include <map>

namespace keyledger::clock_watch_test {
namespace {

using namespace std::chrono_literals;
using Verdict = ClockVerdict;

constexpr Timestamp noon{1'800'000'000s};
constexpr NodeId one{1}, two{2}, three{3};

std::vector<NodeId> voters_of(std::uint64_t count) {
    std::vector<NodeId> all;
    for (std::uint64_t id = 1; id <= count; ++id) all.push_back(NodeId{id});
    return all;
}

// The first node of so many voters, on machines that were started at different times.
struct Watcher {
    explicit Watcher(std::uint64_t count) : voters(voters_of(count)) {}

    ClockWatch watch{one, 1s};
    std::vector<NodeId> voters;
    // From the right time: of this node, and of those that are heard.
    std::map<NodeId, Duration> off;
    Duration now = 100s;

    BootTime boot() const { return BootTime(now); }
    Timestamp wall(NodeId node) { return noon + now + off[node]; }
    ClockReading reading(NodeId node) {
        return {.wall = wall(node), .boot = now + static_cast<int>(node) * 1h};
    }
    Verdict look() {
        for (const auto& [node, by] : std::map(off))
            if (node != one) watch.heard(node, reading(node), boot());
        watch.look(voters, wall(one), boot());
        return watch.verdict(one);
    }
    Verdict look_after(Duration time) {
        now += time;
        return look();
    }
};

// What the first of so many voters thinks of its clock, with these of others beside it.
Verdict after(std::uint64_t count, std::initializer_list<Duration> ahead) {
    Watcher watcher(count);
    std::uint64_t id = 1;
    for (const Duration one_ahead : ahead) watcher.off[NodeId{++id}] = one_ahead;
    return watcher.look();
}

TEST_CASE("a node that votes alone has the right time, whatever it is set to") {
    Watcher watcher(1);
    CHECK(watcher.look() == Verdict::good);
    watcher.off[one] = 1h;
    CHECK(watcher.look() == Verdict::good);
    CHECK(watcher.watch.off_by() == 0s);
}

TEST_CASE("a clock is judged once a majority is heard") {
    CHECK(after(2, {}) == Verdict::unknown);
    CHECK(after(3, {}) == Verdict::unknown);
    CHECK(after(3, {0s}) == Verdict::good);
    CHECK(after(5, {0s}) == Verdict::unknown);
    CHECK(after(5, {1s, -1s}) == Verdict::good);
}

TEST_CASE("a clock is off if most others are on one side of it") {
    CHECK(after(3, {-1h, -1h}) == Verdict::ahead);
    CHECK(after(3, {2s, 3h}) == Verdict::behind);
    CHECK(after(5, {2s, 2s, 2s}) == Verdict::behind);
    CHECK(after(5, {-2s, -2s, -2s, 0s}) == Verdict::ahead);
    CHECK(after(5, {2s, 2s, 0s, 0s}) == Verdict::good);
}

TEST_CASE("where all clocks differ, the one in the middle is believed") {
    CHECK(after(3, {-1h, 1h}) == Verdict::good);
    CHECK(after(3, {1h, 2h}) == Verdict::behind);
    CHECK(after(3, {-1h, -2h}) == Verdict::ahead);
}

TEST_CASE("of two clocks that differ the one behind is believed, where no third ever decided") {
    for (const std::uint64_t count : {2u, 3u}) {
        CHECK(after(count, {0s}) == Verdict::good);
        CHECK(after(count, {1h}) == Verdict::good);
        CHECK(after(count, {-1h}) == Verdict::ahead);
    }
}

TEST_CASE("what a majority agreed on decides between the two that are left") {
    Watcher watcher(3);
    watcher.off = {{one, 0s}, {two, 0s}, {three, 0s}};
    REQUIRE(watcher.look() == Verdict::good);
    watcher.off.erase(three);
    SECTION("the other one runs behind") {
        watcher.off[two] = -1h;
    }
    SECTION("the other one runs ahead") {
        watcher.off[two] = 1h;
    }
    CHECK(watcher.look_after(10s) == Verdict::good);
    CHECK(watcher.watch.verdict(two) != Verdict::good);
    // Nobody is believed whose clock ran ahead of it, and whoever is behind may lead then.
    watcher.off = {{one, 2h}, {two, 1h}};
    CHECK(watcher.look_after(1s) == Verdict::ahead);
    CHECK(watcher.watch.verdict(two) == Verdict::ahead);
    watcher.off = {{one, 2h}, {two, -1h}};
    CHECK(watcher.look_after(1s) == Verdict::ahead);
    CHECK(watcher.watch.verdict(two) == Verdict::good);
    // Two of three are a majority once more.
    watcher.off = {{one, 2h}, {two, 2h}};
    CHECK(watcher.look_after(1s) == Verdict::good);
}

TEST_CASE("a clock that is set right is good at once") {
    Watcher watcher(3);
    watcher.off = {{one, 1h}, {two, 0s}, {three, 0s}};
    CHECK(watcher.look() == Verdict::ahead);
    CHECK(watcher.watch.off_by() == 1h);
    watcher.off[one] = 0s;
    CHECK(watcher.look() == Verdict::good);
    watcher.off[two] = 1h;
    CHECK(watcher.look() == Verdict::good);
    CHECK(watcher.watch.verdict(two) == Verdict::ahead);
    CHECK(watcher.watch.ahead(two) == 1h);
    watcher.off[two] = 0s;
    CHECK(watcher.look() == Verdict::good);
    CHECK(watcher.watch.verdict(two) == Verdict::good);
}

TEST_CASE("a node that was started anew hears what a majority agreed on before") {
    Watcher old(3);
    old.off = {{one, 0s}, {two, 0s}, {three, 0s}};
    REQUIRE(old.look() == Verdict::good);
    old.now += 1h;
    Watcher fresh(3);
    fresh.now = 5s;
    fresh.off = {{one, 0s}, {two, -1h}};
    CHECK(fresh.look() == Verdict::ahead);
    const Timestamp right = fresh.wall(one);
    ClockReading told = fresh.reading(two);
    told.agreed = old.watch.agreed(old.boot());
    REQUIRE(told.agreed);
    CHECK(told.agreed->age == 1h);
    told.agreed->wall = right;
    fresh.watch.heard(two, told, fresh.boot());
    CHECK(fresh.look() == Verdict::good);
    CHECK(fresh.watch.verdict(two) == Verdict::behind);
}

TEST_CASE("clocks that drift apart while nobody compares them are not off") {
    Watcher watcher(3);
    watcher.off = {{one, 0s}, {two, 0s}, {three, 0s}};
    REQUIRE(watcher.look() == Verdict::good);
    watcher.off = {{one, 10s}};  // in a day, 116 millionths
    CHECK(watcher.look_after(24h) == Verdict::good);
    watcher.off = {{one, 1h}};
    CHECK(watcher.look_after(1s) == Verdict::ahead);
}

TEST_CASE("a message that was long on its way does not make a clock wrong") {
    Watcher watcher(2);
    watcher.off[two] = 0s;
    REQUIRE(watcher.look() == Verdict::good);
    const ClockReading late = watcher.reading(two);
    watcher.now += 3s;
    watcher.watch.heard(two, late, watcher.boot());
    watcher.watch.look(watcher.voters, watcher.wall(one), watcher.boot());
    CHECK(watcher.watch.ahead(two) == 0s);
}

TEST_CASE("a node whose machine was started anew is heard anew") {
    Watcher watcher(2);
    watcher.off[two] = 0s;
    REQUIRE(watcher.look() == Verdict::good);
    watcher.watch.heard(two, {.wall = watcher.wall(one), .boot = 1s}, watcher.boot());
    watcher.watch.look(watcher.voters, watcher.wall(one), watcher.boot());
    CHECK(watcher.watch.ahead(two) == 0s);
}

}  // namespace
}  // namespace keyledger::clock_watch_test
