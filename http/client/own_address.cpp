#include "http/client/own_address.hpp"

#include <ifaddrs.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace keyledger { inline namespace http {

std::optional<Address> address_in(const sockaddr* socket) {
    Address address;
    if (socket && socket->sa_family == AF_INET6) {
        std::memcpy(address.bytes.data(), &reinterpret_cast<const sockaddr_in6*>(socket)->sin6_addr,
                    sizeof(in6_addr));
        return address;
    }
    if (!socket || socket->sa_family != AF_INET) return {};
    const auto mapped = address.bytes.size() - sizeof(in_addr);
    address.bytes[mapped - 2] = address.bytes[mapped - 1] = 0xff;
    std::memcpy(address.bytes.data() + mapped,
                &reinterpret_cast<const sockaddr_in*>(socket)->sin_addr, sizeof(in_addr));
    return address;
}

boost::asio::ip::tcp::endpoint endpoint_at(const Address& address, std::uint16_t port) {
    namespace ip = boost::asio::ip;
    const ip::address_v6 any(address.bytes);
    if (any.is_v4_mapped()) return {ip::make_address_v4(ip::v4_mapped, any), port};
    return {any, port};
}

std::optional<std::vector<Address>> interface_addresses() {
    ifaddrs* all = nullptr;
    if (::getifaddrs(&all) != 0) return {};
    std::vector<Address> addresses;
    for (const ifaddrs* one = all; one; one = one->ifa_next)
        if (const auto address = address_in(one->ifa_addr)) addresses.push_back(*address);
    ::freeifaddrs(all);
    return addresses;
}

int error_of_binding(const Address& address) {
    const auto endpoint = endpoint_at(address, 0);
    const int probe = ::socket(endpoint.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (probe < 0) return errno;
    const int error =
        ::bind(probe, endpoint.data(), static_cast<socklen_t>(endpoint.size())) == 0 ? 0 : errno;
    ::close(probe);
    return error;
}

bool is_own_address(const Address& address, decltype(&interface_addresses) list,
                    decltype(&error_of_binding) try_bind) {
    if (endpoint_at(address, 0).address().is_loopback()) return true;
    // The list comes first, because with ip_nonlocal_bind a socket can be bound to any address.
    if (const auto own = list()) return std::ranges::find(*own, address) != own->end();
    const int error = try_bind(address);
    return error != EADDRNOTAVAIL && error != EAFNOSUPPORT;
}

}}  // namespace keyledger::http
