#pragma once
// What `keyledger doctor` says of the ledger itself, where no server has it open: whether a start
// could read it.

#include "tools/keyledger/doctor/doctor_checks.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <vector>

namespace keyledger { inline namespace tools {

// Opens it for reading, and reads for about a second, however large it is; changes no file. Nothing
// where the directory holds no ledger that this process may read.
std::vector<Finding> look_at_ledger(const Settings& settings);

}}  // namespace keyledger::tools
