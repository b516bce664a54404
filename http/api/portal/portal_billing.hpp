#pragma once
// A customer's statements and overage caps in the portal.

#include "http/door/admin_change.hpp"

namespace keyledger { inline namespace http {

// GET /portal/{workspace}/v1/statements
boost::asio::awaitable<Handled> list_portal_statements(AdminDoor& door, Exchange& exchange,
                                                       const Caller& caller);
// PATCH /portal/{workspace}/v1/customer
ChangeOrProblem set_portal_caps(AdminDoor& door, Exchange& exchange, const Caller& caller);

}}  // namespace keyledger::http
