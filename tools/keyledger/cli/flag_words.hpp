#pragma once
// Decides which word is the value of which flag. Left to itself, CLI11 takes the word after `--x`
// or `--x=` even if it is a flag, so an unset shell variable could swallow `--dry-run`.

#include "ledger/base/result.hpp"
#include "tools/keyledger/cli/command_line.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Returns the words, in which `--x=` has become `--x` and an empty word. Fails if a flag that needs
// a value is followed by what looks like a flag, or a switch has an empty value. No message repeats
// a value, since it may be a secret.
Result<std::vector<std::string>, std::string> pair_flags_with_values(
    CommandTable table, const std::vector<std::string>& words);

}}  // namespace keyledger::tools
