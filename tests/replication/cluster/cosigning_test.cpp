// The nodes of a cluster as witnesses: given, when, then.

#include "replication/cluster/cosigning.hpp"

#include "tests/support/random_history.hpp"
#include "tests/support/temporary_directory.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <memory>

namespace keyledger {
namespace {

SignerKey key_named(const std::string& name, std::uint64_t seed) {
    SeededRandom random(seed);
    return SignerKey::generate(name, random);
}

// A node with a history of its own, drawn from a seed: two of one seed hold the same.
struct Witness {
    explicit Witness(std::uint64_t seed, std::size_t steps = 60) : history(seed) {
        history.steps(steps);
    }

    // Signs all that it holds.
    void lead() { signer.start(); }
    std::string answer(const std::string& note) {
        return answer_to_checkpoint(signer, note, log_keys, &cosigner, history.clock.now());
    }
    std::string newest() const { return signer.published()->note; }
    CheckpointFile kept() const { return read_checkpoint_file(file, log_keys); }

    RandomHistory history;
    TemporaryDirectory directory;
    std::string file = directory.file("checkpoint");
    LogKeys keys{held_keys(
        std::make_shared<const SigningKeys>(SigningKeys{key_named("log.example/one", 1), {}}))};
    std::vector<VerifierKey> log_keys = keys.load()->verifiers;
    SignerKey cosigner = key_named(cosigner_name(7), 2);
    std::vector<std::string> faults;
    CheckpointSigner signer{history.log,
                            history.tables,
                            keys,
                            history.clock,
                            {.file = file, .copy = {}, .on_copy_fault = {}},
                            {},
                            [this](const LogFault& fault) { faults.push_back(fault.what); }};
};

std::string text_of(const std::string& note) {
    const auto parsed = parse_note(note);
    return parsed ? parsed->text : "";
}

std::size_t signatures_of(const std::string& note) {
    const auto parsed = parse_note(note);
    return parsed ? parsed->signatures.size() : 0;
}

bool is_cosigned(const std::string& note, const SignerKey& by) {
    const auto parsed = parse_note(note);
    const VerifierKey key = by.cosigner();
    return parsed && check_signatures(*parsed, std::span(&key, 1)).verdict == NoteVerdict::good;
}

MemberNode member(std::uint64_t node, bool edge = false) {
    const VerifierKey key = key_named(cosigner_name(node), node).cosigner();
    return {.peer = "", .api = "", .edge = edge, .cosigner = to_text(key)};
}

}  // namespace

TEST_CASE("who holds what a checkpoint covers cosigns it, and has it on the disk by then") {
    const std::uint64_t seed = test_seed();
    Witness leader(seed), follower(seed);
    leader.lead();
    const std::string answer = follower.answer(leader.newest());
    CHECK(text_of(answer) == text_of(leader.newest()));
    CHECK(signatures_of(answer) == 1);
    CHECK(is_cosigned(answer, follower.cosigner));
    REQUIRE(follower.kept().checkpoint);
    CHECK(follower.kept().checkpoint->note.text == text_of(answer));
    CHECK(follower.faults.empty());
}

TEST_CASE("who does not hold all of it yet says nothing, and cosigns it later") {
    const std::uint64_t seed = test_seed();
    Witness leader(seed, 60), follower(seed, 30);
    REQUIRE(follower.history.log.next_seq() < leader.history.log.next_seq());
    leader.lead();
    CHECK(follower.answer(leader.newest()).empty());
    CHECK_FALSE(follower.kept().checkpoint);
    follower.history.steps(30);
    CHECK(is_cosigned(follower.answer(leader.newest()), follower.cosigner));
}

TEST_CASE("who holds another history cosigns nothing: that is a fault") {
    const std::uint64_t seed = test_seed();
    Witness leader(seed, 60), other(seed + 1, 200);
    REQUIRE(other.history.log.next_seq() > leader.history.log.next_seq());
    leader.lead();
    CHECK(other.answer(leader.newest()).empty());
    CHECK(other.faults.size() == 1);
    CHECK_FALSE(other.kept().checkpoint);
}

TEST_CASE("who has cosigned a checkpoint cosigns no older one any more") {
    const std::uint64_t seed = test_seed();
    Witness before(seed, 30), leader(seed, 60), follower(seed, 60);
    before.lead();
    leader.lead();
    REQUIRE(text_of(follower.answer(leader.newest())) == text_of(leader.newest()));
    const std::string again = follower.answer(before.newest());
    CHECK(text_of(again) == text_of(leader.newest()));
    CHECK(follower.kept().checkpoint->note.text == text_of(leader.newest()));
}

TEST_CASE("what is no checkpoint of the log is not cosigned") {
    const std::uint64_t seed = test_seed();
    Witness leader(seed), follower(seed);
    leader.lead();
    const std::string note = leader.newest();
    const TreeHead head = leader.signer.published()->head;
    const std::string by_another = to_text(sign_checkpoint(head, key_named("log.example/one", 9)));
    for (const std::string& wrong :
         {std::string(), std::string("1"), by_another, note.substr(0, note.size() - 1), "x" + note})
        CHECK(follower.answer(wrong).empty());
    CHECK(follower.newest().empty());
    CHECK(follower.faults.empty());
}

TEST_CASE("an edge takes a checkpoint over and signs nothing") {
    const std::uint64_t seed = test_seed();
    Witness leader(seed), edge(seed);
    leader.lead();
    const std::string answer =
        answer_to_checkpoint(edge.signer, leader.newest(), edge.log_keys, nullptr, {});
    CHECK_FALSE(answer.empty());
    CHECK_FALSE(parse_note(answer));
    CHECK(edge.newest() == leader.newest());
}

TEST_CASE("a cosignature stands under the checkpoint once, and in its file in the end") {
    const std::uint64_t seed = test_seed();
    Witness leader(seed), follower(seed);
    leader.lead();
    const std::string alone = leader.newest();
    const VerifierKey key = follower.cosigner.cosigner();
    leader.signer.attach(follower.answer(alone), key);
    CHECK(signatures_of(leader.newest()) == 2);
    CHECK(is_cosigned(leader.newest(), follower.cosigner));
    CHECK(open_checkpoint(leader.newest(), leader.log_keys));
    // The others have it with the next round, which adds nothing.
    CHECK(follower.newest() == alone);
    leader.signer.attach(follower.answer(leader.newest()), key);
    CHECK(follower.newest() == leader.newest());
    leader.signer.stop();
    REQUIRE(leader.kept().checkpoint);
    CHECK(to_text(leader.kept().checkpoint->note) == leader.newest());
    CHECK(signatures_of(leader.newest()) == 2);
}

TEST_CASE("a cosignature of something else, or by somebody else, is left out") {
    const std::uint64_t seed = test_seed();
    Witness before(seed, 30), leader(seed, 60), follower(seed, 60);
    before.lead();
    leader.lead();
    const std::string alone = leader.newest();
    const std::string good = follower.answer(alone);
    const VerifierKey key = follower.cosigner.cosigner();
    SignedNote forged = *parse_note(good);
    forged.signatures[0].bytes.back() ^= 1;
    const auto older = parse_note(before.newest());
    const SignedNote of_older{.text = older->text,
                              .signatures = {follower.cosigner.cosign(older->text, {})}};
    leader.signer.attach(to_text(forged), key);
    leader.signer.attach(to_text(of_older), key);
    leader.signer.attach(good, key_named(cosigner_name(8), 8).cosigner());
    leader.signer.attach("", key);
    leader.signer.attach("1", key);
    CHECK(leader.newest() == alone);
    leader.signer.attach(good, key);
    CHECK(leader.newest() != alone);
}

TEST_CASE("who leads cosigns with its own key what it signs with the log's, once each time") {
    const std::uint64_t seed = test_seed();
    Witness leader(seed), follower(seed);
    const SignerKey own = key_named(cosigner_name(6), 6);
    leader.signer.set_cosigner(own);
    leader.lead();
    const std::string signed_first = leader.newest();
    CHECK(signatures_of(signed_first) == 2);
    CHECK(is_cosigned(signed_first, own));
    CHECK(open_checkpoint(signed_first, leader.log_keys));
    leader.signer.attach(follower.answer(signed_first), follower.cosigner.cosigner());
    CHECK(signatures_of(leader.newest()) == 3);
    REQUIRE(leader.kept().checkpoint);
    // Another leader begins where this one has signed all there is.
    leader.signer.stop();
    const std::string newest = leader.newest();
    CHECK(signatures_of(newest) == 3);
    CHECK(is_cosigned(newest, own));
    CHECK(is_cosigned(newest, follower.cosigner));
}

TEST_CASE("the policy asks for a majority of the nodes' own keys, so that no node meets it alone") {
    const std::vector<VerifierKey> log{key_named("log.example/one", 1).verifier()};
    std::string expected = "log " + to_text(log[0]) + "\n";
    CHECK(to_text(policy_of(log, {})) == expected + "quorum none\n");
    MemberNodes nodes{{9, member(9, true)}};  // an edge, which signs nothing
    std::string names;
    for (const std::uint64_t node : {1U, 2U, 3U, 4U, 5U}) {
        nodes[node] = member(node);
        expected += "witness " + cosigner_name(node) + " " + member(node).cosigner + "\n";
        names += " " + cosigner_name(node);
        const std::string majority = std::to_string(std::array{0, 0, 2, 2, 3, 3}[node]);
        const std::string quorum =
            node == 1 ? "quorum none\n" : "group nodes " + majority + names + "\nquorum nodes\n";
        CHECK(to_text(policy_of(log, nodes)) == expected + quorum);
    }
}

TEST_CASE("no edge, removed node, or node without a cosigner's key is a witness") {
    CHECK(cosigner_of(member(3)));
    CHECK_FALSE(cosigner_of(member(3, true)));
    MemberNode node = member(3);
    node.removed = true;
    CHECK_FALSE(cosigner_of(node));
    node = member(3);
    node.cosigner = "";
    CHECK_FALSE(cosigner_of(node));
    node.cosigner = to_text(key_named(cosigner_name(3), 3).verifier());
    CHECK_FALSE(cosigner_of(node));
}

}  // namespace keyledger
