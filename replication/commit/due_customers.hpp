#pragma once
// Finds the customers whose next plan must start before a command is decided, or whose named
// quotas must be recounted before a check.

#include "ledger/policy/ledger_view.hpp"
#include "projections/tables/tables.hpp"

#include <vector>

namespace keyledger { inline namespace replication {

// The earliest time at which any customer's next plan is due.
Timestamp first_due_plan(const Tables& tables);

// Those that the command concerns; one may appear several times.
std::vector<KeyId> due_customers(const LedgerView& view, const Command& command, Timestamp now);

}}  // namespace keyledger::replication
