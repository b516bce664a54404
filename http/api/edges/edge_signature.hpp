#pragma once
// The header with which a light edge signs its requests.

#include "ledger/proof/signed_note.hpp"
#include "ledger/rules/edge_facts.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Its value is "1 BOOT PUBLIC-KEY SIGNATURE", the last two in hexadecimal.
inline constexpr std::string_view edge_header = "Keyledger-Edge";

// The parts of a request that the signature covers.
struct SignedEdgeRequest {
    Digest token{};  // SHA-256 of the group's token
    std::uint64_t boot = 0;
    std::string_view method{}, target{}, body{};  // the target begins with /v1/edge/
};

// The value of edge_header. The token itself is sent as "Authorization: Bearer TOKEN".
std::string sign_edge_request(const SignerKey& key, const SignedEdgeRequest& request);

struct EdgeSigner {
    EdgePublicKey public_key{};
    std::uint64_t boot = 0;
};
// Returns nothing unless `value` is a good signature of the request, whose boot it supplies.
std::optional<EdgeSigner> signer_of_request(std::string_view value, SignedEdgeRequest request);

}}  // namespace keyledger::http
