#pragma once
// "host:port" in its parts.

#include <algorithm>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {

struct HostAndPort {
    std::string host, port;  // without the brackets of an IPv6 address; no port: it is no address
};

inline HostAndPort split_address(std::string_view address) {
    const std::size_t colon = std::min(address.rfind(':'), address.size());
    std::string_view host = address.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return {std::string(host), std::string(address.substr(std::min(colon + 1, address.size())))};
}

}}  // namespace keyledger::replication
