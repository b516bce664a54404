#pragma once
// Warnings about values that are valid, but probably don't do what their author expects.

#include "tools/keyledger/cli/command_line.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Needs the values as they were typed, so call it before normalize_flag_values.
std::vector<std::string> flag_warnings(const CommandLine& line);

}}  // namespace keyledger::tools
