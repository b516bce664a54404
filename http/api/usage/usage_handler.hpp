#pragma once
// How often keys were checked: GET /v1/keys/{id}/usage and /v1/workspaces/{workspace}/usage.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// A page of buckets, and the sum of all that were asked for.
boost::asio::awaitable<Handled> show_usage(AdminDoor& door, Exchange& exchange, KeyId key);
// The same for all keys of a workspace together.
boost::asio::awaitable<Handled> show_workspace_usage(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
