#pragma once
// The exit code of a verification that failed.

#include "ledger/log/format_row.hpp"
#include "projections/integrity/hidden_changes.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <string_view>

namespace keyledger { inline namespace tools {

// Scripts raise an alarm on ExitCode::integrity, so a verifier that merely can't tell avoids it.
inline ExitCode verdict_code(std::string_view problem, ExitCode otherwise = ExitCode::integrity) {
    if (problem.ends_with(removal_is_unsealed)) return ExitCode::error;
    return needs_newer_version(problem) ? ExitCode::error : otherwise;
}

}}  // namespace keyledger::tools
