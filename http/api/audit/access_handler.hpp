#pragma once
// Who could use what: GET /v1/access.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// A page of {keyId, owner, scope, sinceSeq, since, actor}, by workspace, scope and key.
boost::asio::awaitable<Handled> list_access(AdminDoor& door, Exchange& exchange,
                                            const Caller& caller);

}}  // namespace keyledger::http
