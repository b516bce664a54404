#pragma once
// JSON of other systems, as rows of a table: each member is a column, and a nested one is `a.b`.

#include "http/import/import_row.hpp"

namespace keyledger { inline namespace http {

// Whether the object has a digest, and only members of the API's import.
bool is_api_key(const JsonValue& key);

// The array in one page of a list, such as {"data": [...], "next": null}. Null for other objects.
const JsonValue* keys_of_page(const JsonValue& page);

RowCells cells_of_object(const JsonValue& key, ImportPlan& plan);

}}  // namespace keyledger::http
