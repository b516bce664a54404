#pragma once
// Quoting for shell commands that messages suggest.

#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// One word for a shell, with quotation marks where it needs them.
std::string shell_quoted(std::string_view text);

}}  // namespace keyledger::ledger
