#pragma once
// `keyledger recover`: a ledger goes on where something that it needs is permanently lost.

#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

namespace keyledger { inline namespace tools {

ExitCode run_recover(const CommandLine& line);

}}  // namespace keyledger::tools
