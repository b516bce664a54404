#pragma once
// Accounts, charges, refunds and credits.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> create_account(AdminDoor& door, Exchange& exchange,
                                            const Caller& caller);
boost::asio::awaitable<void> charge_key(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> refund_key(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> credit_key(AdminDoor& door, Exchange& exchange, const Caller& caller);

}}  // namespace keyledger::http
