#pragma once
// Tells the completion scripts which workspaces and plans a server has.

#include "tools/keyledger/cli/command_line.hpp"

namespace keyledger { inline namespace tools {

// `keyledger completion SHELL --names KIND`. Reads the line that is being typed from standard
// input, for its server, credential and workspace. Somebody is waiting at a prompt, so it gives up
// after a second, and prints no error.
ExitCode print_completed_names(const CommandLine& line);

}}  // namespace keyledger::tools
