#pragma once
// GET /v1/workspaces/{workspace}/usage:rank: keys, owners or accounts in the order of their usage.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> show_ranking(AdminDoor& door, Exchange& exchange,
                                          const Caller& caller);
// Also answers .../usage?by=. The caller has checked the workspace in the path.
boost::asio::awaitable<void> rank_usage(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
