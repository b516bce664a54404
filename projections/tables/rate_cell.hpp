#pragma once
// How many checks a key's rate window has taken: one atomic, counted by any thread.

#include "ledger/values/limits.hpp"

#include <atomic>
#include <cstdint>
#include <optional>

namespace keyledger { inline namespace projections {

class RateCell {
public:
    // Takes `weight` places in the window of `now` and returns how many are left; nothing if they
    // don't fit. A window never turns back: a thread whose clock reads a little earlier counts in
    // the newer one.
    std::optional<std::uint32_t> take(const RateLimit& limit, Timestamp now,
                                      std::uint32_t weight = 1);
    bool open(const RateLimit& limit, Timestamp now, std::uint32_t weight = 1) const;
    // Undoes a take at that same `now`, unless its window is over.
    void give_back(const RateLimit& limit, Timestamp now, std::uint32_t weight = 1);
    // Places left at `now`.
    std::uint32_t remaining(const RateLimit& limit, Timestamp now) const;

    // Checks that another boot or node has counted, of which the newest was at `time`.
    void add(std::uint32_t count, const RateLimit& limit, Timestamp time);
    // The same for checks between two times. A light edge's report can span much of two windows,
    // and then only its last check is known to be in the newer one: it has `weight` of the places.
    void add(std::uint32_t count, const RateLimit& limit, Timestamp first, Timestamp last,
             std::uint32_t weight = 1);
    // Counts at least as many places in the window of `now` as another node's bits() do.
    void raise(std::uint64_t other, const RateLimit& limit, Timestamp now);
    // Places taken in the window with that index; 0 unless it is the newest one counted.
    std::uint32_t taken_in(std::uint32_t window) const;

    // (window << 32 | count), to be kept in a snapshot.
    std::uint64_t bits() const { return bits_.load(std::memory_order_relaxed); }
    void restore(std::uint64_t bits) { bits_.store(bits, std::memory_order_relaxed); }

private:
    std::atomic<std::uint64_t> bits_{0};
};

}}  // namespace keyledger::projections
