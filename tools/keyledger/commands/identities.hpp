#pragma once
// `keyledger people`, `keyledger workloads`, and the reading commands of `keyledger identity`.

#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

// Warns if the record is a workload that other customers of its issuer might sign in as.
void warn_of_wide_trust(const Api& api, const JsonValue& record);

ExitCode run_people_list(Api& api);
ExitCode run_people_invite(Api& api);
ExitCode run_workloads_list(Api& api);
ExitCode run_workloads_create(Api& api);
ExitCode run_identity_show(Api& api);
ExitCode run_identity_test(Api& api);
ExitCode run_identity_roles(Api& api);

}}  // namespace keyledger::tools
