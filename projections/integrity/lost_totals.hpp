#pragma once
// What checks had come to whose events were removed: the events that come after them tell it.
//
// The next use of a key tells how often the key was checked before, and which was its event before.
// A key without a later use is named in the next summary, or was named in an earlier one.

#include "ledger/log/event_log.hpp"
#include "projections/integrity/chains.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace keyledger { inline namespace projections {

// Reads ahead of whoever follows a ledger, each event once. Lives on one thread.
class LostTotals {
public:
    // `log` outlives it.
    explicit LostTotals(const EventLog& log) : log_(log) {}

    // As of before the event `next`, which never goes back, of the keys that are named from there
    // on. Nothing if more uses were removed before the first whole summary from there on has ended,
    // or if there is none.
    std::optional<KeyTotals> before(std::uint64_t next);

private:
    const EventLog& log_;
    std::unique_ptr<EventCursor> cursor_;
    std::uint64_t read_until_ = 0;
};

}}  // namespace keyledger::projections
