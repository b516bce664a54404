#include "replication/leases/overdrafts.hpp"

#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>

#include <algorithm>
#include <limits>
#include <mutex>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t overdraft_shards = 61;

struct Overdrawn {
    std::int64_t units = 0;
    // These are about the window that ends then.
    Timestamp window_end{};
    std::int64_t in_window = 0;
    std::int64_t shown = std::numeric_limits<std::int64_t>::min();  // the last answer's `remaining`

    std::int64_t units_until(Timestamp end) const { return window_end == end ? in_window : 0; }
    void add(std::int64_t cost, Timestamp end) {
        units += cost;
        in_window = units_until(end) + cost;
        window_end = end;
    }
};
// The payer, and the hash of the quota's name or 0. Two quotas can share a NamedLimit::counter.
using OverdrawnId = std::pair<const KeyEntry*, std::size_t>;
// The map takes a position from the high bits, so the quotas of a payer lie side by side.
struct OverdrawnHash {
    using is_avalanching = std::true_type;
    std::size_t operator()(const OverdrawnId& id) const {
        constexpr std::uint64_t mixer = 0x9e37'79b9'7f4a'7c15;
        const std::uint64_t payer = reinterpret_cast<std::uintptr_t>(id.first) * mixer;
        return ((payer ^ payer >> 32) * mixer) ^ (id.second & 0xff);
    }
};
using OverdrawnByKey = boost::unordered_flat_map<OverdrawnId, Overdrawn, OverdrawnHash>;

OverdrawnId overdrawn_id(const Payer& payer) {
    return {payer.entry, payer.named ? std::hash<std::string>{}(payer.named->name) : 0};
}

Timestamp end_of_quota_window(const QuotaLimit& quota, std::int64_t window, Timestamp now) {
    return quota_resets_at(quota, window, now).value_or(Timestamp::max());
}

QuotaStanding stated_standing(const Payer& payer, const KeyUse& use, Timestamp now) {
    return payer.named ? standing_of(*payer.named, use, now) : standing_of(*payer.quota, use, now);
}

// Returns the number that checks count down.
std::int64_t take_standing(Payer& payer, const QuotaStanding& standing, Timestamp now) {
    payer.standing = standing;
    if (payer.window_end == Timestamp{})
        payer.window_end = end_of_quota_window(*payer.quota, standing.window, now);
    return payer.overage == unlimited_overage ? standing.balance : standing.room(payer.overage);
}

Overdrawn overdrawn_by(const OverdrawnByKey& all, const OverdrawnId& id) {
    if (all.empty()) return {};
    const auto found = all.find(id);
    return found == all.end() ? Overdrawn{} : found->second;
}

}  // namespace

// The ledger's balance may already include units that are on their way, so what is left is a range.
struct Overdrafts::Estimate {
    std::int64_t unsettled = 0;
    std::int64_t least = 0, likely = 0, most = 0;
};

struct alignas(64) Overdrafts::Shard {
    std::mutex mutex;
    OverdrawnByKey open, sealed;
    boost::unordered_flat_set<const KeyEntry*> outdated;
    std::atomic<std::uint64_t> misses{0};
    bool has_sent_open = false;  // whether open units may have reached the ledger

    Estimate estimate(const Payer& payer, const OverdrawnId& id, const Overdrawn& newer,
                      std::int64_t in_ledger) const {
        const Overdrawn older = overdrawn_by(sealed, id);
        const std::int64_t after_open = in_ledger - newer.units_until(payer.window_end);
        const std::int64_t least = after_open - older.units_until(payer.window_end);
        const std::int64_t most = has_sent_open ? in_ledger : after_open;
        return {.unsettled = newer.units + older.units,
                .least = least,
                .likely = std::clamp((newer.units > 0 ? newer : older).shown, least, most),
                .most = most};
    }
};

std::uint64_t overdraft_terms(std::span<const Payer> payers, std::uint64_t terms) {
    constexpr std::uint64_t mixer = 0x9e37'79b9'7f4a'7c15;
    if (std::ranges::none_of(payers, &Payer::units)) return terms;
    const Timestamp end = std::ranges::min_element(payers, {}, &Payer::window_end)->window_end;
    const auto mixed = static_cast<std::uint64_t>(end.time_since_epoch().count()) ^ terms * mixer;
    return (mixed & ~derived_terms) | (terms & derived_terms) | overdrawn_terms;
}

Overdrafts::Overdrafts() : shards_(overdraft_shards) {
    for (auto& shard : shards_) shard = std::make_unique<Shard>();
}

Overdrafts::~Overdrafts() = default;

Overdrafts::Shard& Overdrafts::shard_of(const KeyEntry* entry) const {
    return *shards_[reinterpret_cast<std::uintptr_t>(entry) % overdraft_shards];
}

Payment Overdrafts::pay(std::span<Payer> payers, Timestamp now, const BalanceWatch* watch) {
    if (!was_used_) was_used_ = true;
    for (auto payer = payers.begin(); payer != payers.end();) {
        const KeyEntry* entry = payer->entry;
        Shard& shard = shard_of(entry);
        std::unique_lock lock(shard.mutex);
        // A balance that was read before the lock could lack units that have been settled since.
        const KeyUse use = entry->use();
        for (; payer != payers.end() && payer->entry == entry; ++payer) {
            const Payment::Kind kind = pay_one(shard, *payer, use, now, watch);
            if (kind == Payment::Kind::paid) continue;
            if (kind == Payment::Kind::ask_leader) ++shard.misses;
            lock.unlock();
            take_back({payers.begin(), payer});
            return {kind, &*payer};
        }
    }
    return {};
}

void Overdrafts::take_back(std::span<const Payer> payers) {
    for (const Payer& paid : payers) {
        Shard& shard = shard_of(paid.entry);
        const std::scoped_lock lock(shard.mutex);
        Overdrawn& open = shard.open[overdrawn_id(paid)];
        open.units -= paid.units;
        open.in_window -= std::min(paid.units, open.units_until(paid.window_end));
        open.shown += paid.units;
    }
}

Payment::Kind Overdrafts::pay_one(Shard& shard, Payer& payer, const KeyUse& use, Timestamp now,
                                  const BalanceWatch* watch) {
    const std::int64_t cost = payer.units;
    const std::int64_t stated = take_standing(payer, stated_standing(payer, use, now), now);
    const BalanceKnowledge knowledge = knowledge_;
    const bool is_known = knowledge == BalanceKnowledge::known;
    const bool is_outdated = !shard.outdated.empty() && shard.outdated.contains(payer.entry);
    const bool is_bounded = payer.overage != unlimited_overage;
    const auto overdraft = static_cast<std::int64_t>(payer.quota->overdraft);
    std::int64_t in_ledger = stated;
    if (is_bounded && (!is_known || is_outdated || !payer.standing.is_known)) {
        if (watch || knowledge == BalanceKnowledge::lost) return Payment::Kind::ask_leader;
        if (!is_known) in_ledger = std::max(in_ledger, overdraft);
        // It may have been refilled. If not, an earlier excess still counts towards the bound.
        if (is_outdated && in_ledger < overdraft)
            in_ledger = overdraft + std::min<std::int64_t>(in_ledger, 0);
        payer.standing.balance += in_ledger - stated;
    }
    const OverdrawnId id = overdrawn_id(payer);
    Overdrawn& open = shard.open[id];
    const Estimate left = shard.estimate(payer, id, open, in_ledger);
    if (is_bounded) {
        if (is_known && !is_outdated && left.most < cost) return Payment::Kind::used_up;
        if (left.least < cost || left.unsettled + cost > overdraft)
            return Payment::Kind::ask_leader;
        const WatchedQuota watched{payer.entry, payer.named ? payer.named->counter : 0};
        if (cost > 0 && watch && watch->is_running_out(watched, in_ledger, now))
            return Payment::Kind::running_out;
    }
    open.add(cost, payer.window_end);
    open.shown = left.likely - cost;
    payer.standing.take(static_cast<std::uint64_t>(in_ledger - open.shown));
    return Payment::Kind::paid;
}

QuotaStanding Overdrafts::standing(Payer payer, std::optional<QuotaStanding> in_ledger,
                                   Timestamp now) const {
    Shard& shard = shard_of(payer.entry);
    const std::scoped_lock lock(shard.mutex);
    if (!in_ledger) in_ledger = stated_standing(payer, payer.entry->use(), now);
    const std::int64_t stated = take_standing(payer, *in_ledger, now);
    const OverdrawnId id = overdrawn_id(payer);
    const Estimate left = shard.estimate(payer, id, overdrawn_by(shard.open, id), stated);
    in_ledger->take(static_cast<std::uint64_t>(stated - left.likely));
    return *in_ledger;
}

void Overdrafts::recover(const Tables& tables, std::span<const UseRow> rows, Timestamp now) {
    const ReadGuard reading = tables.read();
    const auto add = [this](const Payer& payer, Timestamp time) {
        Shard& shard = shard_of(payer.entry);
        const std::scoped_lock lock(shard.mutex);
        shard.open[overdrawn_id(payer)].add(payer.units,
                                            end_of_quota_window(*payer.quota, 0, time));
        shard.has_sent_open = true;
        was_used_ = true;
    };
    KeyState key;
    for (const UseRow& row : rows) {
        const Timestamp time = std::min(row.first, now);
        const auto cost = static_cast<std::int64_t>(row.cost);
        for (const KeyEntry* entry = row.overdrawn ? tables.find_key(row.key) : nullptr; entry;
             entry = key.settings.account ? tables.find_key(*key.settings.account) : nullptr) {
            entry->read(key);
            if (key.quota()) add({entry, &*key.quota(), nullptr, cost}, time);
            const auto add_named = [&](std::string_view meter, std::int64_t units) {
                for (const NamedLimit& limit : limits_on(key.named_limits(), meter))
                    if (limit.is_quota()) add({entry, &limit.allowance, &limit, units}, time);
            };
            add_named(checks_meter, row.spent);
            add_named(cost_meter, cost);
            for (const MeterUse& use : row.meters->uses) add_named(use.meter, use.units);
        }
    }
}

void Overdrafts::set_knowledge(BalanceKnowledge knowledge,
                               std::span<const KeyEntry* const> outdated) {
    for (const auto& shard : shards_) {
        const std::scoped_lock lock(shard->mutex);
        if (!shard->outdated.empty()) shard->outdated.clear();
    }
    for (const KeyEntry* entry : outdated) {
        Shard& shard = shard_of(entry);
        const std::scoped_lock lock(shard.mutex);
        shard.outdated.insert(entry);
    }
    knowledge_ = knowledge;
}

std::uint64_t Overdrafts::misses() const {
    std::uint64_t sum = 0;
    for (const auto& shard : shards_) sum += shard->misses;
    return sum;
}

void Overdrafts::seal() {
    if (!was_used_) return;
    const bool was_sealed = is_sealed_;
    for (const auto& shard : shards_) {
        const std::scoped_lock lock(shard->mutex);
        shard->has_sent_open = was_sealed && !shard->open.empty();
        if (was_sealed || shard->open.empty()) continue;
        shard->sealed.swap(shard->open);
        is_sealed_ = true;
    }
}

void Overdrafts::settle(std::span<const KeyEntry* const> unshown) {
    const boost::unordered_flat_set<const KeyEntry*> keys(unshown.begin(), unshown.end());
    for (const auto& shard : shards_) {
        const std::scoped_lock lock(shard->mutex);
        for (const auto& [id, kept] : shard->sealed) {
            if (keys.empty()) break;
            if (!keys.contains(id.first)) continue;
            const auto [open, is_new] = shard->open.try_emplace(id, kept);
            if (!is_new) {
                open->second.units += kept.units;
                open->second.in_window += kept.units_until(open->second.window_end);
            }
            shard->has_sent_open = true;
        }
        // It keeps its memory while the load lasts, because growing it would hold up checks.
        if (shard->sealed.size() < shard->sealed.bucket_count() / 16)
            shard->sealed = OverdrawnByKey();
        shard->sealed.clear();
    }
    is_sealed_ = false;
}

}}  // namespace keyledger::replication
