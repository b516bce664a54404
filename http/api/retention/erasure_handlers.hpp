#pragma once
// /v1/erasures: an owner's personal data goes, and which nodes have deleted it.

#include "http/door/admin_door.hpp"
#include "projections/history/edge_holdings.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> erase_owner(AdminDoor& door, EdgeHoldings& holdings,
                                         const PortalSessions& portals, Exchange& exchange,
                                         const Caller& caller);
boost::asio::awaitable<void> list_erasures(AdminDoor& door, EdgeHoldings& holdings,
                                           Exchange& exchange);
boost::asio::awaitable<void> show_erasure(AdminDoor& door, EdgeHoldings& holdings,
                                          Exchange& exchange);

}}  // namespace keyledger::http
