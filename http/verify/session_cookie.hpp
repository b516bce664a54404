#pragma once
// The cookie that holds a session's token. It counts only in requests that the console's own page
// makes, which no other site can: they have a header that a page of another origin may not send.

#include "http/wire/message.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Whether a Host names the machine that it is asked from.
bool is_loopback_host(std::string_view host);

// Empty if there is none, or the request is not the console's.
std::string_view session_token(const Request& request);

// The Set-Cookie that gives this token to who asks, or takes it away if it is empty. Nothing where
// the page came over plain HTTP from another machine: its cookie could be read on the way.
std::optional<std::string> session_cookie(const Request& request, std::string_view token);

}}  // namespace keyledger::http
