#include "replication/sequencer/use_batcher.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <functional>
#include <iterator>
#include <string>
#include <thread>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t rows_kept_max = 32'768;

// Checks with the same fold are one row.
struct Fold {
    const KeyEntry* key;
    std::uint32_t secret_version;
    Outcome outcome;
    std::uint64_t texts;  // hash of scope and resource
    friend bool operator==(const Fold&, const Fold&) = default;
};

struct FoldHash {
    using is_avalanching = void;
    std::size_t operator()(const Fold& fold) const noexcept {
        const auto address = reinterpret_cast<std::uintptr_t>(fold.key);
        std::uint64_t hash = (address ^ fold.texts ^ fold.secret_version) * 0x9e3779b97f4a7c15U;
        hash ^= hash >> 32;
        return (hash + static_cast<std::uint64_t>(fold.outcome)) * 0xd6e8feb86659fd93U;
    }
};

using Places = boost::unordered_flat_map<Fold, std::size_t, FoldHash>;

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
            .resource = {}};
}

// What one thread has counted.
struct Counted : Tallies {
    Places places;  // of the rows, each another fold
    std::vector<UseRow> each;

    // Most checks ask for what the one before did, and share its text.
    TextRange keep(std::string_view wanted, TextRange before) {
        if (text(before) == wanted) return before;
        const TextRange range{texts.size(), wanted.size()};
        texts += wanted;
        return range;
    }

    void add_row(const CountedUse& use, std::string_view scope, std::string_view resource) {
        Tally tally = tally_of(use);
        tally.scope = keep(scope, rows.empty() ? TextRange{} : rows.back().scope);
        tally.resource = keep(resource, rows.empty() ? TextRange{} : rows.back().resource);
        rows.push_back(tally);
    }

    // Keeps its memory, unless it was of a rush.
    void clear() {
        const std::size_t other_bytes = each.capacity() * sizeof(UseRow) + texts.capacity();
        if (rows.capacity() > rows_kept_max || other_bytes > rows_kept_max * sizeof(Tally)) {
            *this = {};
            texts.shrink_to_fit();
        }
        rows.clear();
        places.clear();
        texts.clear();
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
};

UseBatcher::UseBatcher(std::size_t threads, UsageDetail detail) : detail_(detail) {
    for (std::size_t i = 0; i < threads; ++i) shards_.push_back(std::make_unique<Shard>());
}

UseBatcher::~UseBatcher() = default;

void UseBatcher::count(std::size_t thread, const CountedUse& use) {
    const bool allowed = use.outcome == Outcome::valid;
    std::string_view scope = use.scope;
    std::string_view resource = allowed ? use.resource : std::string_view{};
    Shard& shard = *shards_[thread];
    shard.lock();
    shard.checks += 1;
    Counted& counted = shard.now;
    if (detail_ == UsageDetail::each && counted.each.size() < use_rows_per_thread_max) {
        UseRow& row = counted.each.emplace_back();
        fill(row, tally_of(use), scope, resource);
        if (use.address) row.address = to_text(*use.address);
        shard.unlock();
        return;
    }
    if (counted.rows.size() >= use_rows_per_thread_max) {
        scope = other_scope;
        resource = {};
    }
    const Fold fold{use.key, use.secret_version, use.outcome, hash_of(scope, resource)};
    const auto [place, is_new] = counted.places.try_emplace(fold, counted.rows.size());
    if (is_new) {
        counted.add_row(use, scope, resource);
    } else {
        Tally& row = counted.rows[place->second];
        row.count += 1;
        row.spent += use.spends ? 1 : 0;
        row.cost += use.cost;
        row.first = std::min(row.first, use.time);
        row.last = std::max(row.last, use.time);
    }
    shard.unlock();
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

std::vector<UseRow> UseBatcher::take() {
    std::vector<const Tallies*> taken;
    std::size_t single = 0;
    for (const auto& shard : shards_) {
        shard->lock();
        std::swap(shard->now, shard->taken);
        shard->unlock();
        taken.push_back(&shard->taken);
        single += shard->taken.each.size();
    }
    std::vector<UseRow> folded = rows_of(taken);
    folded.reserve(folded.size() + single);
    for (const auto& shard : shards_) {
        std::ranges::move(shard->taken.each, std::back_inserter(folded));
        shard->taken.clear();
    }
    return folded;
}

}}  // namespace keyledger::replication
