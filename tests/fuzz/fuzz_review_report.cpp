// Reads a saved report of an access review. Hardly any mutation would pass the signature, so this
// plays a server that signs whatever events the report has.

#include "http/reports/review_report.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "ledger/proof/entry_base64.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/support/randomness.hpp"
#include "tools/keyledger/input/json_sequence.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <utility>

namespace keyledger { namespace {

// Makes the hashes and the checkpoint of a report fit its entries.
class Notary {
public:
    Notary(std::vector<JsonValue>& documents, const SignerKey& key) {
        for (const JsonValue& document : documents) collect(document);
        CompactRange tree;
        for (const Digest& leaf : leaves_) {
            nodes_[{0, tree.size()}] = leaf;
            tree.append(leaf, [this](Subtree at, const Digest& hash) {
                nodes_[{at.level, at.index}] = hash;
            });
        }
        checkpoint_ = ledger::to_text(sign_checkpoint(tree.head(), key));
        for (JsonValue& document : documents) prove(document);
    }

private:
    static constexpr std::size_t tree_size = 64;

    static std::uint64_t place_of(const JsonValue& receipt) {
        return number_at(receipt, "seq").value_or(0) % tree_size;
    }

    void collect(const JsonValue& value) {
        if (const JsonValue* entry = value.find("entry"))
            leaves_.at(place_of(value)) = leaf_hash(entry_from_base64(entry->text).value_or(""));
        for (const JsonValue& part : value.items) collect(part);
    }

    void prove(JsonValue& value) const {
        const auto node = [this](Subtree at) { return nodes_.at({at.level, at.index}); };
        for (JsonValue& part : value.items) {
            prove(part);
            if (part.name == "checkpoint") part.text = checkpoint_;
            if (part.name != "hashes") continue;
            const auto proof = inclusion_proof({place_of(value), tree_size}, node);
            for (const Digest& hash : proof.value_or(Proof{}))
                part.items.push_back(json_text(to_base64(ledger::view_of(hash))));
        }
    }

    std::array<Digest, tree_size> leaves_{};
    std::map<std::pair<unsigned, std::uint64_t>, Digest> nodes_;
    std::string checkpoint_;
};

void check_accepted(const ReviewReport& report) {
    const JsonValue& review = *report.head.find("review");
    const JsonValue& counts = *review.find("counts");
    require(text_at(*review.find("signedBy"), "kind") == "person");
    std::map<std::string, std::uint64_t> decisions;
    for (const JsonValue& item : report.items) ++decisions[text_at(item, "decision")];
    require(number_at(counts, "total") == report.items.size());
    require(number_at(counts, "kept") == decisions["keep"]);
    require(number_at(counts, "revoked") == decisions["revoke"]);
    require(number_at(counts, "alreadyRevoked") == decisions["already_revoked"]);
    require(decisions.size() == 3);
}

void check(const std::string& text) {
    static SeededRandom random(1);
    static const SignerKey key = SignerKey::generate("keys.example", random);
    const auto no_more = [](std::string&) { return false; };
    JsonSequence texts(text, no_more, text.size());
    if (!begins_report(texts.peek().value_or(""))) return;
    std::vector<JsonValue> documents;
    while (const auto next = texts.next()) {
        std::optional<JsonValue> document = parse_answer(*next);
        if (!document) return;
        documents.push_back(*std::move(document));
    }
    const std::array keys{key.verifier()};
    require(std::holds_alternative<std::string>(verify_review_report(documents, keys)));
    const Notary notary(documents, key);
    const auto verdict = verify_review_report(std::move(documents), keys);
    if (const auto* report = std::get_if<ReviewReport>(&verdict)) check_accepted(*report);
}

}}  // namespace keyledger

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    keyledger::check({reinterpret_cast<const char*>(data), size});
    return 0;
}
