#include "projections/indexes/index_segment.hpp"

#include "ledger/base/byte_reader.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/varint.hpp"
#include "ledger/log/expiry.hpp"
#include "ledger/stored/removed_event.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <numeric>

namespace keyledger { inline namespace projections {
namespace {

// Raise this when the rows change. A start then builds the index again.
constexpr char index_layout = 2;

static_assert(stored_kinds < static_cast<std::size_t>(EventClass::lasting));

std::string index_key(IndexRow kind) {
    return {static_cast<char>(kind)};
}

std::uint64_t index_milliseconds(Timestamp time) {
    return static_cast<std::uint64_t>(std::max(time, Timestamp{}).time_since_epoch().count());
}

// The workspace takes the place of a key's ID, so that sums expire by the same rule as usage rows.
std::string sum_row_key(std::uint32_t workspace, BucketWidth width, Timestamp start) {
    std::string number;
    append_u32(number, workspace);
    KeyId id;
    std::ranges::copy(number, id.uuid.begin());
    std::string key = index_key(IndexRow::sum);
    append_usage_row_key(key, id, width,
                         std::chrono::ceil<std::chrono::seconds>(std::max(start, Timestamp{})));
    return key;
}

std::string times_row_key(std::uint64_t last_time, std::uint64_t end) {
    std::string key = index_key(IndexRow::times);
    append_u64(key, last_time);
    append_u64(key, end);
    return key;
}

std::string end_row_value(std::uint64_t end, const Digest& last_leaf) {
    std::string value{index_layout};
    append_u64(value, end);
    return value.append(view_of(last_leaf));
}

}  // namespace

EventClass class_of(const EventBody& body) {
    return static_cast<EventClass>(body.index());
}

EventClass group_of(EventClass events) {
    static const EventClass checks = class_of(KeysUsed{});
    static const std::array leases{EventClass::leases, class_of(QuotaLeased{}),
                                   class_of(QuotaReturned{}), class_of(UsageReported{}),
                                   class_of(QuotaRecounted{})};
    static const std::array reads{EventClass::reads,           class_of(HistoryRead{}),
                                  class_of(NoticeRaised{}),    class_of(DeliveriesStated{}),
                                  class_of(RequestAnswered{}), EventClass::refusals};
    if (events == checks || events == EventClass::denials || events == EventClass::account_charges)
        return checks;
    if (std::ranges::count(leases, events) > 0) return EventClass::leases;
    return std::ranges::count(reads, events) > 0 ? EventClass::reads : EventClass::lasting;
}

std::optional<Details> details_of(EventClass events) {
    const EventClass group = group_of(events);
    if (group == EventClass::lasting) return {};
    return group == EventClass::reads ? Details::reads : Details::uses;
}

std::size_t IndexSegment::TermHash::operator()(const IndexTerm& term) const noexcept {
    return KeyIdHash{}(term.actor) + KeyIdHash{}(term.account) +
           (std::size_t{term.workspace} << 8) + static_cast<std::size_t>(term.events);
}

void IndexSegment::add(const IndexEntry& entry) {
    assert(entry.seq == end() && !is_full());
    const auto offset = static_cast<std::uint16_t>(times_.size());
    times_.push_back(entry.time);
    last_leaf_ = entry.leaf;
    for (const IndexTerm& term : entry.terms) {
        std::vector<std::uint16_t>& offsets = offsets_[term];
        if (offsets.empty() || offsets.back() != offset) offsets.push_back(offset);
    }
    for (const IndexedUse& use : entry.uses) {
        Sums& sums = sums_[use.workspace];
        const std::pair bucket(use.start, use.width);
        const bool is_newest = !sums.empty() && sums.rbegin()->first == bucket;
        UsageCounts& counts = is_newest ? sums.rbegin()->second : sums[bucket];
        counts.by_outcome.at(static_cast<std::size_t>(use.outcome)) += use.count;
        counts.cost += use.cost;
        counts.refunded += use.refunded;
        counts.excess += use.excess;
    }
}

void IndexSegment::append_seqs(std::vector<std::uint64_t>& seqs, const IndexTerm& term,
                               SeqRange range) const {
    const auto found = offsets_.find(term);
    if (found == offsets_.end()) return;
    const auto seq_of = [this](std::uint16_t offset) { return begin_ + offset; };
    const auto first = std::ranges::lower_bound(found->second, range.from, {}, seq_of);
    const auto last = std::ranges::lower_bound(found->second, range.until, {}, seq_of);
    std::transform(first, last, std::back_inserter(seqs), seq_of);
}

std::uint64_t IndexSegment::first_after(Timestamp time) const {
    const auto later = std::ranges::upper_bound(times_, time);
    return begin_ + static_cast<std::uint64_t>(later - times_.begin());
}

void IndexSegment::add_usage(UsageBuckets& sums, std::uint32_t workspace,
                             const BucketRange& range) const {
    const auto found = sums_.find(workspace);
    if (found == sums_.end()) return;
    const bool is_stated = range.width == BucketWidth::stated_day;
    const Sums& own = found->second;
    for (auto at = own.lower_bound({range.since, BucketWidth::minute}); at != own.end(); ++at) {
        const auto [time, width] = at->first;
        const Timestamp start = bucket_start(time, range.width);
        if (start >= range.until) break;
        if (start >= range.since && (width == BucketWidth::stated_day) == is_stated)
            sums[start].add(at->second);
    }
}

std::vector<Row> IndexSegment::rows(const EventLog& log) const {
    assert(is_full());
    std::vector<Row> rows{
        {Family::index, std::string(index_end_row), end_row_value(end(), last_leaf_)},
        {Family::index, times_row_key(index_milliseconds(times_.back()), end()), {}}};
    std::uint64_t previous = 0;
    const auto append_ascending = [&](std::uint64_t number) {
        append_varint(rows.back().value, number - previous);
        previous = number;
    };
    for (const Timestamp time : times_) append_ascending(index_milliseconds(time));
    for (const auto& [term, offsets] : offsets_) {
        rows.push_back({Family::index, list_row_key(term, begin_), {}});
        previous = 0;
        std::ranges::for_each(offsets, append_ascending);
    }
    for (const auto& of_workspace : sums_) {
        for (const BucketWidth width :
             {BucketWidth::minute, BucketWidth::hour, BucketWidth::day, BucketWidth::stated_day}) {
            UsageBuckets buckets;
            add_usage(buckets, of_workspace.first, {width, Timestamp{}, Timestamp::max()});
            for (const auto& [start, counts] : buckets) {
                // Older programs open this family without a merge operator.
                Row row{Family::index, sum_row_key(of_workspace.first, width, start),
                        encode(counts)};
                if (const auto stored = log.row(Family::index, row.key))
                    row.value = merged_usage(*stored, row.value);
                rows.push_back(std::move(row));
            }
        }
    }
    return rows;
}

std::uint64_t claimed_index_end(const EventLog& log) {
    const std::optional<std::string> row = log.row(Family::index, index_end_row);
    if (!row || row->size() <= u64_bytes) return 0;
    return load_u64(std::string_view(*row).substr(1, u64_bytes));
}

std::uint64_t stored_index_end(const EventLog& log) {
    const std::uint64_t end = claimed_index_end(log);
    if (end == 0 || end > log.next_seq() || end % events_per_segment != 0) return 0;
    const std::optional<StoredEvent> last = log.read(end - 1);
    const std::optional<std::string> row = log.row(Family::index, index_end_row);
    return last && row == end_row_value(end, stored_leaf_hash(last->leaf)) ? end : 0;
}

std::string list_row_key(const IndexTerm& term, std::uint64_t seq) {
    IndexRow kind = IndexRow::lasting_list;
    if (const auto details = details_of(term.events))
        kind = *details == Details::uses ? IndexRow::uses_list : IndexRow::reads_list;
    std::string key = index_key(kind);
    append_u32(key, term.workspace);
    // A row's key has room for one ID.
    const KeyId& id = term.events == EventClass::account_charges ? term.account : term.actor;
    key.append(id.uuid.begin(), id.uuid.end());
    key += static_cast<char>(term.events);
    append_u64(key, (seq / events_per_segment + 1) * events_per_segment);
    return key;
}

SeqRange segment_of_row(std::string_view key) {
    if (key.size() < u64_bytes) return {};
    const std::uint64_t end = load_u64(key.substr(key.size() - u64_bytes));
    return {end - std::min(end, events_per_segment), end};
}

std::vector<std::uint64_t> listed_events(std::string_view key, std::string_view value) {
    const SeqRange segment = segment_of_row(key);
    std::vector<std::uint64_t> seqs;
    seqs.reserve(value.size());
    ByteReader in(value);
    for (std::uint64_t seq = segment.from; !in.at_end() || seqs.empty();) {
        const std::uint64_t distance = in.number();
        if (in.failed() || distance >= segment.until - seq) {
            seqs.resize(segment.until - segment.from);
            std::iota(seqs.begin(), seqs.end(), segment.from);
            break;
        }
        seqs.push_back(seq += distance);
    }
    return seqs;
}

std::optional<std::uint64_t> first_stored_after(const EventLog& log, Timestamp time) {
    const std::uint64_t asked = index_milliseconds(time);
    std::optional<std::uint64_t> found;
    log.rows(Family::index, times_row_key(asked + 1, 0), times_row_key(~std::uint64_t{0}, 0),
             [&](std::string_view key, std::string_view value) {
                 std::uint64_t seq = segment_of_row(key).from, reached = 0;
                 for (ByteReader in(value); !in.at_end();) {
                     reached += in.number();
                     if (in.failed() || reached > asked) break;
                     ++seq;
                 }
                 found = seq;
                 return false;
             });
    return found;
}

void add_stored_usage(UsageBuckets& sums, const EventLog& log, std::uint32_t workspace,
                      const BucketRange& range) {
    log.rows(Family::index, sum_row_key(workspace, range.width, range.since),
             sum_row_key(workspace, range.width, range.until),
             [&](std::string_view key, std::string_view value) {
                 const auto bucket = parse_usage_row_key(key.substr(1));
                 const auto counts = decode_usage_counts(value);
                 if (bucket && counts) sums[bucket->start].add(*counts);
                 return true;
             });
}

}}  // namespace keyledger::projections
