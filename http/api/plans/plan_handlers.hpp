#pragma once
// The routes under /v1/workspaces/{workspace}/plans.

#include "http/door/admin_change.hpp"

namespace keyledger { inline namespace http {

ChangeOrProblem create_plan(AdminDoor& door, Exchange& exchange);
boost::asio::awaitable<Handled> list_plans(AdminDoor& door, Exchange& exchange,
                                           const Caller& caller);
boost::asio::awaitable<Handled> get_plan(AdminDoor& door, Exchange& exchange, const Caller& caller);
ChangeOrProblem change_plan(AdminDoor& door, Exchange& exchange);
ChangeOrProblem delete_plan(AdminDoor& door, Exchange& exchange);
boost::asio::awaitable<Handled> list_plan_events(AdminDoor& door, Exchange& exchange,
                                                 const Caller& caller);

}}  // namespace keyledger::http
