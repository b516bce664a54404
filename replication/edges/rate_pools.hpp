#pragma once
// The leader's side of rate limits at light edges: it hands out at most the limit in each window.

#include "projections/tables/rate_cell.hpp"
#include "replication/edges/allowance_messages.hpp"

#include <cstdint>
#include <map>
#include <mutex>
#include <tuple>

namespace keyledger { inline namespace replication {

// Any thread may call it. Pools are in memory only, so a new leader starts from the checks that
// the ledger has recorded, and from what the edges tell it.
class RatePools {
public:
    // `id` is not 0, and differs between processes: places return only to the pool they came from.
    explicit RatePools(std::uint64_t id) : id_(id) {}

    // `recorded` is this node's own count.
    RateGrant draw(const RateDraw& asked, const RateLimit& limit, const RateCell& recorded,
                   Timestamp now);

private:
    struct Pool {
        std::uint32_t gone = 0;  // places that were used anywhere, or that edges hold
        std::uint32_t edges = 0;
    };

    const std::uint64_t id_;
    std::mutex mutex_;
    std::map<std::tuple<Timestamp, Duration, RateId>, Pool> pools_;  // by the window's end
};

}}  // namespace keyledger::replication
