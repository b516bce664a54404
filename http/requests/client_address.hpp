#pragma once
// The address of a client as gateways and applications write it.

#include "ledger/values/address.hpp"

#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

// An address with or without the client's port, which counts for nothing: "192.0.2.7",
// "192.0.2.7:51234", "2001:db8::1", "[2001:db8::1]", "[2001:db8::1]:443".
std::optional<Address> parse_client_address(std::string_view text);

}}  // namespace keyledger::http
