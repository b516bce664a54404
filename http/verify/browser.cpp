#include "http/verify/browser.hpp"

#include "ledger/base/text.hpp"
#include "ledger/values/web_origin.hpp"

namespace keyledger { inline namespace http {

// Some gateways pass on a missing header as an empty one. "Origin: null" is a sandboxed page, and
// Referer doesn't make up for it.
std::string_view origin_of_request(const Request& request) {
    thread_local std::string origin;
    std::string_view url = header(request, "Origin").value_or("");
    if (url.empty()) url = header(request, "Referer").value_or("");
    origin = page_origin(url);
    return origin;
}

void append_cors_headers(std::string& headers, std::string_view origin) {
    append_all(headers, "Access-Control-Allow-Origin: ", origin,
               "\r\nAccess-Control-Expose-Headers: Retry-After, RateLimit, RateLimit-Policy, "
               "X-RateLimit-Limit, X-RateLimit-Remaining, X-RateLimit-Reset, WWW-Authenticate"
               "\r\nVary: Origin\r\n");
}

}}  // namespace keyledger::http
