#pragma once
// Lets the console send a query in a header. Whatever people type into a search field may be a
// token, and proxies log URLs.

#include "http/responses/exchange.hpp"
#include "http/wire/allowed_characters.hpp"

#include <string_view>

namespace keyledger { inline namespace http {

inline constexpr std::string_view query_header = "X-Keyledger-Query";

// Returns the query from X-Keyledger-Query if the URL's is `query=header`, and otherwise the URL's.
// If a proxy drops the header, `query` is refused as an unknown parameter. So a search never
// returns an unfiltered list, whose keys somebody might then revoke.
inline std::string_view query_in_effect(const Request& request) {
    if (request.query != "query=header" || header_count(request, query_header) != 1)
        return request.query;
    const std::string_view query = header(request, query_header).value_or("");
    return query.empty() || !consists_of<is_target_character>(query) ? request.query : query;
}

// The same for the handler, whose response and record then depend on the header.
inline std::string_view query_of_url_or_header(Exchange& exchange) {
    const std::string_view query = query_in_effect(exchange.request);
    if (query.data() == exchange.request.query.data()) return query;
    append_header(exchange.response.headers, "Vary", query_header);
    exchange.trail.header_query = query;
    return query;
}

}}  // namespace keyledger::http
