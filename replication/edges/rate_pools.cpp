#include "replication/edges/rate_pools.hpp"

#include <algorithm>

namespace keyledger { inline namespace replication {
namespace {

// An edge names the window by its own clock, and its request takes time.
constexpr Duration draw_skew_max = std::chrono::seconds(30);
// Very many windows can end at once, and no single request should pay for that.
constexpr int pools_dropped_max = 16;

}  // namespace

RateGrant RatePools::draw(const RateDraw& asked, const RateLimit& limit, const RateCell& recorded,
                          Timestamp now) {
    if (asked.length != limit.window ||
        asked.window < window_index(now - draw_skew_max, limit.window) ||
        asked.window > window_index(now + draw_skew_max, limit.window))
        return {};
    const Timestamp end{limit.window * asked.window + limit.window};

    const std::scoped_lock lock(mutex_);
    for (int i = 0; i < pools_dropped_max && !pools_.empty(); ++i) {
        if (std::get<Timestamp>(pools_.begin()->first) > now - 2 * draw_skew_max) break;
        pools_.erase(pools_.begin());
    }
    Pool& pool = pools_[{end, limit.window, asked.id()}];
    if (asked.pool == id_)
        pool.gone -= std::min(asked.returned, pool.gone);
    else
        pool.edges += 1;
    // The three counts overlap, so a sum would deny checks below the limit.
    pool.gone = std::max({pool.gone, asked.counted, recorded.taken_in(asked.window)});

    const std::uint32_t room = limit.limit - std::min(pool.gone, limit.limit);
    std::uint32_t places = std::min(asked.needed, room);
    // Expected checks may never come, so they leave room for other edges.
    places += std::min(asked.expected, (room - places + pool.edges) / (pool.edges + 1));
    pool.gone += places;
    return {.places = places, .left = room - places, .pool = id_};
}

}}  // namespace keyledger::replication
