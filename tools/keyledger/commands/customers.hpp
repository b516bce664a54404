#pragma once
// `keyledger customers ...`.

#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

ExitCode adopt_owners(Api& api);
ExitCode list_all_customers(Api& api);
ExitCode set_named_customer(Api& api);
ExitCode get_named_customer(Api& api);
ExitCode update_named_customer(Api& api);
ExitCode suspend_named_customer(Api& api);
ExitCode resume_named_customer(Api& api);
ExitCode close_named_customer(Api& api);
ExitCode credit_named_customer(Api& api);
ExitCode charge_named_customer(Api& api);
ExitCode refund_named_customer(Api& api);
ExitCode open_customer_portal(Api& api);
ExitCode list_customer_history(Api& api);

}}  // namespace keyledger::tools
