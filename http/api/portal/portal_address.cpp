#include "http/api/portal/portal_address.hpp"

#include "http/verify/session_cookie.hpp"
#include "ledger/values/web_origin.hpp"

#include <algorithm>
#include <string_view>

namespace keyledger { inline namespace http {
namespace {

// Empty unless the text is a path that is safe in a URL and in an attribute of the company's page.
std::string_view link_prefix(std::string_view path) {
    while (path.ends_with('/')) path.remove_suffix(1);
    const bool is_path = path.starts_with('/') && path.find_first_of("\"'<>`\\?#") == path.npos &&
                         std::ranges::all_of(path, [](char c) { return c > ' ' && c < '\x7f'; });
    return is_path ? path : std::string_view();
}

std::string link_base(std::string_view origin, std::string_view path) {
    std::string base = page_origin(origin);
    if (!base.starts_with("https://") && !base.starts_with("http://")) return {};
    return base.append(link_prefix(path));
}

// The libraries state their URL, and the console the path of its page. Empty for other clients.
std::string address_stated(const Request& request) {
    if (const auto url = header(request, "X-Keyledger-Url")) {
        const std::size_t path = std::min(url->find('/', url->find("://") + 3), url->size());
        return link_base(url->substr(0, path), url->substr(path));
    }
    const std::string_view base = header(request, "X-Keyledger-Base").value_or("");
    const std::size_t path = base.find('/');
    if (path == base.npos) return {};
    return link_base(header(request, "Origin").value_or(""), base.substr(path));
}

}  // namespace

std::string address_asked(const Request& request) {
    std::string address = address_stated(request);
    if (!address.empty()) return address;
    const std::string_view host = header(request, "Host").value_or("localhost");
    const bool is_plain = is_loopback_host(host) && header(request, "X-Forwarded-Proto") != "https";
    address.append(is_plain ? "http://" : "https://").append(host);
    return address.append(link_prefix(header(request, "X-Forwarded-Prefix").value_or("")));
}

}}  // namespace keyledger::http
