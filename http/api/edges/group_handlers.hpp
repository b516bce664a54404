#pragma once
// The routes below /v1/edge-groups.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

void list_edge_groups(AdminDoor& door, Exchange& exchange);
void show_edge_group(AdminDoor& door, Exchange& exchange);
boost::asio::awaitable<void> create_edge_group(AdminDoor& door, Exchange& exchange,
                                               const Caller& caller);
boost::asio::awaitable<void> change_edge_group(AdminDoor& door, Exchange& exchange,
                                               const Caller& caller);
boost::asio::awaitable<void> rotate_edge_group(AdminDoor& door, Exchange& exchange,
                                               const Caller& caller);
boost::asio::awaitable<void> remove_edge_group(AdminDoor& door, Exchange& exchange,
                                               const Caller& caller);

}}  // namespace keyledger::http
