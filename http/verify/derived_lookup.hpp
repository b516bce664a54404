#pragma once
// Finds the key behind a derived token. Hold a ReadGuard around these calls.

#include "http/verify/check.hpp"
#include "ledger/values/derived_token.hpp"

#include <string_view>

namespace keyledger { inline namespace http {

struct CheckedToken {
    const DerivedClaims* claims = nullptr;
    KeyState key{};                     // narrowed by the claims
    Outcome conflict = Outcome::valid;  // see narrow_key()
};

// The public key of the newest TokenKeySet; all zeros if there is none.
Digest stated_token_key(const Tables& tables);

// Null unless this ledger has signed the token. The claims last until this thread's next call.
const DerivedClaims* verified_claims(const Tables& tables, std::string_view token);

// Fills in the check's key and `derived`, or returns false and sets its outcome.
bool look_up_derived(const Tables& tables, std::string_view token, Check& check);

}}  // namespace keyledger::http
