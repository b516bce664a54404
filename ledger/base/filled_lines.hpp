#pragma once
// Small texts that have a value a line, such as keys, as people save and copy them.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

struct NumberedLine {
    std::size_t number = 0;  // from 1, as an editor counts
    std::string_view text{};
};

// Splits a decoded text at LF, CR LF and CR. Drops empty lines, the blanks around a line, and the
// byte-order marks that joining files leaves.
std::vector<NumberedLine> numbered_lines(std::string_view text);

// The lines of a file's decoded_text that hold anything, without blanks around them: whatever its
// line ends, and however many empty lines were added.
std::vector<std::string> filled_lines(std::string_view file);

}}  // namespace keyledger::ledger
