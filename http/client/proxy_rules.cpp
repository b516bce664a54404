#include "http/client/proxy_rules.hpp"

#include "http/wire/allowed_characters.hpp"
#include "http/wire/message.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/text.hpp"
#include "ledger/base/version.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

std::string_view bare_domain(std::string_view text) {
    text = trimmed(text);
    if (text.starts_with("*.")) text.remove_prefix(1);
    if (text.starts_with('.')) text.remove_prefix(1);
    if (text.ends_with('.')) text.remove_suffix(1);
    return text;
}

// A last label that begins with a digit belongs to an address, in one of its many spellings.
bool is_domain_name(std::string_view name) {
    static constexpr CharacterSet allowed = letters_digits_and("-._");
    const std::string_view last = name.substr(name.rfind('.') + 1);
    return !last.empty() && (last.front() < '0' || last.front() > '9') &&
           std::ranges::all_of(name, [](char c) { return is_in(allowed, c); });
}

bool is_in_domain(std::string_view host, std::string_view entry) {
    const std::string_view name = bare_domain(host), domain = bare_domain(entry);
    if (!is_domain_name(name) || name.size() < domain.size()) return false;
    const std::size_t start = name.size() - domain.size();
    return equal_ignoring_case(name.substr(start), domain) &&
           (start == 0 || name[start - 1] == '.');
}

}  // namespace

bool ProxyRules::carries(std::string_view host, const std::optional<Address>& address) const {
    return server && std::ranges::none_of(direct, [&](std::string_view entry) {
               if (const auto range = parse_range(trimmed(entry)))
                   return address && contains(*range, *address);
               return trimmed(entry) == "*" || is_in_domain(host, entry);
           });
}

bool ProxyRules::resolves(std::string_view host) const {
    const auto has_host = [&](std::string_view entry) { return is_in_domain(host, entry); };
    return carries(host, {}) && std::ranges::any_of(by_name, has_host);
}

std::string ProxyRules::tunnel_request(const std::string& host, std::uint16_t port) const {
    const std::string target =
        (host.find(':') == host.npos ? host : "[" + host + "]") + ":" + std::to_string(port);
    std::string request;
    append_all(request, "CONNECT ", target, " HTTP/1.1\r\nHost: ", target,
               "\r\nUser-Agent: keyledger/", program_version(), "\r\n");
    if (!credentials.empty())
        append_all(request, "Proxy-Authorization: Basic ", to_base64(credentials), "\r\n");
    return request + "\r\n";
}

std::string_view proxy_url_problem(std::string_view text) {
    if (text.find('@') != text.npos)
        return "must not contain credentials: put them in the file notices.proxy_credentials";
    const std::optional<ServerUrl> url = parse_server_url(text);
    return url && url->scheme == UrlScheme::http ? "" : "must be http://HOST:PORT";
}

std::string_view proxy_exception_problem(std::string_view text) {
    text = trimmed(text);
    if (text == "*" || parse_range(text) || is_domain_name(bare_domain(text))) return {};
    return "must be a domain, an address or a network such as 10.0.0.0/8, without a port";
}

std::string_view proxy_domain_problem(std::string_view text) {
    return is_domain_name(bare_domain(text)) ? "" : "must be a domain such as hooks.example.com";
}

}}  // namespace keyledger::http
