#include "ledger/values/web_origin.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::string_view origin_scheme_end = "://", origin_wildcard = "*.";
constexpr std::size_t origin_host_bytes_max = 253;
constexpr std::size_t origin_bytes_max = origin_host_bytes_max + sizeof "https://*.:65535";

bool is_origin_host(std::string_view host) {
    if (host.empty() || host.size() > origin_host_bytes_max) return false;
    if (host.starts_with('[') && host.ends_with(']'))
        return host.size() > 2 && host.find_first_not_of("0123456789abcdef:", 1) == host.size() - 1;
    return host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == host.npos &&
           !host.starts_with('.') && !host.ends_with('.') && host.find("..") == host.npos;
}

std::optional<std::uint16_t> parse_origin_port(std::string_view digits) {
    std::uint16_t port = 0;
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), port);
    const bool is_port = error == std::errc() && end == digits.end() && port != 0;
    return is_port ? std::optional(port) : std::nullopt;
}

struct SplitUrl {
    std::string origin;  // empty: the text is no such URL
    std::string_view rest;
    bool has_wildcard = false;
};

SplitUrl split_origin(std::string_view url) {
    const std::size_t scheme_size = url.find(origin_scheme_end);
    if (scheme_size == url.npos) return {};
    const std::size_t host_at = scheme_size + origin_scheme_end.size();
    const std::size_t end = std::min(url.find_first_of("/?#", host_at), url.size());
    if (end > origin_bytes_max) return {};
    std::string origin(url.substr(0, end));
    for (char& c : origin)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    const bool is_https = origin.starts_with("https://");
    if (!is_https && !origin.starts_with("http://")) return {};

    const std::uint16_t default_port = is_https ? 443 : 80;
    std::optional<std::uint16_t> port = default_port;
    const std::size_t colon = origin.find_last_of(":]");
    if (colon >= host_at && origin[colon] == ':') {
        port = parse_origin_port(std::string_view(origin).substr(colon + 1));
        origin.resize(colon);
    }
    std::string_view host = std::string_view(origin).substr(host_at);
    const bool has_wildcard = host.starts_with(origin_wildcard);
    if (has_wildcard) host.remove_prefix(origin_wildcard.size());
    if (!port || !is_origin_host(host)) return {};
    // "*.com" would allow nearly everyone.
    if (has_wildcard && host.find('.') == host.npos && host != "localhost") return {};
    if (*port != default_port) origin.append(":").append(std::to_string(*port));
    return {std::move(origin), url.substr(end), has_wildcard};
}

}  // namespace

std::string page_origin(std::string_view url) {
    SplitUrl split = split_origin(url);
    return split.has_wildcard ? std::string() : std::move(split.origin);
}

std::optional<std::string> parse_origin_pattern(std::string_view text) {
    SplitUrl split = split_origin(text);
    if (split.origin.empty() || (!split.rest.empty() && split.rest != "/")) return {};
    return std::move(split.origin);
}

bool any_origin_pattern(std::string_view origin,
                        const std::function<bool(std::string_view)>& is_listed) {
    const std::size_t scheme_size = origin.find(origin_scheme_end);
    if (scheme_size == origin.npos) return false;
    if (is_listed(origin)) return true;
    const std::size_t host_at = scheme_size + origin_scheme_end.size();
    std::string pattern;
    for (std::size_t dot = origin.find('.', host_at); dot != origin.npos;
         dot = origin.find('.', dot + 1)) {
        pattern.assign(origin.substr(0, host_at)).append("*").append(origin.substr(dot));
        if (is_listed(pattern)) return true;
    }
    return false;
}

bool matches_origin(std::span<const std::string> patterns, std::string_view origin) {
    return any_origin_pattern(origin, [patterns](std::string_view pattern) {
        return std::ranges::find(patterns, pattern) != patterns.end();
    });
}

}}  // namespace keyledger::ledger
