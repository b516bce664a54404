#pragma once
// Adds the events that the event index lacks, and stores its full segments.

#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <cstdint>
#include <functional>
#include <thread>

namespace keyledger { inline namespace replication {

// Runs a thread until it is destroyed, which must be before the sequencer stops. `room` says how
// many bytes may be written now.
class IndexBuilder {
public:
    IndexBuilder(EventLog& log, const Tables& tables, Sequencer& sequencer,
                 std::function<std::uint64_t()> room);

private:
    void run(const std::stop_token& stop);
    bool open();
    void store_segments();
    bool write(const RowChanges& changes);

    EventLog& log_;
    const Tables& tables_;
    Sequencer& sequencer_;
    std::function<std::uint64_t()> room_;
    std::jthread thread_;
};

}}  // namespace keyledger::replication
