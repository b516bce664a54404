#pragma once
// GET /v1/workspaces/{workspace}/usage:rank: keys, owners or accounts in the order of their usage.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// Also answers .../usage?by=.
boost::asio::awaitable<Handled> rank_usage(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
