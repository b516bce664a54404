#include "replication/leases/quota_purses.hpp"

#include "ledger/rules/quota_lease.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <thread>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t shards_count = 16;
// What a second wanted says what the next will want.
constexpr std::chrono::seconds demand_time{1};
// So long what is in the ledger may take to show here.
constexpr std::chrono::seconds shown_within{1};
// How often a purse is looked at while no check comes.
constexpr Duration idle_tend_interval{250};
// The lease of a slow key is for so many checks. It grows with use.
constexpr std::uint64_t slow_checks_min = 10, slow_checks_max = 50;
// A node holds at most one in so many units of a limit, which bounds what its crash loses.
constexpr std::uint64_t held_limit_parts = 100;

// Clocks may run at different rates, and an ask takes its time: the holder stops early.
BootTime::duration spendable(Duration lasts) {
    return std::chrono::duration_cast<BootTime::duration>(lasts) / 10 * 9;
}

}  // namespace

struct QuotaPurses::Purse {
    const KeyEntry* key = nullptr;

    // What can be spent.
    bool is_open = false;
    std::uint64_t units = 0, spent = 0;
    std::int64_t window = 0;
    std::uint64_t key_revision = 0;
    std::uint64_t plan_seq = 0;  // as of the ask: a change of the plan ends the lease too
    BootTime stops{};
    Duration lasts{};

    // What was said of it. A lease by an ask up to `settled` was taken up or given back.
    std::uint64_t asked = 0, settled = 0;
    BootTime asked_at{}, said_at{};
    bool speaks = false;  // something is on its way into the ledger

    // Units that checks wanted, in this second and in the one before.
    std::uint64_t wanted = 0, wanted_before = 0;
    BootTime second{};
    std::uint64_t cost = 1;  // of the newest check that had one
    bool is_wanted = false;  // a check that a lease could pay has come since the last ask

    KeyUse seen;     // at the last tend
    BootTime due{};  // the next one

    std::uint64_t left() const { return units > spent ? units - spent : 0; }
    std::uint64_t demand() const { return std::max(wanted, wanted_before); }
    bool is_busy() const { return demand() >= quota_lease_units_min; }
    bool is_for(const KeyState& state, Timestamp now) const {
        return is_open && key_revision == state.revision && plan_seq == state.plan.seq &&
               state.quota() && !is_window_over(*state.quota(), window, now) &&
               left() <= state.quota()->limit / held_limit_parts;  // it may have shrunk meanwhile
    }

    // Idle units go back if they are many, or if the checks that the ledger has recorded since the
    // last look took no units, as denials do: a costly check elsewhere may need them.
    bool is_needed_elsewhere(const KeyUse& use, std::uint64_t share) const {
        const bool was_denied = use.total > seen.total && use.quota_spent == seen.quota_spent &&
                                use.credits == seen.credits;
        return demand() == 0 &&
               (was_denied || left() > std::min(share, 2 * slow_checks_max * cost));
    }

    void turn(BootTime now) {
        if (now - second < demand_time) return;
        wanted_before = now - second < 2 * demand_time ? wanted : 0;
        wanted = 0;
        second = now;
    }

    // Time runs from the ask on, which is earlier than the lease.
    void take_up(const LeaseHolders& holders) {
        if (speaks || !holders.own || holders.own->holder.number != asked || asked <= settled)
            return;
        const QuotaLease& lease = *holders.own;
        const bool goes_on =
            is_open && key_revision == lease.key_revision && window == lease.window;
        if (!goes_on) spent = 0;
        is_open = true;
        units = lease.units;
        window = lease.window;
        key_revision = lease.key_revision;
        lasts = std::clamp(lease.lasts, Duration::zero(), quota_lease_time);
        stops = asked_at + spendable(lasts);
        settled = asked;
    }
};

struct QuotaPurses::Shard {
    std::atomic_flag busy;
    boost::unordered_flat_map<KeyId, Purse, KeyIdHash> purses;  // guarded by it

    void lock() {
        while (busy.test_and_set(std::memory_order_acquire)) std::this_thread::yield();
    }
    void unlock() { busy.clear(std::memory_order_release); }
};

QuotaPurses::QuotaPurses(const BootClock& clock, SlowLeases slow) : clock_(clock), slow_(slow) {
    for (std::size_t i = 0; i < shards_count; ++i) shards_.push_back(std::make_unique<Shard>());
}

QuotaPurses::~QuotaPurses() = default;

QuotaPurses::Shard& QuotaPurses::shard_of(const KeyId& key) const {
    return *shards_[key.uuid.back() % shards_count];
}

// The clock is read under the lock: once a lease was given back, nobody spends from it.
std::optional<std::uint64_t> QuotaPurses::pay(const KeyEntry& key, const KeyState& state,
                                              std::uint64_t cost, Timestamp now) {
    Shard& shard = shard_of(key.id);
    const std::scoped_lock lock(shard);
    Purse& purse = shard.purses[key.id];
    if (!purse.key) {
        purse.key = &key;
        purse.second = clock_.now();
    }
    purse.wanted += cost;
    purse.due = {};
    purse.is_wanted = true;
    if (cost > 0) purse.cost = cost;
    if (!purse.is_for(state, now) || purse.left() < cost) return {};
    if (clock_.now() >= purse.stops && !is_stale()) return {};
    purse.spent += cost;
    return purse.left();
}

std::uint64_t QuotaPurses::held(const KeyState& state, Timestamp now) const {
    Shard& shard = shard_of(state.id);
    const std::scoped_lock lock(shard);
    const auto found = shard.purses.find(state.id);
    const bool holds = found != shard.purses.end() && found->second.is_for(state, now);
    return holds ? found->second.left() : 0;
}

// All that was asked for until now: what an ask that is still on its way will be given as well.
Command QuotaPurses::give_back(const Tables& tables, Purse& purse) {
    const std::uint64_t spent = std::exchange(purse.is_open, false) ? purse.spent : 0;
    purse.settled = number_;
    if (!std::exchange(purse.speaks, true)) speaking_ += 1;
    const OwnRun own = tables.own_run();
    return ReturnQuota{purse.key->id, {own.node, own.boot, number_}, spent};
}

std::optional<Command> QuotaPurses::next_word(const Tables& tables, Purse& purse,
                                              const LeaseHolders& holders, Timestamp now) {
    const BootTime time = clock_.now();
    purse.take_up(holders);
    const KeyState state = purse.key->state();
    const KeyUse use = purse.key->use();
    const auto& quota = state.quota();
    std::uint64_t share = 0;
    if (quota && quota->lease && status_of(state, now) == KeyStatus::active) {
        const bool is_new_window = is_window_over(*quota, use.quota_window, now);
        share = quota_share(quota_leasable(*quota, use, now),
                            is_new_window ? 1 : std::size_t{holders.others} + 1);
    }

    // When little is left, all units go back, and the leader decides each check.
    const bool is_over = share == 0 || purse.cost > share + purse.left() || time >= purse.stops ||
                         !purse.is_for(state, now) || purse.is_needed_elsewhere(use, share);
    purse.seen = use;
    if (purse.is_open && is_over) return give_back(tables, purse);
    if (!purse.is_open && holders.own) {
        // Given back, and not shown yet; or granted after this node had given up waiting.
        if (time - purse.said_at < shown_within) return {};
        return give_back(tables, purse);
    }

    const bool is_unsettled = purse.asked > purse.settled;
    const bool waits = is_unsettled && time - purse.said_at < shown_within;
    // It may have been granted all the same.
    if (is_unsettled && !waits) return give_back(tables, purse);
    const std::uint64_t units = waits || share == 0 ? 0 : units_to_ask(purse, *quota, share, now);
    if (units == 0) return {};
    purse.asked = ++number_;
    purse.asked_at = time;
    purse.plan_seq = state.plan.seq;
    purse.is_wanted = false;
    purse.speaks = true;
    speaking_ += 1;
    const OwnRun own = tables.own_run();
    return LeaseQuota{purse.key->id, {own.node, own.boot, number_}, units};
}

std::uint64_t QuotaPurses::units_to_ask(const Purse& purse, const QuotaLimit& quota,
                                        std::uint64_t share, Timestamp now) const {
    // After a lease from a smaller share, so little would be left that it went back at once.
    if (!purse.is_wanted || share < 2 * std::max(quota_lease_units_min, purse.cost)) return 0;
    const std::uint64_t most = quota.limit / held_limit_parts;
    if (purse.cost > most) return 0;
    if (!purse.is_busy()) {
        if (purse.demand() == 0 || speaking_ >= slow_.asks_max) return 0;
        if (!purse.is_open && open_ >= slow_.keys_max) return 0;
        // The window would be over before the next check.
        if (quota.window && window_end(now, *quota.window) - now < 2 * demand_time) return 0;
    }
    const std::uint64_t slow_units =
        std::clamp(purse.is_open ? purse.spent : 0, slow_checks_min * purse.cost,
                   slow_checks_max * purse.cost);
    const std::uint64_t units =
        std::min(most, std::max(2 * purse.demand(), std::min(slow_units, share / 2)));
    if (!purse.is_open) return units;
    const std::uint64_t room = most - std::min(purse.left(), most);
    if (purse.left() <= units / 4 || purse.left() < purse.cost) return std::min(units, room);
    // Any grant renews the lease, unless it ends with its window.
    const bool ends_soon = purse.stops - clock_.now() <= spendable(purse.lasts) / 2;
    if (!ends_soon || is_window_over(quota, purse.window, now + purse.lasts / 2)) return 0;
    return std::min(room, units - std::min(purse.left(), units - 1));
}

std::vector<Command> QuotaPurses::tend(const Tables& tables, Timestamp now) {
    return tend(tables, now, [&tables](const KeyId& key) {
        const std::int64_t window = tables.find_key(key)->use().quota_window;
        return tables.lease_holders(key, tables.own_run(), window);
    });
}

std::vector<Command> QuotaPurses::tend(const Tables& tables, Timestamp now,
                                       const FindHolders& find) {
    std::vector<Command> words;
    if (is_stale()) return words;
    std::size_t open = 0;
    for (const auto& shard : shards_) {
        const std::scoped_lock lock(*shard);
        const BootTime time = clock_.now();
        for (auto next = shard->purses.begin(); next != shard->purses.end();) {
            const auto here = next++;
            Purse& purse = here->second;
            purse.turn(time);
            open += purse.is_open ? 1 : 0;
            if (purse.speaks || (time < purse.due && purse.is_open && purse.asked <= purse.settled))
                continue;
            purse.due = time + idle_tend_interval;
            if (auto word = next_word(tables, purse, find(here->first), now))
                words.push_back(std::move(*word));
            const bool is_idle = !purse.is_open && !purse.speaks && purse.demand() == 0 &&
                                 purse.asked <= purse.settled &&
                                 time - purse.said_at > shown_within;
            if (is_idle) shard->purses.erase(here);
        }
    }
    open_ = open;
    return words;
}

void QuotaPurses::take_up(const KeyId& key, const LeaseHolders& holders) {
    Shard& shard = shard_of(key);
    const std::scoped_lock lock(shard);
    const auto purse = shard.purses.find(key);
    if (purse != shard.purses.end()) purse->second.take_up(holders);
}

std::vector<KeyId> QuotaPurses::open_keys() const {
    std::vector<KeyId> keys;
    for (const auto& shard : shards_) {
        const std::scoped_lock lock(*shard);
        for (const auto& [key, purse] : shard->purses)
            if (purse.is_open) keys.push_back(key);
    }
    return keys;
}

void QuotaPurses::said(const KeyId& key) {
    Shard& shard = shard_of(key);
    const std::scoped_lock lock(shard);
    const auto purse = shard.purses.find(key);
    if (purse == shard.purses.end()) return;
    if (std::exchange(purse->second.speaks, false)) speaking_ -= 1;
    purse->second.said_at = clock_.now();
}

std::vector<Command> QuotaPurses::close(const Tables& tables) {
    std::vector<Command> words;
    for (const auto& shard : shards_) {
        const std::scoped_lock lock(*shard);
        for (auto& [key, purse] : shard->purses)
            if (purse.is_open || purse.asked > purse.settled)
                words.push_back(give_back(tables, purse));
    }
    return words;
}

}}  // namespace keyledger::replication
