#pragma once
// Counts durations in buckets, for a metric.

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace keyledger { inline namespace replication {

// The arguments are the buckets' upper bounds. One more bucket counts all longer times. Any thread
// may call it.
template <std::int64_t... microseconds>
class TimeHistogram {
public:
    static constexpr std::array bounds{std::chrono::microseconds(microseconds)...};

    void add(std::chrono::microseconds time) {
        const auto* const bound = std::ranges::lower_bound(bounds, time);
        counts_[static_cast<std::size_t>(bound - bounds.begin())].fetch_add(
            1, std::memory_order_relaxed);
        sum_.fetch_add(time.count(), std::memory_order_relaxed);
    }

    std::uint64_t count(std::size_t bucket) const {
        return counts_[bucket].load(std::memory_order_relaxed);
    }
    std::chrono::microseconds sum() const {
        return std::chrono::microseconds(sum_.load(std::memory_order_relaxed));
    }

private:
    std::array<std::atomic<std::uint64_t>, bounds.size() + 1> counts_{};
    std::atomic<std::int64_t> sum_{0};
};

}}  // namespace keyledger::replication
