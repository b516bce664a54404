#pragma once
// Adds the events that the event index and the usage index lack, and stores their rows.

#include "ledger/base/periodic_thread.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/tables/index_feed.hpp"
#include "projections/tables/tables.hpp"
#include "projections/usage/usage_index.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <cstdint>
#include <functional>

namespace keyledger { inline namespace replication {

// Runs a thread until it is destroyed, which must be before the sequencer stops. `room` says how
// many bytes may be written now.
class IndexBuilder {
public:
    IndexBuilder(EventLog& log, const Tables& tables, UsageIndex& usage, Sequencer& sequencer,
                 std::function<std::uint64_t()> room);
    ~IndexBuilder();
    IndexBuilder(const IndexBuilder&) = delete;
    IndexBuilder& operator=(const IndexBuilder&) = delete;

private:
    PeriodicThread::Next step();
    bool open();
    bool store_rows();
    bool write(const RowChanges& changes);

    EventLog& log_;
    const Tables& tables_;
    UsageIndex& usage_;
    Sequencer& sequencer_;
    std::function<std::uint64_t()> room_;
    std::optional<IndexFeed> feed_;  // once the index is open
    PeriodicThread thread_{"index", Pace::patient};
};

}}  // namespace keyledger::replication
