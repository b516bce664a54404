#pragma once
// `keyledger recover --lost-log-key` and `--lost-checkpoint`: a small file beside a ledger is lost,
// and no copy of it is left. The ledger itself is whole, and its node is alone. Both functions
// return the text for standard output.

#include "ledger/base/result.hpp"
#include "tools/keyledger/backup/recovery_steps.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// No key signs in the place of another one: it goes on as another log, `origin`.
Result<std::string, Failure> recover_lost_key(const CommandLine& line, const std::string& data,
                                              const std::string& origin, const LogBefore& before);

// The same log goes on, so that whoever holds a checkpoint of it can still have it proved that
// nothing is missing; with --origin it is another one.
Result<std::string, Failure> recover_lost_checkpoint(const CommandLine& line,
                                                     const std::string& data,
                                                     const std::string& origin,
                                                     const LogBefore& before);

}}  // namespace keyledger::tools
