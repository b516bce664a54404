#include "replication/cluster/check_clock.hpp"

#include "replication/cluster/time_floor.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <cstdint>
#include <random>

namespace keyledger { namespace {

using namespace std::chrono_literals;

// A machine whose wall clock and monotonic clock tick at different points of a millisecond.
class TwoClocks {
public:
    explicit TwoClocks(std::uint64_t seed) : engine_(seed), offset_(1'800'000'000s + up_to(1ms)) {}

    Timestamp wall() const {
        return Timestamp(std::chrono::floor<Duration>(steady_.time_since_epoch() + offset_));
    }
    Timestamp copy() const { return clock_.at(steady_); }

    void pass(std::chrono::nanoseconds most) { steady_ += up_to(most); }
    void set_wall(std::chrono::nanoseconds change) { offset_ += change; }

    // The thread may be held up for `pause` on either side of its reading.
    void follow(std::chrono::nanoseconds pause) {
        const auto before = steady_;
        pass(pause);
        const Timestamp reading = wall();
        pass(pause);
        clock_.follow(before, reading, steady_);
    }

private:
    std::chrono::nanoseconds up_to(std::chrono::nanoseconds most) {
        return std::chrono::nanoseconds(
            std::uniform_int_distribution<std::int64_t>(0, most.count())(engine_));
    }

    std::mt19937_64 engine_;
    std::chrono::nanoseconds offset_;
    CheckClock::Steady::time_point steady_{100s};
    CheckClock clock_;
};

TEST_CASE("the floor of time goes on at half speed from the latest time that it was shown") {
    const Timestamp start(1'800'000'000s);
    const BootTime boot(100s);
    TimeFloor floor;
    floor.raise(start, boot);
    floor.raise(start - 1h, boot + 2s);
    CHECK(floor.at(boot + 10s) == start + 5s);
    // A wall clock that was set back by an hour has caught up after two.
    CHECK(floor.at(boot + 2h) == start - 1h + 2h);
    floor.raise(start + 1min, boot + 10s);
    CHECK(floor.at(boot + 12s) == start + 1min + 1s);
}

TEST_CASE("the clock of checks doesn't follow its source back beyond the floor") {
    const Timestamp start(1'800'000'000s);
    const CheckClock::Steady::time_point moment(100s);
    CheckClock clock;
    clock.stay_after(start);
    clock.follow(moment, start - 1h, moment);
    CHECK(clock.at(moment) == start);
    CHECK(clock.at(moment + 2h) == start + 1h);
}

TEST_CASE("the check clock is never ahead of its source and never goes back") {
    TwoClocks clocks(GENERATE(range<std::uint64_t>(0, 20)));
    clocks.follow(50ns);
    for (int step = 0; step < 500; ++step) {
        const Timestamp earlier = clocks.copy();
        clocks.follow(step % 10 == 0 ? 30ms : 50ns);
        REQUIRE(clocks.copy() >= earlier);
        clocks.pass(3ms);
        REQUIRE(clocks.copy() <= clocks.wall());
        REQUIRE(clocks.wall() - clocks.copy() <= 2ms);
    }
}

TEST_CASE("the check clock converges on its source") {
    TwoClocks clocks(1);
    int behind = 0;
    for (int step = 0; step < 2000; ++step) {
        clocks.follow(50ns);
        clocks.pass(3ms);
        if (clocks.copy() != clocks.wall()) ++behind;
    }
    REQUIRE(behind < 40);
}

TEST_CASE("the check clock follows a source that was set, but only at the next reading") {
    const Duration change = GENERATE(as<Duration>(), -1h, -5ms, 5ms, 1h);
    TwoClocks clocks(2);
    clocks.follow(0ns);
    const Timestamp earlier = clocks.copy();
    clocks.set_wall(change);
    REQUIRE(clocks.copy() == earlier);
    clocks.follow(0ns);
    REQUIRE(clocks.copy() == earlier + change);
}

}}  // namespace keyledger
