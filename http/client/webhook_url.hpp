#pragma once
// The URL of a webhook, in parts. Pure.

#include "http/client/server_url.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct WebhookUrl {
    ServerUrl server;  // http or https
    std::uint16_t port = 0;
    std::string target;  // path and query, as they are sent

    bool has_tls() const { return server.scheme == UrlScheme::https; }
};

// Nothing for any other scheme, for a user name or a fragment, and for bytes that aren't printable
// ASCII.
std::optional<WebhookUrl> parse_webhook_url(std::string_view text);

std::uint16_t port_number_of(const ServerUrl& server);

// Other ports below 1024 belong to services that don't speak HTTP, such as mail.
bool has_allowed_port(const WebhookUrl& url);

}}  // namespace keyledger::http
