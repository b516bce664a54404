#pragma once
// Records the outcome of a request. Only Application calls this, so no route can forget it.

#include "http/router.hpp"

namespace keyledger { inline namespace http {

// Call it once, when the status is final. It counts the use of the caller's key, and notes a
// RequestAnswered if the request is an admin request.
void record_request(const AdminDoor& door, const Routed& routed, Exchange& exchange);

// Adds a successful response of a route with AccessRule::logged to the access log.
void record_export(const AdminDoor& door, const Route& row, const Exchange& exchange,
                   const Caller& caller);

}}  // namespace keyledger::http
