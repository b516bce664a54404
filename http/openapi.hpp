#pragma once
// The description of all routes, http/openapi.yaml, as JSON.

#include <string_view>

namespace keyledger { inline namespace http {

std::string_view openapi_json();

}}  // namespace keyledger::http
