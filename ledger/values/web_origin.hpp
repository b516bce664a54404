#pragma once
// The origins of web pages (RFC 6454), and the patterns that a key allows.

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t origins_per_key_max = 100;

// The origin of an http or https URL as browsers write it: lower case, without a default port.
// Empty for any other text, "null" included.
std::string page_origin(std::string_view url);

// An origin whose host may begin with "*.", in the same form. Nothing if it isn't one, or has a
// path other than "/".
std::optional<std::string> parse_origin_pattern(std::string_view text);

// Whether `is_listed` is true of any pattern that matches the origin: the origin itself, or one
// with a wildcard for its leading labels.
bool any_origin_pattern(std::string_view origin,
                        const std::function<bool(std::string_view)>& is_listed);
bool matches_origin(std::span<const std::string> patterns, std::string_view origin);

}}  // namespace keyledger::ledger
