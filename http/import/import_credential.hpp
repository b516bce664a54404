#pragma once
// Decides whether a row holds a token, a SHA-256 digest or another hash. A value's shape can't tell
// a token from a digest, so its label, its column, the source or a flag must.

#include "http/import/import_item.hpp"
#include "http/import/import_parts.hpp"

namespace keyledger { inline namespace http {

RowCell credential_in(RowParts& parts);

// Adds `digest` or `hash` to the key, or a problem to `parts`. No problem repeats the value.
// The row must have a credential.
void add_credential(RowParts& parts, const ImportPlan& plan, ImportItem& key);

// The digest by which the server knows an item of an import; empty if it has none.
std::string digest_of_item(const JsonValue& item);

}}  // namespace keyledger::http
