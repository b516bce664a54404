#pragma once
// Finds the next batch of a group's feed in the log, and leaves out what the group may not see.

#include "ledger/log/event_log.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/tables/tables.hpp"
#include "replication/edges/feed_messages.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace keyledger { inline namespace replication {

// One thread at a time; `log` and `tables` outlive it.
class FeedSearch {
public:
    // `after` is between the feed's beginning and its head.
    FeedSearch(const EventLog& log, const Tables& tables, GroupFeed feed, FeedPosition after);

    // Does a slice of the work. Returns false when the batch is complete.
    bool go_on();

    // It ends before the first event that can't be read, so it may be empty.
    FeedBatch& batch() { return batch_; }
    const FeedPosition& end() const { return end_; }
    // Keys of `system` are judged as they are now. So the batch is right only if the feed has not
    // restarted by the time this event is applied.
    std::uint64_t newest_read() const { return newest_read_; }

private:
    bool is_in_feed(const Event& event);
    void add(const Event& event, StoredEvent stored);
    std::vector<ErasedKey> own_part_of(const ValuesErased& erased) const;

    const EventLog& log_;
    const Tables& tables_;
    GroupFeed feed_;
    IndexCursor cursor_;
    FeedBatch batch_;
    FeedPosition end_;
    Stream last_stream_;
    std::uint64_t next_seq_, newest_read_ = 0;
    std::size_t bytes_ = 0;
};

}}  // namespace keyledger::replication
