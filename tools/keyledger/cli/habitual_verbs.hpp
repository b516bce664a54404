#pragma once
// Finds the command that somebody means who types a verb that other programs use.

#include "tools/keyledger/cli/command_line.hpp"

#include <string_view>

namespace keyledger { inline namespace tools {

// `customers set` for the noun "customers" and the verb "create". Null if nothing fits. The result
// is only suggested, and never run, because it may not do what the other verb does elsewhere.
const CommandRow* command_for_habit(CommandTable table, std::string_view noun,
                                    std::string_view verb);

}}  // namespace keyledger::tools
