#pragma once
// Every read by an administrator passes through here before its handler runs. A filter that names
// nothing would select nothing, and an empty list reads as "nobody had access".

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// Refuses a filter for a workspace, environment, plan, scope or key that never existed, and a
// number for a moment that is neither an event nor a Unix time. A node that lags first catches up,
// or fails with 503. Malformed values are left to the handler, which lists all of them.
//
// Owners aren't checked: any text can be one, and "this user has no keys" is a true answer.
boost::asio::awaitable<OrProblem<void>> check_asked_filters(const AdminDoor& door,
                                                            Exchange& exchange,
                                                            const Caller& caller,
                                                            std::string_view workspace_in_path);

}}  // namespace keyledger::http
