#pragma once
// Turns the limits, budgets and refills of other systems into a rate limit and a quota.

#include "tools/keyledger/import/import_item.hpp"
#include "tools/keyledger/import/import_parts.hpp"

namespace keyledger { inline namespace tools {

// Adds `rateLimit`, `quota` and `remaining` to the key, or a problem to `parts`.
void add_imported_limits(RowParts& parts, ImportPlan& plan, ImportItem& key);

}}  // namespace keyledger::tools
