#pragma once
// The routes under /v1/workspaces/{workspace}/plans.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> create_plan(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> list_plans(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> get_plan(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> change_plan(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> delete_plan(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> list_plan_events(AdminDoor& door, Exchange& exchange,
                                              const Caller& caller);

}}  // namespace keyledger::http
