#include "http/verify/session_cookie.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/values/address.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view https = "https://", http = "http://";

struct Host {
    std::string_view name, port;
};

Host host_in(std::string_view text) {
    const std::size_t colon = text.rfind(':');
    // An IPv6 address has colons of its own.
    if (colon == text.npos || text.ends_with(']')) return {text, "80"};
    return {text.substr(0, colon), text.substr(colon + 1)};
}

bool is_loopback(std::string_view name) {
    return name == "localhost" || name.ends_with(".localhost") ||
           (name.starts_with("127.") && parse_address(name)) || name == "[::1]";
}

// Where the browser sees this server: "[PORT]/[PREFIX/]". Behind a proxy, only the page knows.
std::string_view console_base(const Request& request) {
    return header(request, "X-Keyledger-Base").value_or("/");
}

std::string_view cookie_path(std::string_view base) {
    const std::string_view path = base.substr(std::min(base.find('/'), base.size()));
    const auto is_allowed = [](char c) { return c > ' ' && c < '\x7f' && c != ';'; };
    return !path.empty() && std::ranges::all_of(path, is_allowed) ? path : "/";
}

// Browsers ignore the port when they store a cookie, so the ledgers of a host need different names.
std::string cookie_name(const Request& request, std::string_view base, bool is_plain) {
    // They also refuse a __Host- cookie with any other path than the root.
    std::string name = cookie_path(base) == "/" ? "__Host-keyledger" : "__Secure-keyledger";
    if (is_plain)
        name = "keyledger-" + std::string(host_in(header(request, "Host").value_or("")).port);
    if (base != "/") name += "-" + to_hex(view_of(sha256(base))).substr(0, 12);
    return name;
}

std::string_view cookie(const Request& request, std::string_view name) {
    for (const Header& field : request.headers) {
        if (!equal_ignoring_case(field.name, "Cookie")) continue;
        std::string_view rest = field.value;
        while (!rest.empty()) {
            const std::size_t end = rest.find(';');
            std::string_view pair = rest.substr(0, end);
            rest = end == rest.npos ? std::string_view{} : rest.substr(end + 1);
            while (pair.starts_with(' ')) pair.remove_prefix(1);
            if (pair.starts_with(name) && pair.substr(name.size()).starts_with('='))
                return pair.substr(name.size() + 1);
        }
    }
    return {};
}

}  // namespace

bool is_loopback_host(std::string_view host) {
    return is_loopback(host_in(host).name);
}

std::string_view session_token(const Request& request) {
    const bool is_consoles = header(request, "X-Keyledger-Console") == "1" &&
                             header(request, "Sec-Fetch-Site") == "same-origin";
    if (!is_consoles) return {};
    const std::string_view base = console_base(request);
    for (const bool is_plain : {false, true}) {
        const std::string_view token = cookie(request, cookie_name(request, base, is_plain));
        if (!token.empty()) return token;
    }
    return {};
}

std::optional<std::string> session_cookie(const Request& request, std::string_view token) {
    const auto origin = header(request, "Origin");
    bool is_plain = false;
    if (origin) {
        if (!origin->starts_with(https)) {
            const bool is_http = origin->starts_with(http);
            if (!is_http || !is_loopback(host_in(origin->substr(http.size())).name)) return {};
            is_plain = true;
        }
    } else {
        is_plain = is_loopback(host_in(header(request, "Host").value_or("")).name);
    }
    const std::string_view base = console_base(request);
    std::string text = cookie_name(request, base, is_plain);
    text.append("=").append(token).append("; Path=").append(cookie_path(base));
    text += "; HttpOnly; SameSite=Strict";
    if (!is_plain) text += "; Secure";
    if (token.empty()) text += "; Max-Age=0";
    return text;
}

}}  // namespace keyledger::http
