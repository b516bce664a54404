#pragma once
// The key of a ledger that goes on as another log than the one it was made from.

#include "ledger/base/result.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// With the name that --origin gives, or one that is made up, and not `current`. Or what is wrong
// with the flags.
Result<SigningKeys, Failure> keys_of_other_log(const CommandLine& line, const std::string& current);

}}  // namespace keyledger::tools
