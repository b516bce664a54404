#pragma once
// The check of `keyledger doctor` for admin keys that came about through forged sessions.

#include "http/client/http_client.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Fails for each such key that isn't revoked. Warns if the server couldn't be asked.
std::vector<Finding> look_for_forged_keys(HttpClient& client, const std::string& token);

}}  // namespace keyledger::tools
