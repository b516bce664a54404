#pragma once
// /v1/erasures: an owner's personal data goes, and which nodes have deleted it.

#include "http/door/admin_door.hpp"
#include "projections/history/edge_holdings.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> erase_owner(AdminDoor& door, EdgeHoldings& holdings,
                                            const PortalSessions& portals, Exchange& exchange,
                                            const Caller& caller);
boost::asio::awaitable<Handled> list_erasures(AdminDoor& door, EdgeHoldings& holdings,
                                              Exchange& exchange);
boost::asio::awaitable<Handled> show_erasure(AdminDoor& door, EdgeHoldings& holdings,
                                             Exchange& exchange);

}}  // namespace keyledger::http
