#pragma once
// The one place that decides which changes get a warning. The leader asks it about the events of
// each command, and `apply` about the differences that it has found.
//
// A warning is about what the change makes true. A plan whose months already differ from the
// billing period gets none for its next edit, and neither does a customer who joins that plan.

#include "ledger/policy/circumstances.hpp"
#include "ledger/rules/change_warning.hpp"

#include <span>

namespace keyledger { inline namespace ledger {

// `events` are decided, but not applied yet. A portal session gets no warnings.
ChangeWarnings warnings_of_events(const Circumstances& given, std::span<const Draft> events);

// `before` is empty for a new plan. `accounts` is how many have it, also as their next plan.
ChangeWarnings warnings_of_plan(const PlanTerms& before, const PlanTerms& after,
                                std::uint64_t accounts);
ChangeWarnings warnings_of_workspace(const WorkspaceDocument& before,
                                     const WorkspaceDocument& after);

}}  // namespace keyledger::ledger
