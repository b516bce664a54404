#pragma once
// The cause of refused checks. The log has only their code, so the rest follows from comparing the
// key and its account at the newest refusal with their present state.

#include "projections/history/history.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

// Whose state or limit refuses a check. `secret` is a replaced token of a key that still works.
enum class Refuser : std::uint8_t { unknown, key, account, secret, derived_token, plan };

struct KeyStanding {
    PastKey key{};
    std::optional<PastKey> account{};
    Timestamp at{};

    // Null unless it names the key, or an account that the key has.
    const PastKey* of(Refuser by) const;
    const NamedLimit* named_limit(const std::string& name) const;
};

struct HeaviestKey {
    KeyId key;
    std::string name;
    std::uint64_t units = 0;
};

struct RefusalCause {
    Outcome code = Outcome::valid;
    // These four describe the newest run of refusals, which may begin before the period.
    Timestamp first{}, last{};
    std::uint64_t count = 0, keys = 0;
    std::uint64_t total = 0;  // in the period

    KeyStanding now{};  // of the key that was refused last, which the rest describes
    Refuser by = Refuser::unknown;
    bool is_resolved = false;
    std::optional<Timestamp> effective_at{};  // of the suspension, revocation, expiry or start
    std::vector<std::string> values{};        // the missing scopes, or what the key allows
    std::optional<RateLimit> rate_limit{}, account_rate_limit{};  // at the newest refusal
    std::optional<HeaviestKey> heaviest{};                        // in the account's quota
    std::string exceeded{};  // the named limit of the newest refusal
};

// Unknown unless this state refuses every check with that code, whatever the check asks for.
Refuser refuser_of(Outcome code, const KeyStanding& standing);

// Fills in what follows `cause.now`. The newest refusal lies between `cause.last` and `until`.
void explain_refusals(const History& history, std::uint64_t applied, Timestamp until,
                      RefusalCause& cause);

}}  // namespace keyledger::projections
