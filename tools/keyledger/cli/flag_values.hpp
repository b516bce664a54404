#pragma once
// Rewrites the times, numbers and plans in flags as the API writes them, before a command runs.

#include "tools/keyledger/cli/command_line.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Returns the problem with an empty or ambiguous value, or an empty text. A word that removes a
// field, such as `unlimited`, becomes the empty value that commands send as null. A value that
// can't be read stays as it is, and the command or the server refuses it.
std::string normalize_flag_values(CommandLine& line);

}}  // namespace keyledger::tools
