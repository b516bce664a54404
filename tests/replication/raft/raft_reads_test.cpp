// A leader that was replaced confirms no read, whatever is delayed or repeated.

#include "replication/raft/raft_engine.hpp"
#include "tests/support/engines.hpp"

#include <catch2/catch.hpp>

namespace keyledger::raft_reads_test {
namespace {

constexpr NodeId one{1}, two{2}, three{3};

// The first leads, and from then on gets only the messages that the test hands it.
Engines led_by_deaf_one(const Members& members = {.voters = {one, two, three}, .learners = {}}) {
    RaftStored stored = first_state(members.voters);
    stored.members = members;
    Engines engines;
    for (const NodeId node : {one, two, three}) engines.add(node, stored);
    engines.elect(one);
    engines.stop_hearing(one);
    return engines;
}

// Returns what the others then send to nodes that don't hear.
std::vector<RaftMessage> hand_over(Engines& engines, const RaftMessage& message) {
    REQUIRE(engines.at(message.to).step(message.bytes) == RaftAnswer::done);
    engines.settle();
    return engines.take_undelivered();
}

RaftMessage forwarded_read(Engines& engines, NodeId from, std::string_view context) {
    REQUIRE(engines.at(from).read_index(context) == RaftAnswer::done);
    engines.settle();
    const std::vector<RaftMessage> sent = engines.take_undelivered();
    REQUIRE(sent.size() == 1);
    return sent.front();
}

}  // namespace

TEST_CASE("a delayed heartbeat response confirms no later read when a request is duplicated") {
    Engines engines = led_by_deaf_one();
    const RaftMessage request = forwarded_read(engines, two, "early");
    const std::vector<RaftMessage> responses = hand_over(engines, request);
    REQUIRE(responses.size() == 2);
    hand_over(engines, responses[0]);
    REQUIRE(engines.reads(two).size() == 1);

    engines.elect_after_timeout(two, three);
    REQUIRE(engines.at(two).status().commit > engines.at(one).status().commit);
    REQUIRE(engines.at(one).read_index("late") == RaftAnswer::done);
    hand_over(engines, request);
    hand_over(engines, responses[1]);
    REQUIRE(engines.at(one).status().role == RaftRole::leader);
    CHECK(engines.reads(one).empty());
}

TEST_CASE("nodes that read with the same context each get an answer") {
    Engines engines = led_by_deaf_one();
    hand_over(engines, forwarded_read(engines, two, "same"));
    const RaftMessage request = forwarded_read(engines, three, "same");
    for (const RaftMessage& response : hand_over(engines, request)) hand_over(engines, response);
    CHECK(engines.reads(two).size() == 1);
    CHECK(engines.reads(three).size() == 1);
}

TEST_CASE("a forwarded read and its answer have the bare context, as older releases expect") {
    // In protobuf: the data of an entry is field 4, and these are 8 bytes.
    const std::string data = "\x22\x08question";
    Engines engines = led_by_deaf_one();
    const RaftMessage request = forwarded_read(engines, two, "question");
    CHECK(request.bytes.find(data) != std::string::npos);
    const std::vector<RaftMessage> responses = hand_over(engines, request);
    engines.stop_hearing(two);
    const std::vector<RaftMessage> answers = hand_over(engines, responses.at(0));
    CHECK(answers.at(0).bytes.find(data) != std::string::npos);
}

TEST_CASE("a removed leader confirms no read in place of the only voter that is left") {
    Engines engines = led_by_deaf_one({.voters = {one, two}, .learners = {three}});
    REQUIRE(engines.at(one).propose_change({ChangeKind::remove, one}) == RaftAnswer::done);
    engines.settle();
    for (const RaftMessage& response : engines.take_undelivered()) hand_over(engines, response);
    const RaftMessage request = forwarded_read(engines, three, "forwarded");

    engines.stop_hearing(three);
    engines.elect(two);
    REQUIRE(engines.at(two).status().commit > engines.at(one).status().commit);
    REQUIRE(engines.at(one).status().role == RaftRole::leader);
    (void)engines.take_undelivered();
    CHECK(engines.at(one).read_index("own") == RaftAnswer::no_leader);
    CHECK(hand_over(engines, request).empty());
    CHECK(engines.reads(one).empty());
}

}  // namespace keyledger::raft_reads_test
