#include "ledger/base/workers.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <latch>
#include <thread>
#include <vector>

namespace keyledger {

TEST_CASE("ranges cover each item once, with any number of workers and parts") {
    const Workers workers(GENERATE(1U, 2U, 5U));
    for (const std::size_t size : {0U, 1U, 7U, 1000U}) {
        for (const std::size_t parts : {1U, 2U, 3U, 64U}) {
            std::vector<int> visits(size);
            for_each_range(size, parts, [&](std::size_t begin, std::size_t end) {
                for (std::size_t i = begin; i < end; ++i) ++visits[i];
            });
            REQUIRE(visits == std::vector<int>(size, 1));
        }
    }
}

TEST_CASE("work is split only if there are workers, and enough of it") {
    CHECK(parts_for(1'000'000, 10) == 1);
    const Workers workers(2);
    CHECK(parts_for(0, 10) == 1);
    CHECK(parts_for(19, 10) == 1);
    CHECK(parts_for(20, 10) == 2);
    CHECK(parts_for(1'000'000, 10) == 32);
}

TEST_CASE("parts run at the same time") {
    const Workers workers(3);
    std::latch all_begun(3);
    std::vector<std::thread::id> threads(3);
    for_each_part(3, [&](std::size_t part) {
        threads[part] = std::this_thread::get_id();
        all_begun.arrive_and_wait();
    });
    CHECK(std::ranges::count(threads, std::this_thread::get_id()) == 1);
}

TEST_CASE("a caller doesn't wait for workers that are busy with another's parts") {
    const Workers workers(2);
    std::latch busy(2), released(1);
    std::jthread other([&] {
        for_each_part(2, [&](std::size_t) {
            busy.count_down();
            released.wait();
        });
    });
    busy.wait();
    std::size_t sum = 0;
    for_each_part(4, [&](std::size_t part) { sum += part; });
    released.count_down();
    CHECK(sum == 6);
}

}  // namespace keyledger
