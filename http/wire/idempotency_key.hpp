#pragma once
// The request header Idempotency-Key, by which a repeated request is known again.

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

inline constexpr std::string_view idempotency_key_header = "Idempotency-Key";
inline constexpr std::size_t idempotency_key_bytes_max = 255;

// The key that the header names, or nothing if it is malformed. A string in double quotes, as
// draft-ietf-httpapi-idempotency-key-header writes it (RFC 8941, 3.3.3), names the same key as its
// content alone.
std::optional<std::string> parse_idempotency_key(std::string_view field);

}}  // namespace keyledger::http
