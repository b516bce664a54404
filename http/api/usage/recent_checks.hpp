#pragma once
// GET /v1/keys/{id}/checks, and the same for a customer: the recorded checks, newest first.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> list_recent_checks(AdminDoor& door, Exchange& exchange,
                                                   const Caller& caller, KeyId key);

}}  // namespace keyledger::http
