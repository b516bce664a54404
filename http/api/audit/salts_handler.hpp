#pragma once
// GET /v1/ledger/salts: what opens the commitments to the personal values that reports show.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> list_salts(AdminDoor& door, Exchange& exchange,
                                           const Caller& caller);

}}  // namespace keyledger::http
