#pragma once
// Tells a table's own labels, such as a color, from columns that could end or restrict a key.

#include "http/import/import_columns.hpp"

#include <string_view>

namespace keyledger { inline namespace http {

// Returns `unknown`, `label` or `attribute` for a name that is neither understood nor harmless.
ColumnKind kind_of_foreign_column(std::string_view name);

// Whether a cell of a `label` or an `attribute` could end or restrict a key.
bool could_restrict(ColumnKind kind, std::string_view cell);

}}  // namespace keyledger::http
