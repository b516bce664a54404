#pragma once
// The routes that gateways call.

#include <cstdint>

namespace keyledger { inline namespace http {

enum class DataRoute : std::uint8_t { verify, authorize, ext_authz, errors, introspect, me };

// Whether the request is the client's own, as a gateway passes it on.
constexpr bool is_gateway_route(DataRoute route) {
    return route == DataRoute::authorize || route == DataRoute::ext_authz;
}

}}  // namespace keyledger::http
