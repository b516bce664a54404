#pragma once
// The directory that a log is made in.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"

#include <string>

namespace keyledger { inline namespace ledger {

// The same directory, named without a slash at its end.
std::string without_slash(std::string path);

// A fault if there is anything in `directory`, which need not exist: a new log is never laid over
// what may be the rest of an old one.
Result<void, LogFault> check_unused(const std::string& directory);

// Makes the directory's own entry durable, in the one above it.
Result<void, LogFault> sync_entry_of(const std::string& directory);

// Renames within one directory, and returns when a power cut can't undo that.
Result<void, LogFault> rename_durably(const std::string& from, const std::string& to);

// That the system refused to open a log, or to write: no room, too many files, no right to. Another
// time it may not, and nothing says that what the log holds is damaged.
bool is_refusal_of_system(const LogFault& fault);

}}  // namespace keyledger::ledger
