#include "ledger/values/web_origin.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::string_view origin_scheme_end = "://", origin_wildcard = "*.",
                           origin_any_port = ":*";
constexpr std::size_t origin_host_bytes_max = 253;
constexpr std::size_t origin_scheme_bytes_max = 64;
constexpr std::size_t origin_bytes_max =
    origin_scheme_bytes_max + origin_host_bytes_max + sizeof "://*.:65535";

bool has_web_scheme(std::string_view origin) {
    return origin.starts_with("https://") || origin.starts_with("http://");
}

// Apps choose their own schemes (RFC 3986, 3.1), so only those that no page has are refused.
bool is_origin_scheme(std::string_view scheme) {
    constexpr std::array<std::string_view, 8> of_no_page{"about", "blob",       "data", "file",
                                                         "ftp",   "javascript", "ws",   "wss"};
    return !scheme.empty() && scheme.size() <= origin_scheme_bytes_max && scheme.front() >= 'a' &&
           scheme.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789+-.") == scheme.npos &&
           std::ranges::find(of_no_page, scheme) == of_no_page.end();
}

// Where ":port" begins, or the size if there is no port.
std::size_t origin_port_at(std::string_view origin, std::size_t host_at) {
    const std::size_t colon = origin.find_last_of(":]");
    return colon >= host_at && origin[colon] == ':' ? colon : origin.size();
}

bool is_origin_host(std::string_view host) {
    if (host.empty() || host.size() > origin_host_bytes_max) return false;
    if (host.starts_with('[') && host.ends_with(']'))
        return host.size() > 2 && host.find_first_not_of("0123456789abcdef:", 1) == host.size() - 1;
    return host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == host.npos &&
           !host.starts_with('.') && !host.ends_with('.') && host.find("..") == host.npos;
}

bool is_origin_host_pattern(std::string_view host, bool is_web) {
    // Firefox gives an extension another host in each installation. Electron apps use "app://.".
    if (!is_web && (host == "*" || host == ".")) return true;
    if (!host.starts_with(origin_wildcard)) return is_origin_host(host);
    host.remove_prefix(origin_wildcard.size());
    // "*.com" would allow nearly everyone.
    return is_origin_host(host) && (host.find('.') != host.npos || host == "localhost");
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
    const std::string_view text = origin;
    const std::size_t port_at = origin_port_at(text, host_at);
    const std::string_view scheme = text.substr(0, scheme_size), port = text.substr(port_at);
    const std::string_view host = text.substr(host_at, port_at - host_at);
    if (!is_origin_scheme(scheme) || !is_origin_host_pattern(host, has_web_scheme(text))) return {};
    if (!port.empty() && port != origin_any_port) {
        const std::optional<std::uint16_t> number = parse_origin_port(port.substr(1));
        if (!number) return {};
        const bool is_default =
            (scheme == "https" && *number == 443) || (scheme == "http" && *number == 80);
        origin.resize(port_at);
        if (!is_default) origin.append(":").append(std::to_string(*number));
    }
    return {std::move(origin), url.substr(end)};
}

}  // namespace

std::string page_origin(std::string_view url) {
    SplitUrl split = split_origin(url);
    return split.origin.find('*') != std::string::npos ? std::string() : std::move(split.origin);
}

std::optional<std::string> parse_origin_pattern(std::string_view text) {
    SplitUrl split = split_origin(text);
    if (split.origin.empty() || (!split.rest.empty() && split.rest != "/")) return {};
    return std::move(split.origin);
}

bool is_app_origin_pattern(std::string_view pattern) {
    return !has_web_scheme(pattern) || pattern.ends_with(origin_any_port);
}

bool any_origin_pattern(std::string_view origin,
                        const std::function<bool(std::string_view)>& is_listed) {
    const std::size_t scheme_size = origin.find(origin_scheme_end);
    if (scheme_size == origin.npos) return false;
    if (is_listed(origin)) return true;
    const std::size_t host_at = scheme_size + origin_scheme_end.size();
    const std::size_t port_at = origin_port_at(origin, host_at);
    const std::string_view host = origin.substr(host_at, port_at - host_at);
    std::string pattern;
    for (const std::string_view port : {origin.substr(port_at), origin_any_port}) {
        const auto has_host = [&](std::string_view wildcard, std::string_view rest) {
            pattern.assign(origin.substr(0, host_at)).append(wildcard).append(rest).append(port);
            return is_listed(pattern);
        };
        if (port == origin_any_port && has_host("", host)) return true;
        for (std::size_t dot = host.find('.'); dot != host.npos; dot = host.find('.', dot + 1))
            if (has_host("*", host.substr(dot))) return true;
        if (!has_web_scheme(origin) && has_host("*", "")) return true;
    }
    return false;
}

bool matches_origin(std::span<const std::string> patterns, std::string_view origin) {
    return any_origin_pattern(origin, [patterns](std::string_view pattern) {
        return std::ranges::find(patterns, pattern) != patterns.end();
    });
}

}}  // namespace keyledger::ledger
