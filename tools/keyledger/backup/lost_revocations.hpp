#pragma once
// The revocations that a restore to an earlier moment leaves out.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Appends a line to `told` for each key of `restored` that only the backup directory `later`
// revokes.
Result<void, Failure> list_lost_revocations(const EventLog& restored, const std::string& later,
                                            std::string& told);

}}  // namespace keyledger::tools
