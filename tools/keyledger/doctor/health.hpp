#pragma once
// `keyledger health`: whether a server is ready, for what watches it.

#include "tools/keyledger/cli/command_line.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Where this machine reaches the server that has these settings.
std::string local_url(const Settings& settings);

ExitCode run_health(const CommandLine& line, const LoadedSettings& loaded);

}}  // namespace keyledger::tools
