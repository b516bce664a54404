#pragma once
// Which receivers are called through an outgoing proxy, and what the proxy is told. Pure.

#include "http/client/server_url.hpp"
#include "ledger/values/address.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// A domain in these lists includes its subdomains, with or without a leading "." or "*.".
struct ProxyRules {
    std::optional<ServerUrl> server{};
    std::string credentials{};           // USER:PASSWORD, or empty
    std::vector<std::string> direct{};   // domains, addresses, networks, or "*"
    std::vector<std::string> by_name{};  // domains that the proxy is trusted to resolve

    // `address` is absent if the server could not resolve the host.
    bool carries(std::string_view host, const std::optional<Address>& address) const;
    bool resolves(std::string_view host) const;
    // The CONNECT request for a tunnel to a name or an address.
    std::string tunnel_request(const std::string& host, std::uint16_t port) const;
};

// For settings: what is wrong with `server`, or with an entry of a list. Empty if nothing is.
std::string_view proxy_url_problem(std::string_view text);
std::string_view proxy_exception_problem(std::string_view text);
std::string_view proxy_domain_problem(std::string_view text);

}}  // namespace keyledger::http
