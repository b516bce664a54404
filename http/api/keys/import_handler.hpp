#pragma once
// POST /v1/workspaces/{workspace}/keys:import.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> import_keys(AdminDoor& door, Exchange& exchange,
                                            const Caller& caller);

}}  // namespace keyledger::http
