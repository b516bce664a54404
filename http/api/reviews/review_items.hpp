#pragma once
// GET /v1/reviews/{id}/items

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> list_review_items(AdminDoor& door, Exchange& exchange,
                                                  const Caller& caller);

}}  // namespace keyledger::http
