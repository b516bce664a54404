#pragma once
// Reads what the old system says about a key's past: its creation, its last use and its hint.

#include "http/import/import_item.hpp"
#include "http/import/import_parts.hpp"
#include "http/import/import_row.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// `word` is a column's name, as `plain_word` makes it.
std::optional<ColumnKind> kind_of_past_column(std::string_view word);

// The past restricts nothing, so a value that can't be read stops no import. It stays unknown,
// with a notice.
void add_imported_past(RowParts& parts, ImportPlan& plan, const RowPlace& place, ImportItem& key);
std::vector<std::string> notices_about_past(const ImportPlan& plan);

}}  // namespace keyledger::http
