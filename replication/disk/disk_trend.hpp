#pragma once
// How fast a disk fills up. Pure.

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>

namespace keyledger { inline namespace replication {

class DiskTrend {
public:
    using Clock = std::chrono::steady_clock;

    // As often as you like: one look an hour is kept, for a day.
    void note(Clock::time_point now, std::uint64_t free_bytes);
    // How long the free space lasts at the rate since the oldest look. Nothing if it doesn't
    // shrink, or was not watched for an hour yet.
    std::optional<std::chrono::seconds> full_in() const;

private:
    struct Look {
        Clock::time_point at;
        std::uint64_t free_bytes = 0;
    };
    std::deque<Look> hourly_;
    Look newest_{};
};

}}  // namespace keyledger::replication
