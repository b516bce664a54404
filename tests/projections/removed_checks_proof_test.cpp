// Proofs of keys' histories whose oldest checks were removed.

#include "tests/support/key_proof_maker.hpp"
#include "tests/support/pruned_history.hpp"

#include <catch2/catch.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <variant>

namespace keyledger {
namespace {

class PrunedProofs {
public:
    PrunedProofs() {
        UNSCOPED_INFO("KEYLEDGER_TEST_SEED=" << seed_);
        while (ledger_.history.log.next_seq() < 400) ledger_.steps(20);
        ledger_.summarize();
        REQUIRE(ledger_.remove());
        ledger_.steps(10);
        ledger_.seal();
        ledger_.history.steps(3);
        proofs_.emplace(ledger_.history, *ledger_.heads, ledger_.seal_seq);
    }

    const KeyProofMaker& proofs() const { return *proofs_; }
    const RandomHistory& history() const { return ledger_.history; }
    const StreamHeads& heads() const { return *ledger_.heads; }
    KeyProof proof_of(const KeyId& key) const {
        return proofs_->proof_of(key, KeyEvents::with_uses);
    }
    // How many checks of the key were removed; nothing if the proof is wrong.
    std::optional<std::uint64_t> removed(const KeyProof& proof) const {
        const auto result = proofs_->check(proof);
        if (!result) return {};
        return result->removed ? result->removed->checks : 0;
    }
    // The same, counted in the events themselves.
    std::uint64_t counted(const KeyId& key) const {
        std::uint64_t checks = 0;
        for (const ReplacedEvent& deleted : ledger_.deleted) {
            const auto event = decode(deleted.event.leaf, deleted.event.personal);
            const auto* used = get_if<KeysUsed>(&event->body);
            if (!used) continue;
            for (const UseRow& row : used->rows) checks += row.key == key ? row.count : 0;
        }
        return checks;
    }

private:
    std::uint64_t seed_ = test_seed();
    PrunedHistory ledger_{seed_};
    std::optional<KeyProofMaker> proofs_;
};

}  // namespace

TEST_CASE("a proof tells how many checks of a key were removed") {
    const PrunedProofs pruned;
    std::uint64_t all = 0;
    for (const KeyId& key : pruned.history().keys) {
        CAPTURE(to_text(key));
        const KeyProof proof = pruned.proof_of(key);
        CHECK(pruned.proofs().wrong_with(proof) == "");
        CHECK(pruned.removed(proof) == pruned.counted(key));
        all += pruned.counted(key);
        const KeyProof without_uses = pruned.proofs().proof_of(key, KeyEvents::life_cycle);
        CHECK(pruned.removed(without_uses) == 0);
    }
    CHECK(all > 0);
}

TEST_CASE("no event that is left can be passed off as removed") {
    const PrunedProofs pruned;
    for (const KeyId& key : pruned.history().keys) {
        CAPTURE(to_text(key));
        const KeyProof whole = pruned.proof_of(key);
        const auto checked = pruned.proofs().check(whole);
        REQUIRE(checked.has_value());
        const std::uint64_t sealed = checked->whole_until;
        const std::uint64_t removed = pruned.removed(whole).value();
        for (std::size_t i = 0; i < whole.entries.size(); ++i) {
            const std::uint64_t seq = whole.entries[i].seq;
            if (seq > sealed) break;
            KeyProof less = whole;
            less.entries.erase(less.entries.begin() + static_cast<std::ptrdiff_t>(i));
            const auto result = pruned.proofs().check(less);
            if (!result) continue;
            // Of checks before a change, the proof says that those up to the change may be missing.
            REQUIRE(result->removed);
            CHECK(result->removed->checks > removed);
            CHECK(result->removed->until > seq);
        }
    }
}

TEST_CASE("only an event that removed checks explains that some are missing") {
    const PrunedProofs pruned;
    const std::uint64_t rule = pruned.history().tables.retention()->set_seq;
    int keys = 0;
    for (const KeyId& key : pruned.history().keys) {
        const KeyProof good = pruned.proof_of(key);
        if (pruned.removed(good) == 0) continue;
        ++keys;
        CAPTURE(to_text(key));
        KeyProof proof = good;
        proof.removal.reset();
        CHECK(pruned.proofs().wrong_with(proof) != "");
        proof.removal = pruned.proofs().entry(rule);
        CHECK(pruned.proofs().wrong_with(proof).find("does not remove checks") !=
              std::string::npos);
        proof.removal = good.removal;
        proof.removal->leaf.back() ^= 1;
        CHECK(pruned.proofs().wrong_with(proof) != "");
    }
    CHECK(keys > 0);
}

}  // namespace keyledger
