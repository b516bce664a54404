#pragma once
// A backup's folder also works as a data directory. Using it as one loses the same events as
// `restore`, so it leaves the same record.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/rules/lost_history.hpp"
#include "projections/tables/tables.hpp"

#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

// Returns the restore to record, if `data` is a backup to which no event has been added.
std::optional<LostHistory> unrecorded_restore(const std::string& data, const EventLog& log);

// Records that restore, unless other voters will send the node what it lacks.
Result<void, LogFault> record_use_of_backup(const std::string& data, EventLog& log, Tables& tables);

}}  // namespace keyledger::tools
