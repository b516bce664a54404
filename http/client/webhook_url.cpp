#include "http/client/webhook_url.hpp"

#include "ledger/rules/webhook.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace keyledger { inline namespace http {

std::optional<WebhookUrl> parse_webhook_url(std::string_view text) {
    const auto is_allowed = [](char c) { return c > ' ' && c < '\x7f' && c != '#'; };
    if (!std::ranges::all_of(text, is_allowed)) return {};
    std::string origin(origin_of_url(text));
    const std::string_view rest = text.substr(origin.size());
    for (char& c : origin)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    std::optional<ServerUrl> server = parse_server_url(origin);
    if (!server || server->scheme == UrlScheme::unix_socket) return {};
    WebhookUrl url{.server = std::move(*server), .port = 0, .target = std::string(rest)};
    url.port = port_number_of(url.server);
    if (!rest.starts_with('/')) url.target.insert(0, "/");
    return url;
}

std::uint16_t port_number_of(const ServerUrl& server) {
    std::uint16_t port = 0;
    std::from_chars(server.port.data(), server.port.data() + server.port.size(), port);
    return port;
}

bool has_allowed_port(const WebhookUrl& url) {
    constexpr std::uint16_t first_free_port = 1024;
    return url.port >= first_free_port || url.port == 443 || (url.port == 80 && !url.has_tls());
}

}}  // namespace keyledger::http
