#include "tools/keyledger/report/consistency.hpp"

#include "ledger/base/bytes.hpp"

#include <string>

namespace keyledger { inline namespace tools {
std::optional<Proof> hashes_of_answer(const JsonValue& answer) {
    Proof proof;
    for (const JsonValue& item : items_at(answer, "hashes")) {
        const auto bytes = from_base64(item.text);
        const auto hash = bytes ? digest_from_bytes(*bytes) : std::nullopt;
        if (!hash) return {};
        proof.push_back(*hash);
    }
    return proof;
}

Consistency ask_consistency(Api& api, const TreeHead& from, const TreeHead& to) {
    if (from.size == 0) return {.holds = from.root == empty_root()};
    if (from.size == to.size) return {.holds = from == to};
    const Parameters sizes{{"from", std::to_string(from.size)}, {"to", std::to_string(to.size)}};
    const HttpAnswer asked =
        api.ask_patiently(api.call("GET", "/v1/ledger/proofs/consistency" + query_text(sizes)));
    if (asked.status == 400) return {.holds = false};  // the server's ledger is shorter
    const Understood answer = api.understand(asked, {"hashes"});
    if (!answer.value) return {.holds = {}, .exit_code = answer.exit_code};
    const auto hashes = hashes_of_answer(*answer.value);
    return {.holds = hashes && verify_consistency({from, to}, *hashes)};
}

}}  // namespace keyledger::tools
