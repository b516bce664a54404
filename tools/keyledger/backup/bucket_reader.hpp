#pragma once
// Chooses a backup in a bucket, and downloads it.

#include "ledger/base/result.hpp"
#include "tools/keyledger/backup/fetched_backup.hpp"

namespace keyledger { inline namespace tools {

// Reads --from, --identity and --backup, and makes directories in `room`.
Result<FetchedBackup, Failure> fetch_from_bucket(const CommandLine& line,
                                                 const std::optional<Moment>& until,
                                                 const std::string& room);

}}  // namespace keyledger::tools
