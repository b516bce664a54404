#pragma once
// The cause of a denial, where it says more than the code does, and the words for it.

#include "ledger/rules/workspace.hpp"
#include "ledger/values/outcome.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Revoked and unknown tokens have none, because their holders must learn nothing.
enum class DenialKind : std::uint8_t {
    key_suspended,
    account_suspended,
    key_pending,
    key_expired,
    token_expired,
    customer_expired,
    key_scope,
    plan_scope,
    account_rate,
    account_quota,
    named_quota,
    // Units are left, but fewer than the check needs.
    key_quota_short,
    account_quota_short,
    named_quota_short,
    rate_too_small,  // the check counts more than fits into a whole window
};

// nginx fails a request if the headers of its check exceed 4 kB.
inline constexpr std::size_t denial_subject_bytes_max = 300;

struct DenialCause {
    DenialKind kind;
    std::string subject{};  // the missing scopes, or the name of the limit
};

// What a 401 with that code means when nothing else is known.
std::optional<DenialCause> usual_cause(Outcome outcome);
std::string text_of(Locale locale, const DenialCause& cause);

// nginx drops the body of a denial, and fetches it again from /v1/errors. If it asks with the
// first header, it gets the cause in the second, and sends that along.
inline constexpr std::string_view want_cause_header = "X-Keyledger-Want-Cause",
                                  cause_header = "X-Keyledger-Cause";
std::string header_value_of(const DenialCause& cause);
// Nothing if the value is malformed, or is no cause of that outcome.
std::optional<DenialCause> parse_denial_cause(std::string_view value, Outcome outcome);

}}  // namespace keyledger::http
