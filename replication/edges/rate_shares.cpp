#include "replication/edges/rate_shares.hpp"

#include <algorithm>
#include <bit>

namespace keyledger { inline namespace replication {
namespace {

// A block is sized to last this long, and is returned if no check comes for this long.
constexpr Duration block_time = std::chrono::seconds(1);
// Other edges may return places, so an empty pool is believed only for a while.
constexpr Duration empty_pool_time = 3 * block_time;
// Other edges learn of a new one with their next lease. Until then, it lives on a reserve.
constexpr Duration newcomer_time_min = std::chrono::seconds(2);
// Places that are drawn ahead for a slower key would mostly lie idle, and be missing elsewhere.
constexpr std::uint32_t block_checks_min = 4;
// Such a key gets this many spare places, but at most one in so many of its share.
constexpr std::uint32_t spare_places = 8;
constexpr Duration spare_time_max = std::chrono::seconds(10);

// The k-th edge starts with 1 / (k (k + 1)) of the limit, and at most 1 / 30. So however many join
// n others, together they take at most 1 / (n + 1), and at most a third.
std::uint64_t newcomer_parts(std::uint64_t edges) {
    return std::max<std::uint64_t>(edges * (edges + 1), 30);
}

// Leaves that reserve, unless newcomers get nothing anyway.
std::uint32_t settled_share(std::uint32_t limit, std::uint32_t edges) {
    if (limit < newcomer_parts(edges + 1)) return limit / edges;
    return edges == 1 ? limit - limit / 3 : limit / (edges + 1);
}

}  // namespace

void RateShares::Block::advance(const RateLimit& current, Timestamp now) {
    const auto index = static_cast<std::uint32_t>(window_index(now, current.window));
    // As in RateCell, a thread whose clock reads a little earlier counts in the newer window.
    if (current.window != limit.window || (window != index && window != index + 1)) {
        owed = current == limit && index == window + 1 ? waiting : 0;
        waiting = late = 0;
        window = index;
        held = 0;
        pool = 0;
        pool_left.reset();
        is_wanted = false;
    }
    if (current.limit != limit.limit) pool_left.reset();
    if (current.limit < limit.limit) held = 0;
    limit = current;
    if (now - second < block_time) return;
    taken_before = now - second < 2 * block_time ? taken : 0;
    taken = 0;
    second = now;
}

// Otherwise those checks would crowd out this window's, although the customer kept to the limit.
bool RateShares::Block::take_late(std::uint32_t weight, bool is_alone) {
    if (owed < weight || (late < weight && !is_alone)) {
        late = 0;  // or answerable() would wake this check again and again
        return false;
    }
    owed -= weight;
    late -= std::min(late, weight);
    return true;
}

std::uint32_t RateShares::Block::at_hand(Timestamp now) const {
    return held + cell->remaining({.limit = share, .window = limit.window}, now);
}

std::uint32_t RateShares::Block::expected(Timestamp now) const {
    const std::uint32_t spare = std::min(spare_places, share / spare_places);
    const std::uint32_t rate = std::min(std::max(taken, taken_before), rate_limit_max / 2);
    if (rate < block_checks_min) return spare;
    const Duration ahead = std::min(2 * block_time, window_end(now, limit.window) - now);
    return std::max(spare, static_cast<std::uint32_t>(ahead * rate / block_time));
}

std::uint32_t RateShares::Block::remaining(Timestamp now) const {
    return std::min(cell->remaining(limit, now), at_hand(now) + pool_left.value_or(limit.limit));
}

bool RateShares::Block::is_exhausted(Timestamp now) const {
    return pool_left == 0U && !is_draining && now - settled_at < empty_pool_time;
}

bool RateShares::Block::is_idle(Timestamp now) const {
    // A slow key keeps its spare places, or each of its checks would wait.
    const bool keeps = held <= std::min(spare_places, share / spare_places) && pool_left != 0U;
    const Duration time =
        keeps ? std::clamp(limit.window / 6, block_time, spare_time_max) : block_time;
    return now - std::max(checked_at, settled_at) >= time;
}

bool RateShares::Block::is_due(Timestamp now) const {
    if (is_drawing) return false;
    if (is_idle(now)) return held > 0;
    if (!is_wanted || (pool_left == 0U && now - settled_at < block_time)) return false;
    return expected(now) > 0 && at_hand(now) <= expected(now) / 2;
}

RateShares::Block* RateShares::Shard::find(const RateId& id, Timestamp now) {
    const auto found = blocks.find(id);
    if (found == blocks.end()) return nullptr;
    found->second.advance(found->second.limit, now);
    return &found->second;
}

std::uint32_t RateShares::edges_for(const RateLimit& limit) const {
    const auto span = std::bit_width(static_cast<std::uint64_t>(limit.window.count()));
    return peaks_.at(static_cast<std::size_t>(span)).load(std::memory_order_relaxed);
}

std::uint32_t RateShares::share_of(const RateLimit& limit) const {
    const std::uint32_t edges = edges_for(limit);
    if (edges == 0) return 0;
    return is_newcomer_ ? static_cast<std::uint32_t>(limit.limit / newcomer_parts(edges))
                        : settled_share(limit.limit, edges);
}

RateShares::Block& RateShares::checked_block(const RateMeter& meter, Timestamp now) {
    Block& block = shard_of(meter.id).blocks[meter.id];
    block.cell = &meter.cell;
    block.advance(meter.limit, now);
    block.share = share_of(meter.limit);
    block.checked_at = now;
    block.is_wanted = true;
    return block;
}

// Prepares a draw if the share will soon be gone at the pace of this window.
void RateShares::look_ahead(const RateMeter& meter, std::uint32_t taken, std::uint32_t left,
                            Timestamp now) {
    const Duration rest = window_end(now, meter.limit.window) - now;
    // A burst at the start of a window says little about its pace.
    const Duration passed = std::max(meter.limit.window - rest, block_time / 2);
    if (left > taken * std::min(rest, block_time) / passed) return;
    const std::scoped_lock lock(shard_of(meter.id).mutex);
    Block& block = checked_block(meter, now);
    block.taken += meter.weight;
    block.taken_before =
        std::max(block.taken_before, static_cast<std::uint32_t>(taken * block_time / passed));
}

// The cell starts at the count in the edge's snapshot, so a restart brings no new share.
RatePlace RateShares::take(const RateMeter& meter, Timestamp now, bool is_stale) {
    using Kind = RatePlace::Kind;
    const std::uint32_t limit = meter.limit.limit, weight = meter.weight;
    if (weight == 0) return {Kind::own, remaining(meter, now)};
    const bool is_alone = is_stale || is_cut_off_;
    const std::uint32_t share = is_alone ? limit : share_of(meter.limit);
    const RateLimit own{.limit = share, .window = meter.limit.window};
    if (const auto left = meter.cell.take(own, now, weight)) {
        if (*left <= share / 2 && share >= spare_places && share < limit) [[unlikely]]
            look_ahead(meter, share - *left, *left, now);
        return {Kind::own, *left + limit - share};
    }
    Shard& shard = shard_of(meter.id);
    const std::scoped_lock lock(shard.mutex);
    if (Block* known = shard.find(meter.id, now); known && known->take_late(weight, is_alone))
        return {Kind::late, known->remaining(now)};
    if (!meter.cell.open(meter.limit, now, weight)) return {};
    Block& block = checked_block(meter, now);
    const auto lacking = block.is_exhausted(now) ? Kind::denied : Kind::must_draw;
    if (block.at_hand(now) < weight) return {lacking};
    const auto left = meter.cell.take(meter.limit, now, weight);
    if (!left) return {};
    const std::uint32_t drawn =
        std::min(weight, std::max(limit - *left, block.share) - block.share);
    // A lighter check, which needs no lock, may just have taken the rest of the share.
    if (drawn > block.held) {
        meter.cell.give_back(meter.limit, now, weight);
        return {lacking};
    }
    block.held -= drawn;
    block.taken += weight;
    return {Kind::drawn, block.remaining(now), drawn};
}

void RateShares::give_back(const RateMeter& meter, RatePlace place, Timestamp now) {
    if (place.kind == RatePlace::Kind::late) return;
    meter.cell.give_back(meter.limit, now, meter.weight);
    if (place.kind != RatePlace::Kind::drawn) return;
    Shard& shard = shard_of(meter.id);
    const std::scoped_lock lock(shard.mutex);
    Block* block = shard.find(meter.id, now);
    if (!block || block->window != window_index(now, meter.limit.window)) return;
    block->held += place.drawn;
    block->taken -= std::min(block->taken, meter.weight);
}

std::uint32_t RateShares::remaining(const RateMeter& meter, Timestamp now) {
    const RateLimit share{.limit = share_of(meter.limit), .window = meter.limit.window};
    if (is_cut_off_ || meter.cell.open(share, now)) return meter.cell.remaining(meter.limit, now);
    Shard& shard = shard_of(meter.id);
    const std::scoped_lock lock(shard.mutex);
    const Block* block = shard.find(meter.id, now);
    return block && block->limit == meter.limit ? block->remaining(now)
                                                : meter.cell.remaining(meter.limit, now);
}

void RateShares::note_edges(std::uint64_t running, Duration lease_length, Timestamp now) {
    const auto count = static_cast<std::uint32_t>(std::min<std::uint64_t>(running, rate_limit_max));
    if (edge_counts_.empty())
        shares_from_ = count == 1 ? now : now + std::max(lease_length, newcomer_time_min);
    // The previous number held until now.
    if (!edge_counts_.empty()) edge_counts_.back().second = now;
    while (!edge_counts_.empty() && edge_counts_.back().first <= count) edge_counts_.pop_back();
    edge_counts_.emplace_back(count, now);
    auto peak = edge_counts_.begin();
    for (std::size_t span = peaks_.size(); span-- > 0;) {
        while (now - peak->second > Duration(std::int64_t{1} << span)) ++peak;
        if (peaks_[span] != peak->first) peaks_[span] = peak->first;
    }
    if (is_newcomer_ && now >= shares_from_) is_newcomer_ = false;
}

std::size_t RateShares::answerable(const RateId& id, Timestamp now) {
    Shard& shard = shard_of(id);
    const std::scoped_lock lock(shard.mutex);
    Block* block = shard.find(id, now);
    if (!block || is_cut_off_ || block->is_exhausted(now)) return SIZE_MAX;
    block->share = share_of(block->limit);
    return block->at_hand(now) + block->late;
}

std::vector<RateId> RateShares::due(Timestamp now) {
    std::vector<RateId> ids;
    for (Shard& shard : shards_) {
        const std::scoped_lock lock(shard.mutex);
        for (auto entry = shard.blocks.begin(); entry != shard.blocks.end();) {
            Block& block = entry->second;
            block.advance(block.limit, now);
            if (block.is_due(now)) ids.push_back(entry->first);
            const bool is_done =
                block.held == 0 && !block.is_drawing && now - block.checked_at > empty_pool_time;
            entry = is_done ? shard.blocks.erase(entry) : std::next(entry);
        }
    }
    return ids;
}

std::optional<RateDraw> RateShares::draw(const RateId& id, std::uint32_t waiting, Timestamp now) {
    Shard& shard = shard_of(id);
    const std::scoped_lock lock(shard.mutex);
    Block* block = shard.find(id, now);
    if (!block) return {};
    block->waiting = std::min(waiting, block->cell->remaining(block->limit, now));
    // At a cut-off edge, each lost answer would lose its places.
    if (is_cut_off_ || block->is_draining || (waiting <= block->coming && !block->is_due(now)))
        return {};
    RateDraw asked{.key = id.key,
                   .length = block->limit.window,
                   .window = block->window,
                   .needed = waiting - block->coming,
                   .pool = block->pool,
                   .counter = id.counter};
    if (waiting == 0 && block->is_idle(now)) {
        asked.returned = std::exchange(block->held, 0);
    } else {
        const std::uint32_t wanted =
            std::max(block->expected(now), waiting < block_checks_min ? 0 : waiting);
        asked.expected = wanted - std::min(block->at_hand(now) + block->coming, wanted);
    }
    asked.counted = block->cell->taken_in(block->window) + block->held;
    block->coming += asked.needed + asked.expected;
    block->is_drawing = true;
    block->is_wanted = false;
    return asked;
}

void RateShares::settle(const RateDraw& asked, const std::optional<RateGrant>& grant,
                        Timestamp now) {
    Shard& shard = shard_of(asked.id());
    const std::scoped_lock lock(shard.mutex);
    Block* block = shard.find(asked.id(), now);
    if (!block) return;
    block->coming -= std::min(block->coming, asked.needed + asked.expected);
    block->is_drawing = block->coming > 0;
    block->is_draining = block->is_drawing && (block->is_draining || (grant && grant->left == 0));
    if (grant && block->window == asked.window + 1 && block->limit.window == asked.length)
        block->late = std::min(block->owed, block->late + grant->places);
    if (!grant && block->pool_left != 0U) block->pool_left.reset();
    if (!grant || block->window != asked.window || block->limit.window != asked.length) return;
    block->held += std::min(grant->places, asked.needed + asked.expected);
    block->pool = grant->pool;
    block->pool_left = grant->left;
    block->settled_at = now;
    // A new edge must not get its share later in a window whose pool it has found empty.
    if (now < shares_from_ && grant->left == 0 && grant->pool != 0) {
        const std::uint32_t limit = block->limit.limit;
        const std::uint32_t edges = std::max(edges_for(block->limit), 1U);
        // Grants can overtake each other, so the count leaves room for those still on their way.
        const std::uint32_t room = std::min(block->held + block->coming, limit);
        const std::uint32_t taken = std::min(settled_share(limit, edges), limit - room);
        block->cell->raise(std::uint64_t{block->window} << 32 | taken, block->limit, now);
    }
}

}}  // namespace keyledger::replication
