#pragma once
// Why a command does not go on.

#include "tools/keyledger/terminal/exit_codes.hpp"

#include <string>

namespace keyledger { inline namespace tools {

struct Failure {
    std::string what;
    ExitCode exit_code = ExitCode::error;  // what the program ends with
};

}}  // namespace keyledger::tools
