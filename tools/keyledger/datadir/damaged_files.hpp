#pragma once
// Files of a log that are not as they were written, and whether a rebuild makes up for them.

#include "ledger/rocksdb/rocksdb_log.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// What a rebuild makes anew, without a look at what was there.
std::vector<Family> families_made_anew();

// What is wrong with a file, for a start that `rebuilds` or one that does not; empty: nothing.
// Takes as long as the disk does.
std::string wrong_with_files(const RocksdbLog& log, bool rebuilds);

}}  // namespace keyledger::tools
