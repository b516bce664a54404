#pragma once
// The origins of web pages (RFC 6454) and of apps, and the patterns that a key allows.

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t origins_per_key_max = 100;

// The origin of a URL as browsers write it: lower case, without a default port. The scheme is http,
// https or an app's own, such as capacitor. Empty for any other text, "null" included.
std::string page_origin(std::string_view url);

// An origin in the same form, with wildcards: "*." before the host, ":*" for the port, or "*" for
// the host of an app's scheme. Nothing if it isn't one, or has a path other than "/".
std::optional<std::string> parse_origin_pattern(std::string_view text);

// Whether the pattern has an app's scheme or allows any port. Such patterns came with format 4.
bool is_app_origin_pattern(std::string_view pattern);

// Whether `is_listed` is true of any pattern that matches the origin, which is from page_origin().
bool any_origin_pattern(std::string_view origin,
                        const std::function<bool(std::string_view)>& is_listed);
bool matches_origin(std::span<const std::string> patterns, std::string_view origin);

}}  // namespace keyledger::ledger
