#pragma once
// `keyledger keys import`: creates keys from a file of digests, of any size.

#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

ExitCode import_keys(Api& api);

}}  // namespace keyledger::tools
