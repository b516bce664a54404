#pragma once
// The check of `keyledger doctor` for workspaces and callers' keys that allow more than intended.

#include "http/client/http_client.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Covers what the token may list, and says so if a list can't be read completely.
std::vector<Finding> look_at_workspaces(HttpClient& client, const std::string& token);

}}  // namespace keyledger::tools
