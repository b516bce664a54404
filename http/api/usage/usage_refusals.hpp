#pragma once
// GET /v1/workspaces/{workspace}/usage:refusals: why and since when a customer is refused.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> list_refusals(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
