#pragma once
// Turns the limits, budgets and refills of other systems into a rate limit and a quota.

#include "http/import/import_item.hpp"
#include "http/import/import_parts.hpp"

namespace keyledger { inline namespace http {

// Adds `rateLimit`, `quota` and `remaining` to the key, or a problem to `parts`.
void add_imported_limits(RowParts& parts, ImportPlan& plan, ImportItem& key);

}}  // namespace keyledger::http
