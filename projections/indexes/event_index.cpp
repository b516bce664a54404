#include "projections/indexes/event_index.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/log/read_watch.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <numeric>

namespace keyledger { inline namespace projections {
namespace {

// Bounds the memory while the disk has no room.
constexpr std::size_t unstored_segments_max = 64;
// Enough for a usual page.
constexpr std::size_t seqs_per_read = 128;

// Stands in for a list that can't be read, so that no cursor skips an event.
ListedEvents every_event_in(SeqRange range) {
    ListedEvents all{range, std::vector<std::uint64_t>(range.until - range.from)};
    std::iota(all.seqs.begin(), all.seqs.end(), range.from);
    return all;
}

}  // namespace

void EventIndex::open(const EventLog& log, std::uint64_t stored_end) {
    const std::scoped_lock lock(mutex_);
    stored_end_ = stored_end;
    log_.store(&log);
    end_.store(stored_end);
}

void EventIndex::add(const IndexEntry& entry) {
    const std::scoped_lock lock(mutex_);
    if (!is_next(entry.seq)) return;
    if (entry.seq % events_per_segment == 0) {
        if (segments_.size() == unstored_segments_max) return;
        segments_.emplace_back(entry.seq);
    }
    segments_.back().add(entry);
    end_.store(entry.seq + 1);
}

bool EventIndex::store_segment(const std::function<bool(const std::vector<Row>&)>& write) {
    std::unique_lock lock(mutex_);
    if (segments_.empty() || !segments_.front().is_full()) return false;
    IndexSegment& oldest = segments_.front();
    lock.unlock();
    if (!write(oldest.rows(*log_.load()))) return false;
    lock.lock();
    const IndexSegment stored = std::move(oldest);  // freed without the lock
    segments_.pop_front();
    stored_end_ = stored.end();
    lock.unlock();
    return true;
}

// Covers the end of `range`, as far as that is in memory.
ListedEvents EventIndex::unstored(const IndexTerm& term, SeqRange range) const {
    const std::scoped_lock lock(mutex_);
    ListedEvents found{{std::clamp(stored_end_, range.from, range.until), range.until}, {}};
    for (const IndexSegment& segment : segments_)
        segment.append_seqs(found.seqs, term, found.covered);
    return found;
}

ListedEvents EventIndex::first_of(const IndexTerm& term, SeqRange range) const {
    ListedEvents newest = unstored(term, range);
    if (newest.covered == range) return newest;
    ListedEvents found{range, {}};
    const ReadWatch reads;
    log_.load()->rows(Family::index, list_row_key(term, range.from),
                      list_row_key(term, newest.covered.from - 1) + '\0',
                      [&](std::string_view key, std::string_view value) {
                          for (const std::uint64_t seq : listed_events(key, value))
                              if (seq >= range.from && seq < range.until) found.seqs.push_back(seq);
                          return found.seqs.size() < seqs_per_read;
                      });
    if (reads.has_failed())
        return every_event_in({range.from, std::min(range.until, range.from + seqs_per_read)});
    if (found.seqs.size() >= seqs_per_read)
        found.covered.until = found.seqs.back() + 1;
    else
        found.seqs.insert(found.seqs.end(), newest.seqs.begin(), newest.seqs.end());
    return found;
}

ListedEvents EventIndex::last_of(const IndexTerm& term, SeqRange range) const {
    ListedEvents found = unstored(term, range);
    if (found.covered == range || found.seqs.size() >= seqs_per_read) return found;
    const auto prepend = [&](std::string_view key, std::string_view value) {
        std::vector<std::uint64_t> seqs = listed_events(key, value);
        std::erase_if(seqs, [&](auto seq) { return seq < range.from || seq >= range.until; });
        found.seqs.insert(found.seqs.begin(), seqs.begin(), seqs.end());
        return found.seqs.size() < seqs_per_read;
    };
    const ReadWatch reads;
    log_.load()->rows_backward(Family::index, list_row_key(term, range.from),
                               list_row_key(term, found.covered.from - 1) + '\0', prepend);
    if (reads.has_failed()) {
        const auto count = std::min<std::uint64_t>(range.until - range.from, seqs_per_read);
        return every_event_in({range.until - count, range.until});
    }
    found.covered.from = found.seqs.size() >= seqs_per_read ? found.seqs.front() : range.from;
    return found;
}

EventIndex::TimeBound EventIndex::first_after(Timestamp time) const {
    TimeBound bound;
    {
        const std::scoped_lock lock(mutex_);
        bound.seq = stored_end_;
        for (const IndexSegment& segment : segments_) {
            bound.seq = segment.first_after(time);
            bound.is_found = bound.seq < segment.end();
            if (bound.is_found) break;
        }
        if (bound.seq > stored_end_ || stored_end_ == 0) return bound;
    }
    const std::optional<std::uint64_t> stored = first_stored_after(*log_.load(), time);
    return stored ? TimeBound{*stored, true} : bound;
}

std::optional<UsageBuckets> EventIndex::usage(std::size_t workspace, BucketWidth width,
                                              Timestamp since, Timestamp until,
                                              std::uint64_t applied) const {
    if (end() <= applied) return {};
    const EventLog& log = *log_.load();
    const auto number = static_cast<std::uint32_t>(workspace);
    // Where a rule has removed the details, summaries state whole days.
    const Timestamp details_from = removed_uses(log).before;
    std::vector<BucketRange> ranges{{width, std::max(since, details_from), until}};
    if (width == BucketWidth::day && since < details_from)
        ranges.push_back({BucketWidth::stated_day, since, std::min(until, details_from)});
    // A segment that is stored meanwhile must count exactly once.
    constexpr int attempts_max = 8;
    for (int attempt = 0; attempt < attempts_max; ++attempt) {
        UsageBuckets sums;
        const std::uint64_t rows_end = claimed_index_end(log);
        for (const BucketRange& range : ranges) add_stored_usage(sums, log, number, range);
        if (claimed_index_end(log) != rows_end) continue;
        const std::scoped_lock lock(mutex_);
        if (stored_end_ > rows_end) continue;
        for (const IndexSegment& segment : segments_) {
            if (segment.begin() < rows_end) continue;
            for (const BucketRange& range : ranges) segment.add_usage(sums, number, range);
        }
        return sums;
    }
    return {};
}

}}  // namespace keyledger::projections
