#pragma once
// `keyledger init`: an empty ledger, or a new root key for one whose root key was lost.

#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

namespace keyledger { inline namespace tools {

// Reads settings.data, .origin, .recover and .root_key_file. Prints the root key, and nothing else,
// on standard output, or writes it to that file, which must not exist; what is wrong goes to
// standard error as a line.
ExitCode run_init(const Settings& settings);

}}  // namespace keyledger::tools
