// A node of a simulated cluster goes on alone after all others are lost, and then these come back.

#include "ledger/base/sha256.hpp"
#include "tests/replication/simulation/endured.hpp"
#include "tests/replication/simulation/ledger_cluster.hpp"
#include "tests/support/given.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger {

namespace {

constexpr NodeId left{1}, other{2}, long_gone{3};
constexpr Millis patience{20'000};

class Clients {
public:
    explicit Clients(LedgerCluster& cluster) : cluster_(cluster) {}

    // Whoever leads is asked again and again, whether it has answered or not.
    void ask_on() {
        cluster_.time().after(Millis(7), [this] {
            if (stopped_) return;
            if (const auto leader = cluster_.leader()) {
                const Submission submission = new_command();
                cluster_.submit(*leader, submission, [=, this](const Submitted& submitted) {
                    const auto* receipt = std::get_if<Receipt>(&submitted);
                    if (!receipt) return;
                    ++answers_;
                    cluster_.history().answered(receipt->first_seq, receipt->events,
                                                submission.idempotency->slot);
                });
            }
            ask_on();
        });
    }
    void stop() { stopped_ = true; }
    std::uint64_t answers() const { return answers_; }

    // With one command, which is repeated while the node can't decide.
    bool are_served_by(NodeId node) {
        const std::uint64_t before = answers_;
        repeat(node, new_command());
        return cluster_.run_until([&] { return answers_ > before; }, patience);
    }

private:
    Submission new_command() {
        Submission submission = asked(new_key(++keys_));
        const Digest slot = sha256("key " + std::to_string(keys_));
        submission.idempotency = Idempotency{.slot = slot, .request = slot};
        return submission;
    }

    void repeat(NodeId node, const Submission& submission) {
        cluster_.submit(node, submission, [=, this](const Submitted& submitted) {
            if (std::holds_alternative<Receipt>(submitted)) ++answers_;
            if (std::holds_alternative<Unavailable>(submitted))
                cluster_.time().after(Millis(50), [=, this] { repeat(node, submission); });
        });
    }

    LedgerCluster& cluster_;
    std::uint32_t keys_ = 1;
    std::uint64_t answers_ = 0;
    bool stopped_ = false;
};

}  // namespace

TEST_CASE("a node that outlives all others goes on with what was told, and apart from them") {
    const std::uint64_t first = test_seed(), lives = budget(8U, 4 * 8U);
    for (std::uint64_t seed = first; seed < first + lives; ++seed) {
        INFO("KEYLEDGER_TEST_SEED=" << seed);
        LedgerCluster cluster({.seed = seed});
        Clients clients(cluster);
        const auto size = [&](NodeId node) { return cluster.log(node).next_seq(); };
        cluster.add_voters(3);
        clients.ask_on();
        REQUIRE(cluster.run_until([&] { return clients.answers() > 0; }, patience));

        // From here on, whatever is answered has been confirmed by both that are left.
        cluster.crash(long_gone);
        const std::uint64_t so_far = clients.answers();
        REQUIRE(cluster.run_until([&] { return clients.answers() > so_far + 20; }, patience));
        cluster.run_for(Millis(draw(cluster.time().random(), 0, 1000)));
        cluster.crash(other);
        cluster.crash(left);
        clients.stop();

        CHECK(cluster.recover(left, OthersAre::stopped) == GoingAlone::if_others_are_gone);
        CHECK_FALSE(cluster.is_up(left));
        CHECK(cluster.recover(left, OthersAre::lost) == GoingAlone::if_others_are_gone);
        REQUIRE(cluster.is_up(left));
        CHECK(cluster.history().has_told(cluster.log(left)));
        CHECK(clients.are_served_by(left));

        // The old cluster has a majority again, which still counts the node as its own.
        const std::uint64_t alone = size(left);
        cluster.start(other);
        cluster.start(long_gone);
        REQUIRE(cluster.run_until([&] { return cluster.leader().has_value(); }, patience));
        const NodeId leader = *cluster.leader();
        CHECK(cluster.members(leader).size() == 3);
        CHECK(clients.are_served_by(leader));
        const auto is_even = [&] { return size(other) == size(long_gone); };
        CHECK(cluster.run_until(is_even, patience));
        CHECK(size(left) == alone);

        const std::uint64_t old = size(other);
        CHECK(clients.are_served_by(left));
        cluster.run_for(Millis(5000));
        CHECK(size(left) == alone + 1);
        CHECK(size(other) == old);
        CHECK(size(long_gone) == old);
        CHECK(cluster.members(left).size() == 1);

        // The recovered node runs at a member's address: a third ledger is refused.
        cluster.crash(other);
        cluster.crash(long_gone);
        CHECK(cluster.recover(long_gone, OthersAre::lost) == GoingAlone::refused);
        REQUIRE(cluster.history().violation() == "");
    }
}

}  // namespace keyledger
