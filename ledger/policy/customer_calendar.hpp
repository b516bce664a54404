#pragma once
// A customer's calendar, in which a short first period of a next plan has joined the following one.

#include "ledger/policy/circumstances.hpp"

namespace keyledger { inline namespace ledger {

// The quota's own calendar, unless that is the payer's billing calendar. Then each lookup may read
// some of the customer's events. `given` and `quota` outlive the result.
CalendarLookup calendar_of(const Circumstances& given, const KeyState& payer,
                           const QuotaLimit& quota);

// Whether the change starts a next plan whose quota is now in such a joined window. That window
// begins at `effective_at`.
bool joins_next_period(const Circumstances& given, const KeyChanged& changed);

}}  // namespace keyledger::ledger
