#pragma once
// How long the disk takes until what was written to it is durable: what each change waits for.

#include "ledger/base/time.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace keyledger { inline namespace replication {

// Any thread.
class SyncTimes {
public:
    // Each bucket counts what took no longer than this, and longer than the one before; a last one
    // counts what took longer than all.
    static constexpr std::array<std::chrono::microseconds, 10> bounds = {
        std::chrono::microseconds(500), std::chrono::milliseconds(1),
        std::chrono::milliseconds(2),   std::chrono::milliseconds(5),
        std::chrono::milliseconds(10),  std::chrono::milliseconds(25),
        std::chrono::milliseconds(50),  std::chrono::milliseconds(100),
        std::chrono::milliseconds(500), std::chrono::seconds(2),
    };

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
