#include "replication/sequencer/use_batcher.hpp"

#include "ledger/base/thread_pace.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <atomic>
#include <bitset>
#include <cstddef>
#include <functional>
#include <iterator>
#include <span>
#include <string>
#include <thread>
#include <tuple>
#include <utility>

namespace keyledger::inline replication {
namespace {

constexpr std::string_view other_scope = "other";
constexpr std::size_t rows_kept_max = 32'768;
constexpr std::size_t rows_prefetched = 8;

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

void add(UseRow& row, const UseRow& more) {
    row.count += more.count;
    row.spent += more.spent;
    row.cost += more.cost;
    row.first = std::min(row.first, more.first);
    row.last = std::max(row.last, more.last);
}

// A part of Counted::texts.
struct TextRange {
    std::size_t begin = 0, size = 0;
};

// The checks of one fold. A third of a UseRow's size and without strings, so that counting and
// sorting touch little memory.
struct Tally {
    KeyId key;
    std::uint32_t secret_version;
    Outcome outcome;
    std::uint32_t count, spent;
    std::uint64_t cost;
    Timestamp first, last;
    TextRange scope, resource;
};

void fill(UseRow& row, const Tally& tally, std::string_view scope, std::string_view resource) {
    row.key = tally.key;
    row.secret_version = tally.secret_version;
    row.outcome = tally.outcome;
    row.scope.append(scope);
    if (!resource.empty()) row.resource.append(resource);
    row.count = tally.count;
    row.spent = tally.spent;
    row.cost = tally.cost;
    row.first = tally.first;
    row.last = tally.last;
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

// All but the counts: rows that differ in nothing else are one.
auto look_of(const UseRow& row) {
    return std::tie(row.key, row.outcome, row.scope, row.resource, row.secret_version);
}

// Where the rows are, in the order of their keys; those that look alike, of several threads, have
// become one.
void sort_and_merge(std::vector<UseRow*>& rows) {
    std::ranges::sort(rows, {}, [](const UseRow* row) { return look_of(*row); });
    std::size_t kept = 0;
    for (UseRow* row : rows) {
        if (kept > 0 && look_of(*rows[kept - 1]) == look_of(*row)) {
            add(*rows[kept - 1], *row);
        } else {
            rows[kept++] = row;
        }
    }
    rows.resize(kept);
}

// The rows of one key, those that say most first. Where they are too many, the last ones become one
// row an outcome.
void append_folded(std::vector<UseRow>& out, std::span<UseRow*> rows) {
    if (rows.size() == 1) {
        out.push_back(std::move(*rows.front()));
        return;
    }
    std::ranges::stable_sort(rows, std::greater(), &UseRow::count);
    std::bitset<256> outcomes;
    for (const UseRow* row : rows) outcomes.set(static_cast<std::size_t>(row->outcome));
    const bool fits = rows.size() <= use_rows_per_key_max;
    const std::size_t kept = fits ? rows.size() : use_rows_per_key_max - outcomes.count();
    for (UseRow* row : rows.first(kept)) out.push_back(std::move(*row));
    const auto others = static_cast<std::ptrdiff_t>(out.size());
    for (UseRow* row : rows.subspan(kept)) {
        const auto same = std::find_if(out.begin() + others, out.end(), [&](const UseRow& other) {
            return other.outcome == row->outcome;
        });
        if (same != out.end()) {
            add(*same, *row);
            continue;
        }
        row->scope = other_scope;
        row->resource.clear();
        out.push_back(std::move(*row));
    }
}

// What one thread has counted.
struct Counted {
    std::vector<Tally> rows;
    Places places;  // of the rows, each another fold
    std::string texts;
    std::vector<UseRow> each;

    std::string_view text(TextRange range) const {
        return {texts.data() + range.begin, range.size};
    }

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

// What is sorted: with the key at hand, a comparison follows no pointer.
struct TallyRef {
    std::uint64_t key_high, key_low;
    const Tally* tally;
    const Counted* counted;

    bool has_key_of(const TallyRef& other) const {
        return key_high == other.key_high && key_low == other.key_low;
    }
    void append_to(std::vector<UseRow>& out) const {
        fill(out.emplace_back(), *tally, counted->text(tally->scope),
             counted->text(tally->resource));
    }
};

// `refs` are sorted by key.
void append_rows(std::vector<UseRow>& out, std::span<const TallyRef> refs) {
    std::vector<UseRow> of_key;
    std::vector<UseRow*> merged;
    while (!refs.empty()) {
        if (refs.size() > rows_prefetched) {
            __builtin_prefetch(&refs[rows_prefetched].tally->key);
            __builtin_prefetch(&refs[rows_prefetched].tally->resource);
        }
        std::size_t count = 1;
        while (count < refs.size() && refs[count].has_key_of(refs.front())) ++count;
        if (count == 1) {
            refs.front().append_to(out);
        } else {
            of_key.clear();
            merged.clear();
            for (const TallyRef& ref : refs.first(count)) ref.append_to(of_key);
            for (UseRow& row : of_key) merged.push_back(&row);
            sort_and_merge(merged);
            append_folded(out, merged);
        }
        refs = refs.subspan(count);
    }
}

}  // namespace

struct UseBatcher::Shard {
    std::atomic_flag busy;
    Counted now;    // guarded by it
    Counted taken;  // of `take` alone, which gives it back empty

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

std::vector<UseRow> UseBatcher::take() {
    std::size_t tallies = 0, single = 0;
    for (const auto& shard : shards_) {
        shard->lock();
        std::swap(shard->now, shard->taken);
        shard->unlock();
        tallies += shard->taken.rows.size();
        single += shard->taken.each.size();
    }
    std::vector<TallyRef> refs;
    refs.reserve(tallies);
    for (const auto& shard : shards_) {
        for (const Tally& tally : shard->taken.rows) {
            const Uuid& key = tally.key.uuid;
            refs.push_back({half(key, 0), half(key, 1), &tally, &shard->taken});
        }
    }
    std::ranges::sort(refs, [](const TallyRef& left, const TallyRef& right) {
        return left.key_high != right.key_high ? left.key_high < right.key_high
                                               : left.key_low < right.key_low;
    });
    give_way();
    std::vector<UseRow> folded;
    folded.reserve(tallies + single);
    append_rows(folded, refs);
    for (const auto& shard : shards_) {
        std::ranges::move(shard->taken.each, std::back_inserter(folded));
        shard->taken.clear();
    }
    return folded;
}

}  // namespace keyledger::inline replication
