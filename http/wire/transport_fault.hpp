#pragma once
// Faults of a request that no route sees.

#include <cstdint>

namespace keyledger { inline namespace http {

// What can be wrong with a request before any route has seen it.
enum class TransportFault : std::uint8_t {
    malformed,  // 400: not HTTP/1.1, both lengths, broken chunk, bad Host, control characters, ...
    headers_too_large,     // 431
    target_too_long,       // 414
    body_too_large,        // 413
    too_slow,              // 408
    unsupported_version,   // 505
    unsupported_encoding,  // 501: a Transfer-Encoding other than chunked
    expectation_failed,    // 417: an Expect other than 100-continue
    no_room_for_body,      // 503 with Retry-After: other bodies have used up the budget
    overloaded,            // 503 with Retry-After: too many connections
};

}}  // namespace keyledger::http
