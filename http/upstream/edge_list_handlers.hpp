#pragma once
// The routes below /v1/edges.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

void list_edges(AdminDoor& door, Exchange& exchange);
// Ends the run of a silent edge without waiting for edges.forget_after.
boost::asio::awaitable<void> forget_edge(AdminDoor& door, Exchange& exchange, const Caller& caller);

}}  // namespace keyledger::http
