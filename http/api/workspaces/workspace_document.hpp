#pragma once
// A workspace as it stands in answers.

#include "ledger/rules/workspace.hpp"
#include "projections/tables/key_counts.hpp"

#include <string>

namespace keyledger { inline namespace http {

// Its document, and `revision`, `seq`, `createdAt` and `changedAt`; with counts, `keyCounts` too.
void append_workspace(std::string& out, const WorkspaceState& workspace,
                      const KeyCounts* counts = nullptr);

}}  // namespace keyledger::http
