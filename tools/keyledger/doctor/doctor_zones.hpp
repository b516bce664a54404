#pragma once
// The check of `keyledger doctor` for time zones of quotas that the server can't read.

#include "http/client/http_client.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// A node shows a calendar quota without `resetsAt` if no window is open and it can't read the zone.
// This samples the newest accounts and keys of each workspace for about a second, so it can miss a
// zone and never reports "ok". Returns nothing if the token may not list them.
std::vector<Finding> look_at_time_zones(HttpClient& client, const std::string& token);

}}  // namespace keyledger::tools
