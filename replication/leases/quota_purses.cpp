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

// Clocks may run at different rates, and an ask takes its time: the holder stops early.
BootTime::duration spendable(Duration lasts) {
    return std::chrono::duration_cast<BootTime::duration>(lasts) / 10 * 9;
}

// What a node may be given of the key's quota at `now`.
std::uint64_t share_of(const Tables& tables, const KeyEntry& key, Timestamp now) {
    const KeyState state = key.state();
    const auto& quota = state.settings.quota;
    if (!quota || !quota->lease || status_of(state, now) != KeyStatus::active) return 0;
    const auto nodes = tables.nodes();
    const auto members =
        std::ranges::count_if(*nodes, [](const auto& node) { return !node.second.removed; });
    return quota_share(quota_leasable(*quota, key.use(), now), static_cast<std::size_t>(members));
}

}  // namespace

struct QuotaPurses::Purse {
    const KeyEntry* key = nullptr;

    // What can be spent.
    bool is_open = false;
    std::uint64_t units = 0, spent = 0;
    std::int64_t window = 0;
    std::uint64_t key_revision = 0;
    BootTime stops{};
    bool may_last = false;  // it does not end with its window: more time may be asked for

    // What was said of it. A lease by an ask up to `settled` was taken up or given back.
    std::uint64_t asked = 0, settled = 0;
    BootTime asked_at{}, said_at{};
    bool speaks = false;  // something is on its way into the ledger

    // Units that checks wanted, in this second and in the one before.
    std::uint64_t wanted = 0, wanted_before = 0;
    BootTime second{};

    std::uint64_t left() const { return units > spent ? units - spent : 0; }
    std::uint64_t demand() const { return std::max(wanted, wanted_before); }

    void turn(BootTime now) {
        if (now - second < demand_time) return;
        wanted_before = now - second < 2 * demand_time ? wanted : 0;
        wanted = 0;
        second = now;
    }

    // Time runs from the ask on, which is earlier than the lease.
    void take_up(const QuotaLease& lease) {
        const bool goes_on =
            is_open && key_revision == lease.key_revision && window == lease.window;
        if (!goes_on) spent = 0;
        is_open = true;
        units = lease.units;
        window = lease.window;
        key_revision = lease.key_revision;
        stops = asked_at + spendable(lease.lasts);
        may_last = lease.lasts == quota_lease_time;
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

QuotaPurses::QuotaPurses(const BootClock& clock) : clock_(clock) {
    for (std::size_t i = 0; i < shards_count; ++i) shards_.push_back(std::make_unique<Shard>());
}

QuotaPurses::~QuotaPurses() = default;

QuotaPurses::Shard& QuotaPurses::shard_of(const KeyId& key) const {
    return *shards_[key.uuid.back() % shards_count];
}

// The clock is read under the lock: once a lease was given back, nobody spends from it.
QuotaPayment QuotaPurses::pay(const KeyEntry& key, const KeyState& state, const RateLimit* rate,
                              std::uint64_t cost, Timestamp now) {
    Shard& shard = shard_of(key.id);
    const std::scoped_lock lock(shard);
    Purse& purse = shard.purses[key.id];
    if (!purse.key) {
        purse.key = &key;
        purse.second = clock_.now();
    }
    purse.wanted += cost;
    QuotaPayment payment;
    if (!purse.is_open || purse.key_revision != state.revision || purse.left() < cost ||
        is_window_over(*state.settings.quota, purse.window, now) || clock_.now() >= purse.stops) {
        return payment;
    }
    payment.kind = QuotaPayment::Kind::paid;
    if (rate) {
        const auto left = key.rate.take(*rate, now);
        if (!left) payment.kind = QuotaPayment::Kind::rate_limited;
        payment.rate_left = left.value_or(0);
    }
    if (payment.kind == QuotaPayment::Kind::paid) purse.spent += cost;
    payment.left = purse.left();
    return payment;
}

// All that was asked for until now: what an ask that is still on its way will be given as well.
Command QuotaPurses::give_back(const Tables& tables, Purse& purse) {
    const std::uint64_t spent = std::exchange(purse.is_open, false) ? purse.spent : 0;
    purse.settled = number_;
    purse.speaks = true;
    const OwnRun own = tables.own_run();
    return ReturnQuota{purse.key->id, {own.node, own.boot, number_}, spent};
}

std::optional<Command> QuotaPurses::next_word(const Tables& tables, Purse& purse, Timestamp now) {
    const OwnRun own = tables.own_run();
    const BootTime time = clock_.now();
    purse.turn(time);
    if (purse.speaks) return {};
    const QuotaLease* lease = find_lease(tables.quota_leases(purse.key->id), own.node);
    if (lease && lease->holder.boot != own.boot) lease = nullptr;
    if (lease && lease->holder.number == purse.asked && purse.asked > purse.settled)
        purse.take_up(*lease);

    // Where little is left, all is given back, for whoever comes first.
    const std::uint64_t share = share_of(tables, *purse.key, now);
    const bool is_over = time >= purse.stops || purse.demand() == 0 || share == 0 ||
                         purse.key->record().head().revision != purse.key_revision;
    if (purse.is_open && is_over) return give_back(tables, purse);
    if (!purse.is_open && lease) {
        // Given back, and not shown yet; or granted after this node had given up waiting.
        if (time - purse.said_at < shown_within) return {};
        return give_back(tables, purse);
    }

    const bool is_unsettled = purse.asked > purse.settled;
    const bool waits = is_unsettled && time - purse.said_at < shown_within;
    // It may have been granted all the same.
    if (is_unsettled && !waits && purse.demand() == 0) return give_back(tables, purse);
    const bool has_time = !purse.may_last || purse.stops - time > spendable(quota_lease_time) / 3;
    const bool has_enough = purse.is_open && has_time && purse.left() > purse.demand() / 2;
    if (waits || has_enough || share == 0 || purse.demand() < quota_lease_units_min) return {};
    purse.asked = ++number_;
    purse.asked_at = time;
    purse.speaks = true;
    return LeaseQuota{purse.key->id, {own.node, own.boot, number_}, 2 * purse.demand()};
}

std::vector<Command> QuotaPurses::tend(const Tables& tables, Timestamp now) {
    std::vector<Command> words;
    for (const auto& shard : shards_) {
        const std::scoped_lock lock(*shard);
        for (auto purse = shard->purses.begin(); purse != shard->purses.end();) {
            if (auto word = next_word(tables, purse->second, now))
                words.push_back(std::move(*word));
            const Purse& tended = purse->second;
            const bool is_idle = !tended.is_open && !tended.speaks && tended.demand() == 0 &&
                                 tended.asked <= tended.settled &&
                                 clock_.now() - tended.said_at > shown_within;
            const auto here = purse++;
            if (is_idle) shard->purses.erase(here);
        }
    }
    return words;
}

void QuotaPurses::said(const KeyId& key) {
    Shard& shard = shard_of(key);
    const std::scoped_lock lock(shard);
    const auto purse = shard.purses.find(key);
    if (purse == shard.purses.end()) return;
    purse->second.speaks = false;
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
