#pragma once
// Finds events by type, workspace, actor and time, and sums the usage of each workspace.
//
// The index covers the events before end(). Its newest segments are in memory, and a start derives
// them from the events again. So a crash, an old ledger and a ledger that an older program has
// served meanwhile are all the same case: the index is behind, and catches up.

#include "projections/indexes/index_segment.hpp"

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <vector>

namespace keyledger { inline namespace projections {

// All events of a term within `covered`, in ascending order.
struct ListedEvents {
    SeqRange covered;
    std::vector<std::uint64_t> seqs;
};

// Any thread may use it. The lock is never held while the disk is read.
class EventIndex {
public:
    // Until this call the index is empty, and accepts nothing. `log` outlives all later calls.
    void open(const EventLog& log, std::uint64_t stored_end);

    std::uint64_t end() const { return end_.load(); }
    bool is_next(std::uint64_t seq) const { return log_.load() != nullptr && seq == end(); }

    // Ignores an entry that isn't the next one, so two threads may offer the same events. Also
    // ignores it while too many segments wait to be stored.
    void add(const IndexEntry& entry);

    // Passes the rows of the oldest full segment to `write`, which writes all or none and returns
    // which it did. True if a segment was stored. One thread at a time.
    bool store_segment(const std::function<bool(const std::vector<Row>&)>& write);

    // These cover the first or the last part of `range`, which isn't empty and ends by end().
    ListedEvents first_of(const IndexTerm& term, SeqRange range) const;
    ListedEvents last_of(const IndexTerm& term, SeqRange range) const;

    // The first event that is later than `time`. If the index has none, `seq` is its end.
    struct TimeBound {
        std::uint64_t seq = 0;
        bool is_found = false;
    };
    TimeBound first_after(Timestamp time) const;

    // Nothing unless the index has the event `applied`. `workspace` is a WorkspaceEntry::number,
    // but not that of `system`. The buckets begin in [since, until).
    std::optional<UsageBuckets> usage(std::size_t workspace, BucketWidth width, Timestamp since,
                                      Timestamp until, std::uint64_t applied) const;

private:
    ListedEvents unstored(const IndexTerm& term, SeqRange range) const;

    std::atomic<const EventLog*> log_{nullptr};
    std::atomic<std::uint64_t> end_{0};

    mutable std::mutex mutex_;  // guards what follows
    std::uint64_t stored_end_ = 0;
    std::deque<IndexSegment> segments_;  // from stored_end_ on; a full one no longer changes
};

}}  // namespace keyledger::projections
