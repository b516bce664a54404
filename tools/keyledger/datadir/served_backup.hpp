#pragma once
// A backup's folder also works as a data directory. Using it as one loses the same events as
// `restore`, so it leaves the same record.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Notes a pending restore if `data` is a backup to which no event has been added. Only for a sole
// voter: any other node gets what it lacks from its cluster.
Result<void, LogFault> note_use_of_backup(const std::string& data, EventLog& log);

}}  // namespace keyledger::tools
