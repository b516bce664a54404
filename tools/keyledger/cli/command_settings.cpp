#include "tools/keyledger/cli/command_settings.hpp"

#include "http/text/wording.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <cassert>

namespace keyledger { inline namespace tools {

LoadedSettings load_command_settings(const CommandLine& line) {
    const std::optional<SettingsUse> use = line.command->settings;
    assert(use);
    LoadedSettings loaded = load_settings({line.settings, keyledger_environment()}, *use);
    for (const std::string& problem : loaded.problems) print_error(problem);
    // A server says it in its log, and a health check would repeat it for ever.
    const bool is_told = use != SettingsUse::serve && use != SettingsUse::health;
    if (is_told && !loaded.ignored.empty())
        print_error(
            "keyledger: ignored these variables, which Kubernetes sets for a service of that "
            "name: " +
            joined(loaded.ignored, ", "));
    return loaded;
}

}}  // namespace keyledger::tools
