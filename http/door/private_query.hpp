#pragma once
// Lets the console send a query in a header. Whatever people type into a search field may be a
// token, and proxies log URLs.

#include "http/responses/exchange.hpp"
#include "http/wire/allowed_characters.hpp"

#include <string_view>

namespace keyledger { inline namespace http {

// Returns the query from X-Keyledger-Query if the URL's is `query=header`, and otherwise the URL's.
// If a proxy drops the header, `query` is refused as an unknown parameter. So a search never
// returns an unfiltered list, whose keys somebody might then revoke.
inline std::string_view query_of_url_or_header(Exchange& exchange) {
    constexpr std::string_view name = "X-Keyledger-Query";
    const Request& request = exchange.request;
    if (request.query != "query=header" || header_count(request, name) != 1) return request.query;
    const std::string_view query = header(request, name).value_or("");
    if (query.empty() || !consists_of<is_target_character>(query)) return request.query;
    append_header(exchange.response.headers, "Vary", name);
    exchange.trail.header_query = query;
    return query;
}

}}  // namespace keyledger::http
