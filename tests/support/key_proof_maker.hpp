#pragma once
// Proofs of keys' histories as a server makes them, from a log that grows no more.

#include "ledger/base/result.hpp"
#include "ledger/log/tree_rows.hpp"
#include "projections/history/history.hpp"
#include "projections/integrity/key_proof.hpp"
#include "tests/support/random_history.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger {

class KeyProofMaker {
public:
    // `seal` is the event that has sealed the heads. All outlive it.
    KeyProofMaker(const RandomHistory& history, const StreamHeads& heads, std::uint64_t seal)
        : history_(history),
          heads_(heads),
          seal_(seal),
          tree_(*stored_range(history.log, history.log.next_seq())) {}

    KeyProof proof_of(const KeyId& key, KeyEvents which) const {
        KeyProof proof{.key = key,
                       .checkpoint = to_text(sign_checkpoint(tree_.head(), signer_)),
                       .with_uses = which == KeyEvents::with_uses,
                       .entries = {},
                       .leases = {},
                       .seal = {entry(seal_), {}}};
        const History past(history_.log, history_.tables.use_tail());
        for (const std::uint64_t seq : past.key_events(key, 0, 100'000, which))
            proof.entries.push_back(entry(seq));
        const auto removal = history_.tables.retention()->removal(Details::uses);
        if (proof.with_uses && removal.until > 0) proof.removal = entry(removal.seq);
        const std::uint64_t position = heads_.position_of(key);
        const bool is_there = position < heads_.keys() && heads_.tip(position).key == key;
        if (!is_there && position > 0) proof.seal.tips.push_back(tip(position - 1));
        if (position < heads_.keys()) proof.seal.tips.push_back(tip(position));
        return proof;
    }

    Result<KeyProofResult, std::string> check(const KeyProof& proof) const {
        const std::vector<VerifierKey> keys{signer_.verifier()};
        KeyProofVerifier verifier(keys);
        verifier.add(proof);
        return verifier.finish();
    }
    // An empty text is good.
    std::string wrong_with(const KeyProof& proof) const {
        const auto checked = check(proof);
        return checked ? "" : checked.error();
    }

    ProvedEntry entry(std::uint64_t seq) const {
        return {seq, history_.log.read(seq)->leaf,
                inclusion_proof({seq, tree_.size()}, [&](Subtree subtree) {
                    return stored_subtree(history_.log, subtree);
                }).value()};
    }

private:
    static SignerKey make_signer() {
        SeededRandom random(5);
        return SignerKey::generate("log.example/proof", random);
    }
    ProvedTip tip(std::uint64_t position) const {
        return {heads_.tip(position), position, heads_.proof(position)};
    }

    const RandomHistory& history_;
    const StreamHeads& heads_;
    const std::uint64_t seal_;
    const CompactRange tree_;
    const SignerKey signer_ = make_signer();
};

}  // namespace keyledger
