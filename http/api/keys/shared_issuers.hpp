#pragma once
// Issuers that sign the tokens of all their customers, and the claims that tell those apart.

#include "ledger/values/trust.hpp"

#include <optional>
#include <string>

namespace keyledger { inline namespace http {

// If the trust admits other customers of its issuer: a list of claims, any of which would end that.
std::optional<std::string> missing_tenant_claims(const WorkloadTrust& trust);

// Whether the issuer is unknown and the trust names no subject. That deserves only a warning,
// because the issuer may be the user's own.
bool may_admit_other_tenants(const WorkloadTrust& trust);

// The warning for such trusts. `workloads` names the ones that have them.
std::string unknown_issuer_warning(const std::string& issuer, const std::string& workloads);

}}  // namespace keyledger::http
