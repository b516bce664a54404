#pragma once
// GET /v1/ledger/retention:preview: what a rule would remove from today's ledger.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> preview_retention(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
