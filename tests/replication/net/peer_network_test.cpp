#include "replication/net/peer_network.hpp"

#include "tests/support/net/test_peer.hpp"

#include <catch2/catch.hpp>

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <variant>
#include <vector>

namespace keyledger {

namespace {

using std::chrono::milliseconds;

struct Authority {
    TemporaryDirectory directory;
    TestAuthority nodes{directory, "nodes"};
};

// Answers that a node owes, until the test gives them.
class KeptAnswers {
public:
    void operator()(const TestPeer::Said&, const TestPeer::Answer& answer) {
        const std::lock_guard lock(mutex_);
        answers_.push_back(answer);
    }
    // The last, when there are so many.
    TestPeer::Answer wait_for(std::size_t count) {
        const auto are_there = [&] {
            const std::lock_guard lock(mutex_);
            return answers_.size() == count;
        };
        REQUIRE(becomes_true(are_there));
        const std::lock_guard lock(mutex_);
        return answers_.back();
    }

private:
    std::mutex mutex_;
    std::vector<TestPeer::Answer> answers_;
};

std::string numbered(int number) {
    return "message " + std::to_string(number);
}

}  // namespace

TEST_CASE("two nodes with certificates say and ask both ways") {
    Authority authority;
    TestPeer first(test_peer_settings(1, authority.nodes));
    TestPeer second(test_peer_settings(2, authority.nodes));
    REQUIRE(first.fault.empty());
    first.link_with(second);
    CHECK(first.network.say(second.node, PeerSubject::raft, "to the second"));
    CHECK(second.network.say(first.node, PeerSubject::applied, ""));
    CHECK(first.ask(second.node, "a question") == PeerAnswer("a question"));
    CHECK(second.ask(first.node, "") == PeerAnswer(""));
    CHECK(becomes_true([&] { return !second.said().empty() && !first.said().empty(); }));
    CHECK(second.said() ==
          std::vector{TestPeer::Said{first.node, PeerSubject::raft, "to the second"}});
    CHECK(first.said() == std::vector{TestPeer::Said{second.node, PeerSubject::applied, ""}});
    CHECK(becomes_true([&] { return first.network.counts().links == 2; }));
    CHECK(first.network.counts().lost == 0);
}

TEST_CASE("who dials a node says where it is dialled itself") {
    TestPeer host(test_peer_settings(1));
    PeerSettings settings = test_peer_settings(2);
    settings.address = "192.0.2.2:7421";
    auto guest = std::make_unique<TestPeer>(settings);
    guest->dial(host.address());
    const std::vector<PeerAddress> came{{NodeId{2}, "192.0.2.2:7421"}};
    CHECK(becomes_true([&] { return host.guests() == came; }));
    guest.reset();
    CHECK(becomes_true([&] { return host.guests().empty(); }));
}

TEST_CASE("frames of eight megabytes cross each other whole, in order with small ones") {
    Authority authority;
    TestPeer first(test_peer_settings(1, authority.nodes));
    TestPeer second(test_peer_settings(2, authority.nodes));
    first.link_with(second);
    std::string big(std::size_t{8} * 1024 * 1024, '\0');
    for (std::size_t i = 0; i < big.size(); ++i) big[i] = static_cast<char>(i * 31 >> 8);
    for (TestPeer* const from : {&first, &second}) {
        const NodeId to = from == &first ? second.node : first.node;
        CHECK(from->network.say(to, PeerSubject::raft, "before"));
        CHECK(from->network.say(to, PeerSubject::raft, big));
        CHECK(from->network.say(to, PeerSubject::raft, "after"));
    }
    CHECK(first.ask(second.node, big) == PeerAnswer(big));
    for (TestPeer* const to : {&first, &second}) {
        REQUIRE(becomes_true([&] { return to->said().size() == 3; }));
        CHECK(to->said()[0].bytes == "before");
        CHECK(to->said()[1].bytes == big);
        CHECK(to->said()[2].bytes == "after");
    }
}

TEST_CASE("thousands of small messages from several threads arrive, each thread's in order") {
    Authority authority;
    TestPeer first(test_peer_settings(1, authority.nodes));
    TestPeer second(test_peer_settings(2, authority.nodes));
    first.link_with(second);
    constexpr int messages = 5'000;
    const auto say_all = [&](PeerSubject subject) {
        for (int i = 0; i < messages; ++i) {
            if (!first.network.say(second.node, subject, numbered(i))) return false;
        }
        return true;
    };
    auto other_thread = std::async(std::launch::async, say_all, PeerSubject::applied);
    std::atomic<int> answers = 0;
    for (int i = 0; i < messages; ++i) {
        first.network.ask(second.node, PeerSubject::request, numbered(i), test_patience,
                          [&answers, i](const PeerAnswer& answer) {
                              if (answer == PeerAnswer(numbered(i))) ++answers;
                          });
    }
    CHECK(say_all(PeerSubject::raft));
    CHECK(other_thread.get());
    CHECK(becomes_true([&] { return answers == messages; }));
    REQUIRE(becomes_true([&] { return second.said().size() == 2 * messages; }));
    int next_raft = 0, next_applied = 0;
    for (const TestPeer::Said& said : second.said()) {
        int& next = said.subject == PeerSubject::raft ? next_raft : next_applied;
        if (said.bytes != numbered(next++)) FAIL("out of order: " << said.bytes);
    }
}

TEST_CASE("a question before there is a link waits for one") {
    TestPeer first(test_peer_settings(1));
    TestPeer second(test_peer_settings(2));
    CHECK_FALSE(first.network.say(second.node, PeerSubject::raft, "to nobody"));
    CHECK(first.ask(second.node, "to nobody") == PeerAnswer(PeerFailure::not_sent));
    CHECK(first.network.counts().lost == 1);
    second.network.set_entry([](NodeId) { return false; });
    first.dial(second.address());
    REQUIRE(first.logs("rejected_by_peer"));
    CHECK(first.ask(second.node, "in vain", milliseconds(1)) == PeerAnswer(PeerFailure::not_sent));
    auto answer = std::async(std::launch::async, [&] { return first.ask(second.node, "patient"); });
    second.network.set_entry({});
    CHECK(answer.get() == PeerAnswer("patient"));
}

TEST_CASE("a node is dialled by its name too") {
    TestPeer first(test_peer_settings(1));
    TestPeer second(test_peer_settings(2));
    first.dial({second.node, "localhost:" + std::to_string(second.network.port())});
    CHECK(first.ask(second.node, "?") == PeerAnswer("?"));
}

TEST_CASE("a question that was sent and not answered may have arrived") {
    KeptAnswers kept;
    TestPeer first(test_peer_settings(1));
    TestPeer second(test_peer_settings(2), std::ref(kept));
    first.link_with(second);
    CHECK(first.ask(second.node, "one", milliseconds(50)) == PeerAnswer(PeerFailure::no_answer));
    // Too late, and so for nobody.
    kept.wait_for(1)("late");
    auto answer = std::async(std::launch::async, [&] { return first.ask(second.node, "two"); });
    const TestPeer::Answer never_given = kept.wait_for(2);
    second.network.stop();
    CHECK(answer.get() == PeerAnswer(PeerFailure::no_answer));
    never_given("when the network has stopped");
}

TEST_CASE("a node that is not known any more is not spoken to, and its questions end") {
    TestPeer first(test_peer_settings(1));
    TestPeer second(test_peer_settings(2), [](const TestPeer::Said&, const TestPeer::Answer&) {});
    first.link_with(second);
    auto answer = std::async(std::launch::async, [&] { return first.ask(second.node, "one"); });
    REQUIRE(becomes_true([&] { return second.network.counts().frames_received > 0; }));
    first.network.know({first.address()});
    CHECK(answer.get() == PeerAnswer(PeerFailure::no_answer));
    CHECK_FALSE(first.network.is_linked(second.node));
    CHECK_FALSE(first.network.say(second.node, PeerSubject::raft, ""));
    // What the other dialled stands, until it may not enter any more.
    CHECK(second.ask(first.node, "still there") == PeerAnswer("still there"));
    first.network.set_entry([](NodeId node) { return node != NodeId{2}; });
    CHECK(becomes_true([&] { return !second.network.is_linked(first.node); }));
    CHECK(second.logs("rejected_by_peer node=1"));
    CHECK(second.logs("reason=not_a_member"));
}

TEST_CASE("when a network stops each question ends once, and nobody is called afterwards") {
    TestPeer first(test_peer_settings(1));
    TestPeer second(test_peer_settings(2), [](const TestPeer::Said&, const TestPeer::Answer&) {});
    first.link_with(second);
    constexpr int questions = 1'000;
    std::atomic<int> ended = 0;
    std::atomic<bool> asks_on = true;
    const auto ask = [&] {
        first.network.ask(second.node, PeerSubject::request, "?", test_patience,
                          [&](const PeerAnswer& answer) {
                              if (!std::holds_alternative<std::string>(answer)) ++ended;
                          });
    };
    for (int i = 0; i < questions; ++i) ask();
    auto other_thread = std::async(std::launch::async, [&] {
        int asked = 0;
        for (; asks_on; ++asked) ask();
        return asked;
    });
    first.network.stop();
    const int ended_by_then = ended;
    CHECK(ended_by_then >= questions);
    asks_on = false;
    const int asked = other_thread.get();
    CHECK(ended == questions + asked);
    // From then on it is told within the call.
    ask();
    CHECK(ended == questions + asked + 1);
    CHECK_FALSE(first.network.say(second.node, PeerSubject::raft, ""));
}

}  // namespace keyledger
