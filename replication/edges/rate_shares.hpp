#pragma once
// A light edge's side of rate limits. In each window it allows its share without asking, and beyond
// that only places that it has drawn from the leader's RatePools. While it can't draw, it allows
// the whole limit: all of a customer's checks may be coming here.

#include "projections/tables/rate_cell.hpp"
#include "replication/edges/allowance_messages.hpp"

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

// A rate limit of a key or account, its count in the tables, and the places that a check takes.
struct RateMeter {
    RateId id;
    RateCell& cell;
    const RateLimit& limit;
    std::uint32_t weight = 1;
};

struct RatePlace {
    // A `late` place is one of the previous window, for which a check was still waiting at its end.
    enum class Kind : std::uint8_t { denied, must_draw, own, drawn, late } kind = Kind::denied;
    std::uint32_t left = 0;   // in the window, as far as this node knows
    std::uint32_t drawn = 0;  // the part of its weight that the share had no room for

    bool is_taken() const { return kind >= Kind::own; }
};

// The cells outlive it. A check takes no lock and leaves no state here, unless the share is running
// out.
class RateShares {
public:
    // --- any thread ---
    RatePlace take(const RateMeter& meter, Timestamp now, bool is_stale = false);
    void give_back(const RateMeter& meter, RatePlace place, Timestamp now);
    std::uint32_t remaining(const RateMeter& meter, Timestamp now);

    // --- the upstream thread ---
    // Call this regularly. An edge that joins others has a small share for one read lease, and at
    // least two seconds. By then, each of them has heard of it with a new lease, or is stale.
    void note_edges(std::uint64_t running, Duration lease_length, Timestamp now);
    // Whether the leader fails to answer draws in time.
    void set_cut_off(bool is_cut_off) { is_cut_off_ = is_cut_off; }
    bool is_cut_off() const { return is_cut_off_; }
    // The weight of checks that got `must_draw` and can be answered now, with places or a denial.
    std::size_t answerable(const RateId& id, Timestamp now);
    // Those whose places are running low, or lie idle.
    std::vector<RateId> due(Timestamp now);
    // `waiting` is what checks need beyond that weight.
    // Nothing if no draw is needed, or enough is under way. Send it at most once, and then `settle`
    // it, without a grant if no answer came. A late grant may still follow that.
    std::optional<RateDraw> draw(const RateId& id, std::uint32_t waiting, Timestamp now);
    void settle(const RateDraw& asked, const std::optional<RateGrant>& grant, Timestamp now);

private:
    // What the edge has drawn for one limit.
    struct Block {
        RateCell* cell = nullptr;
        RateLimit limit{};
        std::uint32_t window = 0;
        std::uint32_t share = 0, held = 0;
        std::uint64_t pool = 0;
        std::optional<std::uint32_t> pool_left{};
        std::uint32_t coming = 0;   // asked for, and not settled
        std::uint32_t waiting = 0;  // places, as far as the limit has room for them
        // Checks that waited into this window, and the places that they got in their own.
        std::uint32_t owed = 0, late = 0;
        bool is_drawing = false;
        bool is_draining = false;  // the pool is empty, but grants are still on their way
        bool is_wanted = false;    // a check has come since the last draw
        Timestamp checked_at{}, settled_at{};
        // Places taken in the second that began at `second`, and in the one before.
        std::uint32_t taken = 0, taken_before = 0;
        Timestamp second{};

        void advance(const RateLimit& current, Timestamp now);
        bool take_late(std::uint32_t weight, bool is_alone);
        std::uint32_t at_hand(Timestamp now) const;
        std::uint32_t expected(Timestamp now) const;
        std::uint32_t remaining(Timestamp now) const;
        bool is_exhausted(Timestamp now) const;
        bool is_idle(Timestamp now) const;
        bool is_due(Timestamp now) const;
    };
    struct IdHash {
        std::size_t operator()(const RateId& id) const { return KeyIdHash{}(id.key) ^ id.counter; }
    };
    struct Shard {
        std::mutex mutex;
        std::unordered_map<RateId, Block, IdHash> blocks;

        Block* find(const RateId& id, Timestamp now);
    };

    Shard& shard_of(const RateId& id) { return shards_[id.key.uuid.back() % shards_.size()]; }
    std::uint32_t share_of(const RateLimit& limit) const;
    std::uint32_t edges_for(const RateLimit& limit) const;
    // The caller holds the shard's lock.
    Block& checked_block(const RateMeter& meter, Timestamp now);
    void look_ahead(const RateMeter& meter, std::uint32_t taken, std::uint32_t left, Timestamp now);

    std::array<Shard, 64> shards_;
    // Element n is the most edges that ran in the last 2^n milliseconds. A share must not grow
    // within a window: an edge that has left may have used its own.
    std::array<std::atomic<std::uint32_t>, 40> peaks_{};
    // Falling numbers of edges, each with the time when it was last seen.
    std::deque<std::pair<std::uint32_t, Timestamp>> edge_counts_;
    Timestamp shares_from_{};
    std::atomic<bool> is_newcomer_ = true, is_cut_off_ = false;
};

}}  // namespace keyledger::replication
