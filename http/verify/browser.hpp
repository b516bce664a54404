#pragma once
// Requests from web pages: which origin they come from, and the CORS headers of a denial.

#include "http/wire/message.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// From Origin, else from Referer, as page_origin() returns it. The view is into a buffer of this
// thread, and lasts until its next call.
std::string_view origin_of_request(const Request& request);

// Lets the scripts of a page on that origin read the response.
void append_cors_headers(std::string& headers, std::string_view origin);

}}  // namespace keyledger::http
