#pragma once
// Loads the server's settings for the commands that take them.

#include "tools/keyledger/cli/command_line.hpp"

namespace keyledger { inline namespace tools {

// Reads the flags, the environment and the configuration file, and prints any problems. The
// command's row must have `settings`.
LoadedSettings load_command_settings(const CommandLine& line);

// Adapts a function that takes settings to CommandRow::run. It runs only if they are valid.
template <ExitCode (*Run)(const CommandLine&, const LoadedSettings&)>
ExitCode with_settings(const CommandLine& line) {
    const LoadedSettings loaded = load_command_settings(line);
    return loaded.problems.empty() ? Run(line, loaded) : loaded.exit_code;
}

}}  // namespace keyledger::tools
