#pragma once
// `portal.brand` of a workspace: `color`, `font`, `radius`, `logo` and `darkLogo`. No value can
// hold CSS or name an address, so the portal's content security policy is the same for every brand.

#include "http/requests/field_reader.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

// In base64 that is half of the room that a workspace has.
inline constexpr std::size_t logo_bytes_max = 12'000;

// The data URL of a PNG, JPEG, WebP or SVG file. Nothing for any other content.
std::optional<std::string> logo_url(std::string_view file);

// The values that are set, in a fixed order and spelling.
std::vector<std::pair<std::string, std::string>> read_brand(const JsonField& field);

}}  // namespace keyledger::http
