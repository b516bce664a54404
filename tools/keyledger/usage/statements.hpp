#pragma once
// `keyledger statements list` and `keyledger customers statements`.

#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

ExitCode print_all_statements(Api& api);
ExitCode print_customer_statements(Api& api);

}}  // namespace keyledger::tools
