// What the engine makes up for in its library, and what a new version of it must not change.

#include "tests/support/engines.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger::raft_library_test {

namespace {

using namespace std::string_literals;

constexpr NodeId one{1}, two{2}, three{3};

// As the released programs store it.
std::string learner_three_added() {
    return "\x08\x00\x10\x03\x18\x03"s;
}

}  // namespace

TEST_CASE("a change of members is stored as the released programs store it") {
    Engines engines;
    engines.add(one, first_state({one}));
    engines.elect(one);
    REQUIRE(engines.at(one).propose_change({ChangeKind::add_learner, three}) == RaftAnswer::done);
    const RaftReady ready = engines.at(one).take_ready().value_or(RaftReady{});
    CHECK(ready.entries.at(0).data == learner_three_added());
}

TEST_CASE("a proposal of any size is copied, so its memory may be used again at once") {
    Engines engines;
    engines.add(one, first_state({one}));
    engines.elect(one);
    // The engine keeps 64 KiB for a ready, which has the entry twice.
    for (const std::size_t size : {1U, 30'001U, 40'000U, 70'000U, 3U}) {
        std::string data(size, 'a');
        REQUIRE(engines.at(one).propose(data) == RaftAnswer::done);
        data.assign(size, 'b');
        const RaftReady ready = engines.at(one).take_ready().value_or(RaftReady{});
        CHECK(ready.entries.at(0).data == std::string(size, 'a'));
        CHECK(ready.committed.value_or(CommittedEntry{}).entry.data == std::string(size, 'a'));
        REQUIRE(engines.at(one).advance() == RaftAnswer::done);
    }
}

TEST_CASE("an only voter that lost its commit index reads all that it had committed") {
    RaftStored stored = first_state({one});
    stored.entries.push_back({.index = 2, .term = 1, .data = "answered before the crash"});
    RaftEngine engine = make_engine(one, stored);
    REQUIRE(engine.campaign() == RaftAnswer::done);
    REQUIRE(engine.read_index("question") == RaftAnswer::done);
    CHECK(engine.take_output().reads.at(0).index == 3);
}

TEST_CASE("a read that a former leader passes back to the node that asked is answered") {
    Engines engines;
    for (const NodeId node : {one, two}) engines.add(node, first_state({one, two}));
    engines.elect(one);
    REQUIRE(engines.at(two).read_index("question") == RaftAnswer::done);
    const RaftOutput asking = engines.at(two).take_output();
    REQUIRE(engines.at(one).transfer(two) == RaftAnswer::done);
    engines.settle();
    REQUIRE(engines.at(one).step(asking.messages.at(0).bytes) == RaftAnswer::done);
    engines.settle();
    CHECK(engines.reads(two).at(0).context == "question");
}

TEST_CASE("a change of members that is being applied doesn't undo a snapshot's newer members") {
    RaftStored stored = first_state({one, two});
    stored.entries.push_back(
        {.index = 2, .term = 1, .kind = EntryKind::change, .data = learner_three_added()});
    stored.hard_state.commit = 2;
    RaftEngine engine = make_engine(one, stored);
    REQUIRE(engine.take_ready());

    const std::string snapshot =
        "\x08\x07\x10\x01\x18\x02\x20\x01"                  // to 1 from 2 in term 1
        "\x4a\x0e\x12\x0c\x0a\x06\x08\x01\x08\x02\x08\x03"  // the voters are 1, 2 and 3
        "\x10\x09\x18\x01";                                 // at index 9 of term 1
    REQUIRE(engine.step(snapshot) == RaftAnswer::done);
    REQUIRE(engine.advance() == RaftAnswer::done);
    REQUIRE(engine.take_ready());
    REQUIRE(engine.advance() == RaftAnswer::done);
    CHECK(engine.status().applied == 9);
    CHECK_FALSE(engine.members().at(2).is_learner);
}

TEST_CASE("messages that the library would panic at, or take for its own, are refused") {
    Engines engines;
    for (const NodeId node : {one, two}) engines.add(node, first_state({one, two}));
    engines.elect(one);
    const std::string all_bits = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01";
    const std::string negative_type = "\x10\x01\x18\x02\x08" + all_bits;
    const std::string from_its_storage = "\x08\x04\x10\x01\x18" + all_bits;
    const std::string short_read_number = "\x08\x09\x10\x01\x18\x02\x20\x02\x62\x01\x01";
    const std::string forget_leader = "\x08\x17\x10\x01\x18\x02";
    for (const auto& bytes : {negative_type, from_its_storage, short_read_number, forget_leader})
        CHECK(engines.at(one).step(bytes) == RaftAnswer::refused);
}

}  // namespace keyledger::raft_library_test
