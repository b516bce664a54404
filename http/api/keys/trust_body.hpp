#pragma once
// Reads conditions on claims, and a workload's `trust`.

#include "http/requests/field_reader.hpp"
#include "ledger/values/trust.hpp"

namespace keyledger { inline namespace http {

// Also the limit for issuers, audiences and client IDs.
inline constexpr std::size_t claim_characters_max = 512;

// An object of texts, numbers and booleans.
ClaimRules read_claim_rules(const JsonField& field);

// A claim's name, whether it is written plainly or as a JSON Pointer.
std::string_view bare_claim_name(std::string_view name);

// The member `sessionLifetime`.
Duration read_session_lifetime(Members& members, Duration usual, Duration longest);

std::optional<WorkloadTrust> read_trust(const JsonField& field);

}}  // namespace keyledger::http
