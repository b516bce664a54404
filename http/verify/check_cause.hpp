#pragma once
// Whose state or limit has denied a check. Allowed checks never come here.

#include "http/responses/denial_cause.hpp"
#include "http/verify/check.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Nothing if the code says all that the holder of the token may know.
std::optional<DenialCause> cause_of_denial(const Check& check);

// Of a check that has found its key.
std::vector<std::string_view> scopes_lacking(const Check& check);

}}  // namespace keyledger::http
