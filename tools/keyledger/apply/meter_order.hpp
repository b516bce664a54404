#pragma once
// A workspace's meters and scopes must exist before a plan names them, and until none does.

#include "tools/keyledger/apply/planner.hpp"

#include <vector>

namespace keyledger { inline namespace tools {

// Splits the change of a workspace where its plans' changes need that, in an ordered list.
void order_meter_changes(std::vector<ConfigChange>& changes);

}}  // namespace keyledger::tools
