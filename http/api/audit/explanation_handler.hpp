#pragma once
// Why a check of a key comes to what it does: GET /v1/keys/{id}/explanation.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// {keyId, at, asOf, code, rules, decidedBy}: now, as of a seq or a time, or at a time to come.
boost::asio::awaitable<Handled> explain_key(AdminDoor& door, Exchange& exchange,
                                            const Caller& caller, KeyId key);

}}  // namespace keyledger::http
