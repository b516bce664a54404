#pragma once
// `portal` of a workspace: where the customer portal may be framed, how it looks, and what it
// allows.

#include "http/requests/field_reader.hpp"
#include "ledger/rules/workspace.hpp"

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

inline constexpr std::size_t portal_origins_max = 10;
inline constexpr std::size_t portal_text_characters_max = 200;
inline constexpr Duration portal_grace_max = std::chrono::days(30);

// Texts of the page that a workspace can replace.
inline constexpr std::array<std::string_view, 10> portal_text_names{
    "title",  "intro",    "newKey",     "name",   "environment",
    "scopes", "resource", "everything", "rotate", "revoke"};

// A pattern of web_origin.hpp that `frame-ancestors` can have; "http:" for this machine alone.
std::optional<std::string> parse_frame_origin(std::string_view text);

// Nothing where it sets nothing.
std::optional<PortalSettings> read_portal(const JsonField& field);

}}  // namespace keyledger::http
