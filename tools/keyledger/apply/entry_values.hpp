#pragma once
// Turns an entry's values into the API's, with the readers that imports and flags use.

#include "tools/keyledger/apply/config_files.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// The field's duration, if it is such as "6m" and minutes are the less likely meaning. Or null.
JsonValue* minutes_like_months(JsonValue& field);

// Returns the mistakes, fills in the entry's `doubts` and `blanks`, and prints warnings.
std::vector<std::string> read_entry_values(const ConfigKind& kind, ConfigEntry& entry);

}}  // namespace keyledger::tools
