#include "http/api/edges/edge_signature.hpp"

#include "ledger/base/sha256.hpp"

#include <algorithm>
#include <charconv>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view edge_signature_version = "1";

// The variable parts are hashed, because a note's text can't hold arbitrary bytes.
std::string edge_request_text(const SignedEdgeRequest& request) {
    const Digest content = sha256({request.method, " ", request.target, "\n", request.body});
    return "keyledger edge request v1\n" + to_hex(ledger::view_of(request.token)) + "\n" +
           std::to_string(request.boot) + "\n" + to_hex(ledger::view_of(content)) + "\n";
}

std::string_view take_edge_word(std::string_view& rest) {
    const std::string_view word = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    return word;
}

}  // namespace

std::string sign_edge_request(const SignerKey& key, const SignedEdgeRequest& request) {
    return std::string(edge_signature_version) + " " + std::to_string(request.boot) + " " +
           to_hex(ledger::view_of(key.verifier().public_key)) + " " +
           to_hex(key.sign(edge_request_text(request)).bytes);
}

std::optional<EdgeSigner> signer_of_request(std::string_view value, SignedEdgeRequest request) {
    if (take_edge_word(value) != edge_signature_version) return {};
    const std::string_view boot = take_edge_word(value);
    const auto [end, error] = std::from_chars(boot.begin(), boot.end(), request.boot);
    const auto public_key = digest_from_bytes(from_hex(take_edge_word(value)).value_or(""));
    const auto signature = from_hex(value);
    if (error != std::errc() || end != boot.end() || !public_key || !signature) return {};
    const VerifierKey key{.name = "edge", .public_key = *public_key};
    if (!is_signature_good(key, edge_request_text(request), {key.name, key.key_id(), *signature}))
        return {};
    return EdgeSigner{*public_key, request.boot};
}

}}  // namespace keyledger::http
