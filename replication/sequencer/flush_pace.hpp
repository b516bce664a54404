#pragma once
// Sizes a node's flushes by how long the previous ones took to commit.
//
// No ledger thread sends or answers heartbeats while it works on a flush, and the time that this
// takes depends on the CPU time that checks leave over. A fixed size would either cause elections
// on busy machines, or waste the capacity of idle ones.

#include "ledger/base/time.hpp"

#include <algorithm>
#include <cstddef>

namespace keyledger { inline namespace replication {

class FlushPace {
public:
    static constexpr std::size_t bytes_min = std::size_t{128} * 1024;

    // A flush should take at most `work_max` longer than a small one.
    explicit FlushPace(Duration work_max) : work_max_(work_max) {}

    // The maximum size of the next flush.
    std::size_t bytes() const { return bytes_; }

    void committed(std::size_t bytes, Duration took) {
        // A small flush shows the latency of links and disks, which doesn't occupy the thread.
        latency_ = bytes <= bytes_min ? took : std::min(latency_, took);
        const Duration work = std::max(took - latency_, work_max_ / 2);
        std::size_t next = bytes * static_cast<std::size_t>(work_max_.count()) /
                           static_cast<std::size_t>(work.count());
        // An unused allowance fades, because the machines may be busier when the load returns.
        if (work <= work_max_) next = std::max(next, bytes_ - bytes_ / 4);
        bytes_ = std::max(next, bytes_min);
    }

private:
    Duration work_max_;
    Duration latency_{};
    std::size_t bytes_ = bytes_min;
};

}}  // namespace keyledger::replication
