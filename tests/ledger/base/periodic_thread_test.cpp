#include "ledger/base/periodic_thread.hpp"

#include <catch2/catch.hpp>

#include <future>

namespace keyledger::periodic_thread_test {

using namespace std::chrono_literals;

TEST_CASE("a stop interrupts the pause, and skips the first step only during a delay") {
    const auto delay = GENERATE(0h, 24h);
    int steps = 0;
    PeriodicThread thread("test", Pace::usual);
    CHECK_FALSE(thread.stop());
    const auto step = [&] {
        ++steps;
        return 24h;
    };
    thread.start(step, delay);
    CHECK(thread.stop());
    CHECK_FALSE(thread.stop());
    CHECK(steps == (delay == 0h ? 1 : 0));
}

TEST_CASE("a wake-up during a step is not lost, and a step can end the thread") {
    int steps = 0;
    std::promise<void> ended;
    PeriodicThread thread("test", Pace::usual);
    thread.start([&]() -> PeriodicThread::Next {
        thread.wake();
        if (++steps < 3) return 24h;
        ended.set_value();
        return {};
    });
    ended.get_future().wait();
    thread.stop();
    CHECK(steps == 3);
}

TEST_CASE("only a stop interrupts a sleep inside a step") {
    bool has_slept = true;
    PeriodicThread thread("test", Pace::usual);
    thread.wake();
    thread.start([&] {
        has_slept = thread.sleep(24h);
        return 0h;
    });
    thread.stop();
    CHECK_FALSE(has_slept);
    CHECK(thread.is_stopping());
}

}  // namespace keyledger::periodic_thread_test
