#include "ledger/proof/witness_policy.hpp"

#include "ledger/proof/checkpoint.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

namespace keyledger::witness_policy_test {
namespace {

SignerKey key_named(const std::string& name, std::uint64_t seed) {
    SeededRandom random(seed);
    return SignerKey::generate(name, random);
}

const SignerKey log_key = key_named("log.example/one", 1);
const SignerKey witness_a = key_named("a", 2);
const SignerKey witness_b = key_named("b", 3);
const SignerKey witness_c = key_named("witness.example/c", 4);

PolicyWitness witness(const std::string& name, const SignerKey& key, const std::string& url = "") {
    return {.name = name, .key = key.cosigner(), .url = url};
}

WitnessGroup inside(std::size_t needed) {
    return {.name = "inside",
            .needed = needed,
            .witnesses = {witness("a", witness_a), witness("b", witness_b)}};
}

WitnessGroup outside(std::size_t needed) {
    return {.name = "outside",
            .needed = needed,
            .witnesses = {witness("c", witness_c, "https://witness.example")}};
}

SignedNote checkpoint(std::initializer_list<const SignerKey*> cosigned_by) {
    SignedNote note = sign_checkpoint({.size = 0, .root = empty_root()}, log_key);
    for (const SignerKey* key : cosigned_by)
        note.signatures.push_back(key->cosign(note.text, Timestamp{}));
    return note;
}

}  // namespace

TEST_CASE("a policy lists all witnesses, and requires those groups that need some") {
    const std::vector<VerifierKey> log{log_key.verifier()};
    const std::string head = "log " + to_text(log[0]) + "\nwitness a " +
                             to_text(witness_a.cosigner()) + "\nwitness b " +
                             to_text(witness_b.cosigner()) + "\nwitness c " +
                             to_text(witness_c.cosigner()) + " https://witness.example\n";
    CHECK(to_text(WitnessPolicy{log, inside(0), outside(0)}) == head + "quorum none\n");
    CHECK(to_text(WitnessPolicy{log, inside(2), outside(0)}) ==
          head + "group inside 2 a b\nquorum inside\n");
    CHECK(to_text(WitnessPolicy{log, inside(0), outside(1)}) ==
          head + "group outside 1 c\nquorum outside\n");
    CHECK(to_text(WitnessPolicy{log, inside(2), outside(1)}) ==
          head +
              "group inside 2 a b\ngroup outside 1 c\ngroup all all inside outside\nquorum all\n");
}

TEST_CASE("a policy is met when the log and enough of each group have signed") {
    const WitnessPolicy policy{{log_key.verifier()}, inside(1), outside(1)};
    CHECK_FALSE(standing_under(policy, checkpoint({})).is_agreed);
    const PolicyStanding agreed = standing_under(policy, checkpoint({&witness_a, &witness_b}));
    CHECK(agreed.is_agreed);
    CHECK_FALSE(agreed.is_met);
    const PolicyStanding outside_alone = standing_under(policy, checkpoint({&witness_c}));
    CHECK_FALSE(outside_alone.is_agreed);
    CHECK_FALSE(outside_alone.is_met);
    CHECK(outside_alone.outside == 1);
    CHECK(standing_under(policy, checkpoint({&witness_b, &witness_c})).is_met);
    CHECK(standing_under({{log_key.verifier()}, inside(0), outside(0)}, checkpoint({})).is_met);
    CHECK(standing_under({}, checkpoint({})).is_met);
}

TEST_CASE("a signature twice, a bad one, or one by another log meets no policy") {
    const WitnessPolicy policy{{log_key.verifier()}, inside(2), {}};
    CHECK_FALSE(standing_under(policy, checkpoint({&witness_a, &witness_a})).is_met);
    SignedNote note = checkpoint({&witness_a, &witness_b});
    CHECK(standing_under(policy, note).is_met);
    CHECK_FALSE(standing_under({{witness_a.verifier()}, inside(2), {}}, note).is_met);
    note.signatures.back().bytes.back() ^= 1;
    CHECK_FALSE(standing_under(policy, note).is_met);
    // Nobody has to sign, but readers who know the key refuse the note.
    CHECK_FALSE(standing_under({{log_key.verifier()}, inside(0), {}}, note).is_met);
}

}  // namespace keyledger::witness_policy_test
