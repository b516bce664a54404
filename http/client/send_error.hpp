#pragma once
// Why a call to a webhook or an identity provider failed.

#include <cstdint>

namespace keyledger { inline namespace http {

enum class SendError : std::uint8_t {
    none,        // the endpoint answered 2xx
    bad_status,  // it answered something else; redirects aren't followed
    address_not_allowed,
    name_not_resolved,
    connection_failed,
    tls_failed,
    timeout,
    invalid_response,
    secret_missing,
    proxy_failed,
};

}}  // namespace keyledger::http
