#pragma once
// Reads the flags of `keys import` that describe its file.

#include "http/import/import_plan.hpp"
#include "tools/keyledger/cli/command_line.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Returns what is wrong with a flag; empty if nothing is.
std::string read_import_flags(const CommandLine& line, ImportChoices& choices);

}}  // namespace keyledger::tools
