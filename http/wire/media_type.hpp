#pragma once
// Media types in header fields (RFC 9110, section 8.3.1).

#include "http/wire/allowed_characters.hpp"
#include "http/wire/message.hpp"

#include <string_view>

namespace keyledger { inline namespace http {

// "application/json" of "application/json ; charset=utf-8".
constexpr std::string_view media_type(std::string_view field) {
    return trimmed(field.substr(0, field.find(';')));
}

// Whether Content-Type names that media type, with whatever parameters.
inline bool has_body_type(const Request& request, std::string_view type) {
    const std::string_view field = header(request, "Content-Type").value_or("");
    return field == type || equal_ignoring_case(media_type(field), type);
}

}}  // namespace keyledger::http
