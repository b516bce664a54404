#pragma once
// The response to a request that is refused before a handler reads it.

#include "http/responses/exchange.hpp"

#include <cstddef>

namespace keyledger { inline namespace http {

// `body_bytes_max` is the route's limit, which a 413 names.
void answer_transport_fault(Exchange& exchange, TransportFault fault,
                            std::size_t body_bytes_max = 0);

}}  // namespace keyledger::http
