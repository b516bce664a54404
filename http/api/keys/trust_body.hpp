#pragma once
// Reads conditions on claims, and a workload's `trust`.

#include "http/requests/field_reader.hpp"
#include "ledger/values/trust.hpp"

namespace keyledger { inline namespace http {

// Also the limit for issuers, audiences and client IDs.
inline constexpr std::size_t claim_characters_max = 512;

// An object of texts, numbers and booleans.
ClaimRules read_claim_rules(const JsonValue& value, const Place& place, FaultNotes& notes);

// A claim's name, whether it is written plainly or as a JSON Pointer.
std::string_view bare_claim_name(std::string_view name);

// Empty if the member is missing or has a fault.
std::string read_required_text(const Members& members, std::string_view name, FaultNotes& notes);
// The member `sessionLifetime`.
Duration read_session_lifetime(const Members& members, FaultNotes& notes, Duration usual,
                               Duration longest);

WorkloadTrust read_trust(const JsonValue& value, const Place& place, FaultNotes& notes);

}}  // namespace keyledger::http
