#include "replication/commit/recent_checkpoints.hpp"

#include "ledger/proof/checkpoint.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <chrono>

namespace keyledger::recent_checkpoints_test {
namespace {

SignerKey new_key(const std::string& name, std::uint64_t seed) {
    SeededRandom random(seed);
    return SignerKey::generate(name, random);
}

using namespace std::chrono_literals;

// The log, two nodes of which `needed` must cosign, and two outside witnesses.
struct Published {
    SignerKey log = new_key("log.example/one", 1);
    std::vector<SignerKey> nodes, outside;
    TreeWriter tree;
    std::shared_ptr<const WitnessPolicy> policy;
    RecentCheckpoints recent{{}, [this] { return policy; }};
    RecentCheckpoints::Time now{1h};

    explicit Published(std::size_t needed, std::size_t needed_outside = 0) {
        for (const char* name : {"a", "b"}) nodes.push_back(new_key(name, 2 + nodes.size()));
        for (const char* name : {"c", "d"}) outside.push_back(new_key(name, 9 + outside.size()));
        need(needed, needed_outside);
    }

    void need(std::size_t needed, std::size_t needed_outside = 0) {
        policy = std::make_shared<const WitnessPolicy>(
            WitnessPolicy{{log.verifier()}, group(nodes, needed), group(outside, needed_outside)});
    }

    static WitnessGroup group(const std::vector<SignerKey>& keys, std::size_t needed) {
        WitnessGroup group{.name = "group", .needed = needed, .witnesses = {}};
        for (const SignerKey& key : keys)
            group.witnesses.push_back(
                {.name = key.verifier().name, .key = key.cosigner(), .url = {}});
        return group;
    }

    // One more event, and a checkpoint over it.
    SignedNote publish() {
        std::vector<Row> rows;
        tree.append(leaf_hash(std::to_string(tree.size())), rows);
        SignedNote note = sign_checkpoint(tree.head(), log);
        recent.publish(note, tree, now);
        return note;
    }

    RecentCheckpoints::Added add(const SignedNote& note, const SignerKey& by) {
        return recent.add_signatures(
            {.text = note.text, .signatures = {by.cosign(note.text, Timestamp{})}});
    }
    RecentCheckpoints::Added cosign(const SignedNote& note, std::size_t node) {
        return add(note, nodes[node]);
    }
    std::uint64_t witnessed() const { return recent.witnessed(now, 5s)->head.size; }
};

using Added = RecentCheckpoints::Added;

}  // namespace

TEST_CASE("cosignatures that come late still count, for the checkpoint that they are of") {
    Published published(2);
    CHECK(published.recent.cosigned()->note.empty());
    const SignedNote first = published.publish(), second = published.publish();
    published.publish();
    CHECK(published.cosign(first, 0) == Added::to_older);
    CHECK(published.recent.cosigned()->head.size == 0);
    CHECK(published.cosign(second, 0) == Added::to_older);
    CHECK(published.cosign(second, 1) == Added::to_older);
    const auto cosigned = published.recent.cosigned();
    CHECK(cosigned->head.size == 2);
    CHECK(cosigned->tree.head() == cosigned->head);
    CHECK(parse_note(cosigned->note)->signatures.size() == 3);
    CHECK(published.cosign(first, 1) == Added::to_older);  // older than what there is
    CHECK(published.recent.cosigned() == cosigned);
    CHECK(published.recent.newest()->head.size == 3);
}

TEST_CASE("a cosignature is added once, and to no checkpoint that is unknown") {
    Published published(1);
    const SignedNote note = published.publish();
    CHECK(published.cosign(note, 0) == Added::to_newest);
    CHECK(published.cosign(note, 0) == Added::nothing);
    CHECK(parse_note(published.recent.newest()->note)->signatures.size() == 2);
    const SignedNote other = sign_checkpoint({.size = 7, .root = empty_root()}, published.log);
    CHECK(published.cosign(other, 0) == Added::nothing);
    CHECK(published.recent.cosigned()->head.size == 1);
    const SignedNote next = published.publish();
    for (int i = 0; i < 100; ++i) published.publish();
    CHECK(published.cosign(next, 1) == Added::nothing);
    CHECK(published.recent.cosigned()->head.size == 1);  // kept while there is no newer one
}

TEST_CASE("when the policy changes, the newest that satisfies the new one counts") {
    Published published(1);
    const SignedNote first = published.publish(), second = published.publish();
    published.cosign(first, 0);
    published.cosign(first, 1);
    published.cosign(second, 0);
    CHECK(published.recent.cosigned()->head.size == 2);
    published.need(2);
    CHECK(published.recent.cosigned()->head.size == 1);
    published.need(0);
    CHECK(published.recent.cosigned()->head.size == 2);
}

TEST_CASE("a checkpoint that is signed again takes the place of the one before") {
    Published published(0);
    const SignedNote note = published.publish();
    published.cosign(note, 0);
    published.recent.publish(note, published.tree, published.now);
    CHECK(parse_note(published.recent.newest()->note)->signatures.size() == 1);
    CHECK(published.recent.cosigned() == published.recent.newest());
}

TEST_CASE("a receipt gets the checkpoint that most outside witnesses have signed") {
    Published published(0);
    const SignedNote first = published.publish(), second = published.publish();
    published.publish();
    CHECK(published.recent.covering(0)->head.size == 3);
    published.add(first, published.outside[0]);
    published.add(second, published.outside[0]);
    CHECK(published.recent.covering(0)->head.size == 2);
    CHECK(published.recent.covering(2)->head.size == 3);
    published.add(first, published.outside[1]);
    CHECK(published.recent.covering(0)->head.size == 1);
    CHECK(published.recent.covering(3)->note.empty());
}

TEST_CASE("outside witnesses are needed for receipts, and not for what the nodes agree on") {
    Published published(1, 1);
    const SignedNote note = published.publish();
    CHECK(published.recent.agreed()->note.empty());
    published.cosign(note, 0);
    CHECK(published.recent.agreed()->head.size == 1);
    CHECK(published.recent.cosigned()->note.empty());
    CHECK(published.recent.covering(0)->note.empty());
    published.add(note, published.outside[1]);
    CHECK(published.recent.cosigned()->head.size == 1);
}

TEST_CASE("readers see checkpoints that witnesses have signed, one after the other") {
    Published published(0);
    CHECK(published.recent.witnessed(published.now, 5s)->note.empty());
    const SignedNote first = published.publish();
    CHECK(published.witnessed() == 1);  // there is no other
    published.add(first, published.outside[0]);
    const SignedNote second = published.publish();
    published.publish();
    published.now += 4s;
    CHECK(published.witnessed() == 1);
    published.add(second, published.outside[0]);
    CHECK(published.witnessed() == 2);
    published.add(first, published.outside[1]);
    CHECK(published.witnessed() == 2);  // never goes back
}

TEST_CASE("when witnesses are away, readers see a new checkpoint after a while all the same") {
    Published published(0);
    const SignedNote first = published.publish();
    published.add(first, published.outside[0]);
    CHECK(published.witnessed() == 1);
    published.now += 1h;  // nothing came
    published.publish();
    CHECK(published.witnessed() == 1);
    published.now += 5s;
    const SignedNote third = published.publish();
    CHECK(published.witnessed() == 3);
    const SignedNote fourth = published.publish();
    published.publish();
    CHECK(published.witnessed() == 3);
    published.add(fourth, published.outside[0]);
    CHECK(published.witnessed() == 4);
}

}  // namespace keyledger::recent_checkpoints_test
