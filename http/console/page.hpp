#pragma once
// The pages of the web console and of the customer portal. Everybody gets them: they show nothing
// without a session.

#include "http/wire/message.hpp"

#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Made while the project is built, by pack_console. Empty if it was built without the console.
struct ConsoleDocument {
    std::string_view etag;    // without quotes
    std::string_view policy;  // Content-Security-Policy, without frame-ancestors
    std::string_view plain;
    std::string_view gzip;
};
extern const ConsoleDocument console_document;
extern const ConsoleDocument portal_document;

// Answers GET /console/.
void answer_console(const Request& request, Response& response);

// Answers GET /portal/{workspace}/. Only pages of `origins` can frame it, so each must be a valid
// source of a Content-Security-Policy, such as `https://*.example.com:8443`.
void answer_portal(const Request& request, Response& response,
                   std::span<const std::string> origins);

// Sends a browser that asks for `/` or `/console` to the console. False if it is not that.
bool lead_to_console(const Request& request, Response& response);

}}  // namespace keyledger::http
