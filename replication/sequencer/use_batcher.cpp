#include "replication/sequencer/use_batcher.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <iterator>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t idle_bytes_kept_max = std::size_t{4} * 1024 * 1024;
// Bounds the memory if many keys ask for many things while nothing can be recorded.
constexpr std::size_t further_rows_max = 8 * use_rows_per_thread_max;

// Checks with the same fold are one row.
struct Fold {
    const KeyEntry* key;
    std::uint32_t secret_version;
    Outcome outcome;
    std::uint64_t texts;  // hash of scope and resource
    BillingSlot slot;
    std::uint64_t terms;
    friend bool operator==(const Fold&, const Fold&) = default;
};

struct FoldHash {
    using is_avalanching = void;
    std::size_t operator()(const Fold& fold) const noexcept {
        const auto address = reinterpret_cast<std::uintptr_t>(fold.key);
        std::uint64_t hash = (address ^ fold.texts ^ fold.secret_version) * 0x9e3779b97f4a7c15U;
        hash ^= hash >> 32 ^ fold.terms ^
                static_cast<std::uint64_t>(fold.slot.time_since_epoch().count());
        return (hash + static_cast<std::uint64_t>(fold.outcome)) * 0xd6e8feb86659fd93U;
    }
};

struct RowsOfKey {
    std::uint32_t first = 0;  // the place of its first row
    std::uint32_t count = 0;
};

std::uint64_t hash_of(std::string_view scope, std::string_view resource) {
    const std::hash<std::string_view> hash;
    return hash(scope) * 31 + hash(resource);
}

Tally tally_of(const CountedUse& use) {
    return {.key = use.key->id,
            .secret_version = use.secret_version,
            .outcome = use.outcome,
            .count = 1,
            .spent = use.spends ? 1U : 0U,
            .cost = use.cost,
            .first = use.time,
            .last = use.time,
            .scope = {},
            .resource = {},
            .terms = use.terms};
}

Tally& add_to_tally(Tally& row, const CountedUse& use) {
    row.count += 1;
    row.spent += use.spends ? 1 : 0;
    row.cost += use.cost;
    row.first = std::min(row.first, use.time);
    row.last = std::max(row.last, use.time);
    return row;
}

// What one thread has counted.
struct Counted : Tallies {
    boost::unordered_flat_map<const KeyEntry*, RowsOfKey> keys;
    // The places of the rows after each key's first one. Most keys have none.
    boost::unordered_flat_map<Fold, std::size_t, FoldHash> further;
    std::vector<UseRow> each;

    // Most checks ask for what the one before did, and share its text.
    TextRange keep(std::string_view wanted, TextRange before) {
        if (text(before) == wanted) return before;
        const TextRange range{texts.size(), wanted.size()};
        texts += wanted;
        return range;
    }

    Tally& add_row(const CountedUse& use, std::string_view scope, std::string_view resource) {
        Tally tally = tally_of(use);
        tally.scope = keep(scope, rows.empty() ? TextRange{} : rows.back().scope);
        tally.resource = keep(resource, rows.empty() ? TextRange{} : rows.back().resource);
        return rows.emplace_back(tally);
    }

    // Only a key that has many rows itself loses detail when the thread has too many.
    bool has_room_for(const RowsOfKey& key) const {
        const bool has_many = key.count >= use_rows_per_key_max;
        return further.size() < (has_many ? use_rows_per_thread_max : further_rows_max);
    }

    Tally& fold(const CountedUse& use, std::string_view scope, std::string_view resource) {
        RowsOfKey& key = keys[use.key];
        if (key.count == 0) {
            key = {.first = static_cast<std::uint32_t>(rows.size()), .count = 1};
            return add_row(use, scope, resource);
        }
        Tally& first = rows[key.first];
        if (first.secret_version == use.secret_version && first.outcome == use.outcome &&
            text(first.scope) == scope && text(first.resource) == resource &&
            first.terms == use.terms &&
            (first.last == use.time || billing_slot(first.last) == billing_slot(use.time)))
            return add_to_tally(first, use);

        Fold wanted{use.key, use.secret_version, use.outcome, hash_of(scope, resource),
                    billing_slot(use.time), use.terms};
        if (!has_room_for(key) && !further.contains(wanted)) {
            scope = other_scope;
            resource = {};
            wanted.texts = hash_of(scope, resource);
        }
        const auto [place, is_new] = further.try_emplace(wanted, rows.size());
        if (!is_new) return add_to_tally(rows[place->second], use);
        key.count += 1;
        return add_row(use, scope, resource);
    }

    // The names are part of the terms, so that no fold joins checks that differ in them.
    [[gnu::noinline]] void fold_metered(CountedUse use, std::string_view resource) {
        const RowMeters& own = *use.meters;
        const std::hash<std::string> hash;
        std::uint64_t names = own.exceeded.empty() ? 0 : ~hash(own.exceeded);
        for (const MeterUse& one : own.uses) names = names * 31 + hash(one.meter);
        use.terms ^= names & ~(overdrawn_terms | derived_terms);
        Tally& tally = fold(use, use.scope, resource);
        if (tally.uses > 0 || tally.names_limit)
            return add_meter_uses(std::span(uses).subspan(tally.first_use, tally.uses), own.uses);
        tally.first_use = static_cast<std::uint32_t>(uses.size());
        tally.uses = static_cast<std::uint16_t>(own.uses.size());
        tally.names_limit = !own.exceeded.empty();
        for (const MeterUse& one : own.uses) uses.push_back(one);
        if (tally.names_limit) uses.push_back({own.exceeded});
    }

    // Keeps its memory while the load lasts, because growing it again would hold up checks.
    void clear() {
        const std::size_t used =
            rows.size() * sizeof(Tally) + each.size() * sizeof(UseRow) + texts.size();
        const std::size_t held =
            rows.capacity() * sizeof(Tally) + each.capacity() * sizeof(UseRow) + texts.capacity();
        if (held > std::max(8 * used, idle_bytes_kept_max)) {
            *this = {};
            texts.shrink_to_fit();
        }
        rows.clear();
        keys.clear();
        further.clear();
        texts.clear();
        uses.clear();
        each.clear();
    }
};

}  // namespace

struct UseBatcher::Shard {
    std::atomic_flag busy;
    Counted now;    // guarded by it
    Counted taken;  // of `take` alone, which gives it back empty
    std::uint64_t checks = 0;  // guarded by `busy`

    void lock() {
        while (busy.test_and_set(std::memory_order_acquire)) std::this_thread::yield();
    }
    void unlock() { busy.clear(std::memory_order_release); }

    void count(const CountedUse& use, UsageDetail detail) {
        const bool allowed = use.outcome == Outcome::valid;
        const std::string_view resource = allowed ? use.resource : std::string_view{};
        checks += 1;
        if (detail == UsageDetail::each && now.each.size() < use_rows_per_thread_max) {
            UseRow& row = now.each.emplace_back();
            fill(row, tally_of(use), use.scope, resource);
            if (use.address) row.address = to_text(*use.address);
            if (use.meters) row.meters.edit() = *use.meters;
        } else if (use.meters) {
            now.fold_metered(use, resource);
        } else {
            now.fold(use, use.scope, resource);
        }
    }
};

UseBatcher::UseBatcher(std::size_t threads, UsageDetail detail) : detail_(detail) {
    for (std::size_t i = 0; i < threads; ++i) shards_.push_back(std::make_unique<Shard>());
}

UseBatcher::~UseBatcher() = default;

void UseBatcher::count(std::size_t thread, const CountedUse& use) {
    Shard& shard = *shards_[thread];
    const std::scoped_lock lock(shard);
    shard.count(use, detail_);
}

Payment UseBatcher::count_if_paid(std::size_t thread, CountedUse use, std::span<Payer> payers,
                                  const BalanceWatch* watch) {
    Shard& shard = *shards_[thread];
    const std::scoped_lock lock(shard);
    const Payment payment = overdrafts_.pay(payers, use.time, watch);
    if (payment.kind != Payment::Kind::paid) return payment;
    use.terms = overdraft_terms(payers, use.terms);
    if (use.is_leased) use.terms &= ~overdrawn_terms;
    shard.count(use, detail_);
    return payment;
}

std::size_t UseBatcher::rows_waiting() const {
    std::size_t rows = 0;
    for (const auto& shard : shards_) {
        shard->lock();
        rows += shard->now.rows.size() + shard->now.each.size();
        shard->unlock();
    }
    return rows;
}

std::uint64_t UseBatcher::checks_counted() const {
    std::uint64_t checks = 0;
    for (const auto& shard : shards_) {
        shard->lock();
        checks += shard->checks;
        shard->unlock();
    }
    return checks;
}

// Leaves the unfolded rows in each shard's `taken`.
std::vector<UseRow> UseBatcher::take_folded(const RowSink& early) {
    std::vector<const Tallies*> taken;
    // All threads stand still for the seal, so that it covers exactly the checks that are taken.
    for (const auto& shard : shards_) shard->lock();
    overdrafts_.seal();
    for (const auto& shard : shards_) {
        std::swap(shard->now, shard->taken);
        shard->unlock();
        taken.push_back(&shard->taken);
    }
    return rows_of(taken, early);
}

void UseBatcher::take_into(FlushParts& parts) {
    parts.add(take_folded({}));
    for (const auto& shard : shards_) {
        const std::size_t single = shard->taken.each.size();
        parts.add_in_order(std::exchange(shard->taken.each, {}));
        shard->taken.clear();
        // Growing it row by row would hold up checks.
        shard->taken.each.reserve(std::min(2 * single, use_rows_per_thread_max));
    }
}

std::vector<UseRow> UseBatcher::take(const RowSink& early) {
    std::vector<UseRow> folded = take_folded(early);
    std::size_t single = 0;
    for (const auto& shard : shards_) single += shard->taken.each.size();
    folded.reserve(folded.size() + single);
    for (const auto& shard : shards_) {
        std::ranges::move(shard->taken.each, std::back_inserter(folded));
        shard->taken.clear();
    }
    return folded;
}

}}  // namespace keyledger::replication
