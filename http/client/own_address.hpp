#pragma once
// Whether an address belongs to this machine. Nothing here sends a packet.

#include "ledger/values/address.hpp"

#include <boost/asio/ip/tcp.hpp>

#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

std::optional<Address> address_in(const sockaddr* socket);
boost::asio::ip::tcp::endpoint endpoint_at(const Address& address, std::uint16_t port);

// Nothing if they can't be listed, as in a sandbox that forbids netlink sockets.
std::optional<std::vector<Address>> interface_addresses();
// The errno of binding a socket to the address, or 0.
int error_of_binding(const Address& address);

// Tests pass fakes for the two functions. In doubt the answer is yes.
bool is_own_address(const Address& address,
                    decltype(&interface_addresses) list = interface_addresses,
                    decltype(&error_of_binding) try_bind = error_of_binding);

}}  // namespace keyledger::http
