#pragma once
// The server's own rules on a log in memory. One thread does the work of the sequencer and of the
// keepers of plans, books and retention.

#include "ledger/log/event_log.hpp"
#include "ledger/rules/key_state.hpp"
#include "tests/metering/steps.hpp"

#include <memory>

namespace keyledger::metering {

// Throws if the ledger refuses its own work, or finds itself damaged.
class MeteredLedger {
public:
    MeteredLedger();
    MeteredLedger(const MeteredLedger&) = delete;
    MeteredLedger& operator=(const MeteredLedger&) = delete;
    ~MeteredLedger();

    // Returns the answer, and leaves the batch open.
    Facts take(const Step& step);
    Time removed_before() const;

    // Commits the batch. A statement's facts are the members of its JSON, such as "ann.0.cost" for
    // the running one, and "ann.1.lines.pro.live.overage" for the one before it.
    Facts facts(bool with_past);

    // Throws unless an audit accepts the ledger, both with and without the removed events.
    void verify();
    const EventLog& log() const;
    KeyUse use(Who who) const;

private:
    class Leader;
    std::unique_ptr<Leader> leader_;
};

}  // namespace keyledger::metering
