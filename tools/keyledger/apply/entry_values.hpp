#pragma once
// Turns an entry's values into the API's, with the readers that imports and flags use.

#include "tools/keyledger/apply/config_files.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Returns the mistakes, fills in the entry's `doubts` and `blanks`, and prints warnings.
std::vector<std::string> read_entry_values(const ConfigKind& kind, ConfigEntry& entry);

}}  // namespace keyledger::tools
