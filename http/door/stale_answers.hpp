#pragma once
// Which commands change the answers to checks, and so wait for the other nodes.

#include "ledger/rules/command.hpp"
#include "projections/tables/tables.hpp"

#include <optional>
#include <string>

namespace keyledger { inline namespace http {

// For a command that only allows more, how long its response may wait for all nodes to know it.
std::optional<Duration> widening_deadline(const Command& command);

// The one workspace that the command can change. Empty if there may be several, or it is unknown.
std::string only_workspace_of(const Tables& tables, const Command& command);

// Whether a workspace that the command is about wants old answers rather than none. Before the
// command is done: a node that does not hear of it goes by what was so until then.
bool concerns_stale_answers(const Tables& tables, const Command& command);

// Whether checks in any workspace may depend on the command, as they do on a gateway's own key.
bool concerns_all_workspaces(const Tables& tables, const Command& command);

}}  // namespace keyledger::http
