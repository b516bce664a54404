#include "replication/disk/disk_trend.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

using std::chrono::hours;
using std::chrono::minutes;

constexpr std::uint64_t gigabyte = 1'000'000'000;
const DiskTrend::Clock::time_point watched_from{hours(5)};

TEST_CASE("a disk that loses a gigabyte an hour is full when its free space has gone") {
    DiskTrend trend;
    for (int minute = 0; minute <= 120; ++minute)
        trend.note(watched_from + minutes(minute),
                   100 * gigabyte - static_cast<std::uint64_t>(minute) * gigabyte / 60);
    REQUIRE(trend.full_in());
    CHECK(*trend.full_in() >= hours(97));
    CHECK(*trend.full_in() <= hours(99));
}

TEST_CASE("nothing is known of a disk in the first hour, or while it doesn't fill up") {
    DiskTrend trend;
    CHECK_FALSE(trend.full_in());
    trend.note(watched_from, 100 * gigabyte);
    trend.note(watched_from + minutes(59), 50 * gigabyte);
    CHECK_FALSE(trend.full_in());
    trend.note(watched_from + minutes(61), 100 * gigabyte);
    CHECK_FALSE(trend.full_in());
}

TEST_CASE("the rate of a disk is that of the last day") {
    DiskTrend trend;
    // A day of much, then a day of little.
    for (int hour = 0; hour <= 50; ++hour) {
        const int lost = hour <= 24 ? hour * 10 : 240 + (hour - 24);
        trend.note(watched_from + hours(hour),
                   (1000 - static_cast<std::uint64_t>(lost)) * gigabyte);
    }
    REQUIRE(trend.full_in());
    CHECK(*trend.full_in() > hours(700));
}

}}  // namespace keyledger
