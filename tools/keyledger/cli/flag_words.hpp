#pragma once
// Decides which word is the value of which flag. Left to itself, CLI11 takes the word after `--x`
// or `--x=` even if it is a flag, so an unset shell variable could swallow `--dry-run`.

#include "ledger/base/result.hpp"
#include "tools/keyledger/cli/command_line.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

struct PairedWords {
    std::vector<std::string> words;  // `--x=` has become `--x` and an empty word
    std::vector<std::string> warnings;
};

// Fails if a flag that needs a value is followed by another flag, or a switch has an empty value.
// No message repeats a value, since it may be a secret.
Result<PairedWords, std::string> pair_flags_with_values(CommandTable table,
                                                        const std::vector<std::string>& words);

}}  // namespace keyledger::tools
