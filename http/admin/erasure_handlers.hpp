#pragma once
// /v1/erasures: an owner's personal data goes, and which nodes have deleted it.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> erase_owner(AdminDoor& door, const PortalSessions& portals,
                                         Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> list_erasures(AdminDoor& door, Exchange& exchange);
boost::asio::awaitable<void> show_erasure(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
