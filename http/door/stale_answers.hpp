#pragma once
// Which commands take something away that some node may go on giving.

#include "ledger/rules/command.hpp"
#include "projections/tables/tables.hpp"

namespace keyledger { inline namespace http {

// A check that was answered with yes may be answered with no after it: no node may go on with yes
// when this is answered. What makes or gives something can come everywhere a little later.
bool may_take_away(const Command& command);

// Whether a workspace that the command is about wants old answers rather than none. Before the
// command is done: a node that does not hear of it goes by what was so until then.
bool concerns_stale_answers(const Tables& tables, const Command& command);

}}  // namespace keyledger::http
