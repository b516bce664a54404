#pragma once
// Small texts that have a value a line, such as keys, as people save and copy them.

#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// The lines of a file that hold anything, as UTF-8 and without blanks around them: whatever its
// encoding and line ends, and however many empty lines were added.
std::vector<std::string> filled_lines(std::string_view file);

}}  // namespace keyledger::ledger
