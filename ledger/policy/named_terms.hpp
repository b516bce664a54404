#pragma once
// Checks what workspaces, plans and customers say about meters and named limits. Those who build
// the commands have checked the syntax, and sorted the lists.

#include "ledger/policy/circumstances.hpp"

#include <string>

namespace keyledger { inline namespace ledger {

// Refuses the removal of a meter that a plan or an open customer uses.
Result<void> require_used_meters(const Circumstances& given, const WorkspaceState& before,
                                 const WorkspaceDocument& after);

// The part that needs no ledger. The plan may keep old scopes that have left the catalogue.
Result<void> require_valid_plan(const WorkspaceDocument& workspace, const PlanTerms& after,
                                std::span<const std::string> old_scopes);
Result<void> require_valid_plan(const Circumstances& given, const WorkspaceDocument& workspace,
                                const Plan& before, const PlanTerms& after);

// For keys and plain accounts, which can have neither named limits nor overage.
Result<void> require_plan_for_keys(const Plans& plans, const std::string& slug);

// Checks only those of a customer's limits and caps that change. The others may no longer fit the
// plan, and that must not block the rest, unless they displace overage now or under the next plan.
Result<void> require_valid_own_terms(const Circumstances& given, const WorkspaceState& workspace,
                                     const KeySettings& before, const KeySettings& after);

}}  // namespace keyledger::ledger
