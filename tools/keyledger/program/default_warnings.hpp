#pragma once
// Warnings about risky defaults of flags. The defaults can't change, because scripts rely on them.

#include "tools/keyledger/cli/command_line.hpp"

namespace keyledger { inline namespace tools {

// Runs the command, and names on standard error each risky default that it has used.
ExitCode run_with_default_warnings(const CommandLine& line);

}}  // namespace keyledger::tools
