#pragma once
// The body of POST /v1/verify.

#include "http/json/field_fault.hpp"
#include "http/verify/check.hpp"

#include <cstdint>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Fills in what is asked, quickly, from a body that is right; false for any other, and then
// explain_verify_body says what is wrong. 64 readable bytes must follow the body. The views are
// into the body, or into buffers of this thread that the next parse uses again.
bool parse_verify_body(std::string_view body, CheckRequest& out);

// What is wrong with a body that the quick reader refused: at least one fault, whatever it is. What
// was read of such a body is never used.
std::vector<FieldFault> explain_verify_body(std::string_view body);

bool is_resource_id(std::string_view text);

}}  // namespace keyledger::http
