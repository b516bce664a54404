#pragma once
// Which addresses a webhook may call: protection against server-side request forgery. Pure.

#include "ledger/values/address.hpp"

#include <cstdint>
#include <span>

namespace keyledger { inline namespace http {

enum class AddressClass : std::uint8_t {
    global,
    internal,   // loopback, private, and reserved for other uses
    forbidden,  // metadata services of clouds, link-local, and what is not one host
};

// An IPv4 address inside an IPv6 one (mapped, NAT64) is judged as itself.
AddressClass class_of(const Address& address);

// Global addresses with TLS; others, and plain HTTP, inside `allowed` only; forbidden ones never.
bool may_call(const Address& address, bool has_tls, std::span<const AddressRange> allowed);

}}  // namespace keyledger::http
