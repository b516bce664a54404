#pragma once
// Finds webhooks that lack their secret, are blocked or far behind, or whose secret expires.

#include "http/json/json_document.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"

namespace keyledger { inline namespace tools {

// What `doctor` says about the items of GET /v1/webhooks: nothing if there are none.
std::vector<Finding> judge_webhooks(const std::vector<JsonValue>& webhooks);

}}  // namespace keyledger::tools
