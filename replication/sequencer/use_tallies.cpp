#include "replication/sequencer/use_tallies.hpp"

#include "ledger/base/thread_pace.hpp"
#include "replication/leases/overdrafts.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t rows_prefetched = 8;
constexpr std::size_t early_rows = 4096;
// Sorting and folding a second's rows takes many milliseconds, which checks must not wait for.
constexpr std::size_t comparisons_per_turn = 8192, tallies_per_turn = 512;

void add(UseRow& row, const UseRow& more) {
    row.count += more.count;
    row.spent += more.spent;
    row.cost += more.cost;
    row.first = std::min(row.first, more.first);
    row.last = std::max(row.last, more.last);
    if (more.meters) add_meter_uses(row.meters.edit().uses, more.meters->uses);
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
// row for each outcome and token.
void append_folded(std::vector<UseRow>& out, std::span<UseRow*> rows) {
    if (rows.size() == 1) {
        out.push_back(std::move(*rows.front()));
        return;
    }
    std::ranges::stable_sort(rows, std::greater(), &UseRow::count);
    std::size_t kept = rows.size();
    if (kept > use_rows_per_key_max) {
        std::set<std::pair<Outcome, std::uint32_t>> kinds;
        for (const UseRow* row : rows) kinds.emplace(row->outcome, row->secret_version);
        kept = use_rows_per_key_max - std::min(kinds.size(), use_rows_per_key_max);
    }
    for (UseRow* row : rows.first(kept)) out.push_back(std::move(*row));
    const auto others = static_cast<std::ptrdiff_t>(out.size());
    for (UseRow* row : rows.subspan(kept)) {
        const auto same = std::find_if(out.begin() + others, out.end(), [&](const UseRow& other) {
            return other.outcome == row->outcome && other.secret_version == row->secret_version;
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

// The rows of one key. Each billing slot is merged on its own.
void append_by_slot(std::vector<UseRow>& out, std::vector<UseRow>& rows,
                    std::vector<UseRow*>& merged) {
    const auto slot_of_row = [](const UseRow& row) { return billing_slot(row.last); };
    while (!rows.empty()) {
        const auto slot = slot_of_row(*std::ranges::min_element(rows, {}, &UseRow::last));
        const auto first = std::partition(
            rows.begin(), rows.end(), [&](const UseRow& row) { return slot_of_row(row) != slot; });
        merged.clear();
        for (UseRow& row : std::span(first, rows.end())) merged.push_back(&row);
        sort_and_merge(merged);
        append_folded(out, merged);
        rows.erase(first, rows.end());
    }
}

// What is sorted: with the key at hand, a comparison follows no pointer.
struct TallyRef {
    std::uint64_t key_high, key_low;
    const Tally* tally;
    const Tallies* counted;

    bool has_key_of(const TallyRef& other) const {
        return key_high == other.key_high && key_low == other.key_low;
    }
    void append_to(std::vector<UseRow>& out) const {
        fill(out.emplace_back(), *tally, counted->text(tally->scope),
             counted->text(tally->resource));
        if (tally->uses == 0 && !tally->names_limit) return;
        const auto uses = std::span(counted->uses).subspan(tally->first_use);
        RowMeters& meters = out.back().meters.edit();
        for (const MeterUse& use : uses.first(tally->uses)) meters.uses.push_back(use);
        if (tally->names_limit) meters.exceeded = uses[tally->uses].meter;
    }
};

// The tallies of one key. A row is charged to one window, one account and one set of meters, so
// those of different terms stay apart. The oldest come first.
void append_by_terms(std::vector<UseRow>& out, std::span<TallyRef> refs, std::vector<UseRow>& rows,
                     std::vector<UseRow*>& merged) {
    std::ranges::sort(
        refs, {}, [](const TallyRef& ref) { return std::tie(ref.tally->terms, ref.tally->first); });
    thread_local std::vector<std::span<TallyRef>> groups;
    groups.clear();
    for (std::size_t begin = 0, end = 1; begin < refs.size(); ++end) {
        if (end < refs.size() && refs[end].tally->terms == refs[begin].tally->terms) continue;
        groups.push_back(refs.subspan(begin, end - begin));
        begin = end;
    }
    std::ranges::sort(groups, {}, [](auto group) { return group.front().tally->first; });
    for (const std::span<TallyRef> group : groups) {
        for (const TallyRef& ref : group) ref.append_to(rows);
        append_by_slot(out, rows, merged);
    }
}

// `refs` are sorted by key.
void append_rows(std::vector<UseRow>& out, std::span<TallyRef> refs, const RowSink& early) {
    std::vector<UseRow> of_key;
    std::vector<UseRow*> merged;
    for (std::size_t keys = 0; !refs.empty(); ++keys) {
        if (keys % tallies_per_turn == 0) give_way();
        if (early && out.size() >= early_rows) {
            early(out);
            out.clear();
        }
        if (refs.size() > rows_prefetched) {
            __builtin_prefetch(&refs[rows_prefetched].tally->key);
            __builtin_prefetch(&refs[rows_prefetched].tally->resource);
        }
        std::size_t count = 1;
        while (count < refs.size() && refs[count].has_key_of(refs.front())) ++count;
        if (count == 1) {
            refs.front().append_to(out);
        } else {
            append_by_terms(out, refs.first(count), of_key, merged);
        }
        refs = refs.subspan(count);
    }
}

}  // namespace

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
    row.overdrawn = (tally.terms & overdrawn_terms) != 0;
    row.derived = (tally.terms & derived_terms) != 0;
}

void add_meter_uses(std::span<MeterUse> sums, std::span<const MeterUse> more) {
    for (std::size_t i = 0; i < std::min(sums.size(), more.size()); ++i) {
        sums[i].units += more[i].units;
        sums[i].places += more[i].places;
    }
}

std::vector<UseRow> rows_of(std::span<const Tallies* const> threads, const RowSink& early) {
    std::size_t count = 0;
    for (const Tallies* thread : threads) count += thread->rows.size();
    std::vector<TallyRef> refs;
    refs.reserve(count);
    for (const Tallies* thread : threads) {
        for (const Tally& tally : thread->rows) {
            refs.push_back({half(tally.key.uuid, 0), half(tally.key.uuid, 1), &tally, thread});
            if (refs.size() % tallies_per_turn == 0) give_way();
        }
    }
    std::size_t comparisons = 0;
    std::ranges::sort(refs, [&comparisons](const TallyRef& left, const TallyRef& right) {
        if (++comparisons % comparisons_per_turn == 0) give_way();
        return left.key_high != right.key_high ? left.key_high < right.key_high
                                               : left.key_low < right.key_low;
    });
    std::vector<UseRow> rows;
    rows.reserve(early ? std::min(count, early_rows + use_rows_per_key_max) : count);
    append_rows(rows, refs, early);
    return rows;
}

}}  // namespace keyledger::replication
