#pragma once
// The exit code of a verification that failed.

#include "ledger/log/format_row.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <string_view>

namespace keyledger { inline namespace tools {

// Scripts raise an alarm on ExitCode::integrity, so a verifier that is merely too old avoids it.
inline ExitCode verdict_code(std::string_view problem, ExitCode otherwise = ExitCode::integrity) {
    return needs_newer_version(problem) ? ExitCode::error : otherwise;
}

}}  // namespace keyledger::tools
