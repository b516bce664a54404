#pragma once
// `keyledger doctor`: what is wrong around a ledger or a server, and what to do.

#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

namespace keyledger { inline namespace tools {

// Prints a line for each thing that it looked at. `error` if one of them fails.
ExitCode run_doctor(const CommandLine& line, const LoadedSettings& loaded);

}}  // namespace keyledger::tools
