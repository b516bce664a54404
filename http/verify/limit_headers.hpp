#pragma once
// A key's rate limit and quota in the headers of an answer, and when to ask again.

#include "http/verify/check.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

// RateLimit and RateLimit-Policy (draft-ietf-httpapi-ratelimit-headers) have an item for each
// limit: "default" for checks, "quota" for units, and "account" and "account-quota" for those of
// the key's account, and then the named ones. X-RateLimit-* have room for one: the limit that
// denied the check, else the rate limit with room for the fewest such checks.
void append_limit_headers(std::string& headers, const Check& check);

// Seconds until every limit has room for a denied check. Nothing if one of them never will.
std::optional<std::uint64_t> retry_after_seconds(const Check& check);

// Whether the quota that denied the check has units left, but too few for it.
bool is_quota_short(const Check& check);

}}  // namespace keyledger::http
