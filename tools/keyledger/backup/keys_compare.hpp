#pragma once
// `keyledger keys compare`: finds keys that another copy of the ledger has revoked or restricted.

#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

ExitCode compare_keys(Api& api);

}}  // namespace keyledger::tools
