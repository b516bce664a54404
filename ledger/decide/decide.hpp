#pragma once
// Turns a command into the events it causes, or refuses it.

#include "ledger/policy/ledger_view.hpp"

namespace keyledger { inline namespace ledger {

// All it depends on is passed in, so that every node and every test agrees. `now` is never before
// the last event's time. Succeeds without events where there is nothing left to do.
// Below ledger_format_oldest_written, it takes only RaiseFormat and a new ledger's first start.
Result<Decision> decide(LedgerView& state, const Submission& submission, Timestamp now);

}}  // namespace keyledger::ledger
