#pragma once
// The bodies of PUT /v1/identity, POST /v1/people and POST /v1/workloads.

#include "http/api/keys/key_bodies.hpp"
#include "ledger/rules/identity.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

struct IdentityBody {
    IdentityDocument document;
    std::optional<std::uint64_t> revision;
    Remarks remarks;
};
Parsed<IdentityBody> parse_identity(std::string_view body);

// Both leave the command's ID, workspace, environment and digest to the caller.
Parsed<CreateKeyBody> parse_invitation(std::string_view body, Timestamp now);
Parsed<CreateKeyBody> parse_workload(std::string_view body, Timestamp now);

}}  // namespace keyledger::http
