#pragma once
// Whose is a token that turned up somewhere: POST /v1/tokens:find.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// For each token or digest the key that it belongs to, and its uses of late. No use is counted.
boost::asio::awaitable<Handled> find_tokens(AdminDoor& door, Exchange& exchange,
                                            const Caller& caller);

}}  // namespace keyledger::http
