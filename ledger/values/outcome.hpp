#pragma once
// What a check of a credential can come to.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace ledger {

// Stored in usage rows by number: append only. The order of judging is in judge.hpp.
enum class Outcome : std::uint8_t {
    valid,
    malformed,
    unknown,
    revoked,
    suspended,
    pending,
    expired,
    wrong_workspace,
    wrong_environment,
    ip_not_allowed,
    wrong_resource,
    insufficient_scope,
    rate_limited,
    quota_exceeded,
    missing,  // no credential at all
    origin_not_allowed,
};
inline constexpr std::size_t outcomes_count = 16;
inline constexpr auto last_outcome = static_cast<Outcome>(outcomes_count - 1);

// A client that only a limit has denied still depends on its token.
constexpr bool counts_as_use(Outcome outcome) {
    return outcome == Outcome::valid || outcome == Outcome::rate_limited ||
           outcome == Outcome::quota_exceeded;
}

std::string_view to_text(Outcome outcome);
std::optional<Outcome> parse_outcome(std::string_view text);

// The status that a gateway is told: 200, 401, 403 or 429.
int status_of(Outcome outcome);

}}  // namespace keyledger::ledger
