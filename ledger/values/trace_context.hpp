#pragma once
// Trace IDs, as the W3C's Trace Context defines them.

#include <optional>
#include <string_view>

namespace keyledger { inline namespace ledger {

// A trace ID has 32 lowercase hexadecimal digits, which are not all zero.
bool is_trace_id(std::string_view text);

// Returns the trace ID within a `traceparent` header, or nothing if the header is invalid.
std::optional<std::string_view> trace_id_in(std::string_view traceparent);

}}  // namespace keyledger::ledger
