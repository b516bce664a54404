#pragma once
// GET /v1/workspaces/{workspace}/usage:export: a line for each subject and period, then the totals.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> export_usage(AdminDoor& door, Exchange& exchange,
                                             const Caller& caller);

}}  // namespace keyledger::http
