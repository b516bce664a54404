#pragma once
// Makes visible what is committed and in the log.

#include "ledger/log/event_log.hpp"
#include "projections/tables/index_feed.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/applied_signal.hpp"
#include "replication/commit/growing_batch.hpp"

#include <span>

namespace keyledger { inline namespace replication {

// Lives on the ledger thread. All outlive it.
class Applier {
public:
    Applier(EventLog& log, Tables& tables, AppliedSignal& signal)
        : log_(log), tables_(tables), signal_(signal), feed_(log, tables, tables.event_index()) {}

    // The events from tables.next_seq() on. Every look-up that begins after it shows them, and
    // whoever waits for them is woken.
    void show(std::span<const SealedEvent> events);

private:
    EventLog& log_;
    Tables& tables_;
    AppliedSignal& signal_;
    IndexFeed feed_;
};

}}  // namespace keyledger::replication
