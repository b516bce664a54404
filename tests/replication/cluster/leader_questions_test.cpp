#include "replication/cluster/leader_questions.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger { namespace {

constexpr NodeId frozen{1}, other{2};

TEST_CASE("a question to a node that is gone ends without its answer, and once") {
    LeaderQuestions questions;
    std::vector<PeerAnswer> to_frozen, to_other;
    const auto from_frozen =
        questions.add(frozen, [&](PeerAnswer answer) { to_frozen.push_back(std::move(answer)); });
    const auto from_other =
        questions.add(other, [&](PeerAnswer answer) { to_other.push_back(std::move(answer)); });
    questions.end_where([](NodeId node) { return node == frozen; });
    CHECK(to_frozen == std::vector<PeerAnswer>{PeerFailure::no_answer});
    CHECK(to_other.empty());
    // It wakes up.
    from_frozen(std::string("late"));
    from_other(std::string("done"));
    questions.end_where([](NodeId) { return true; });
    CHECK(to_frozen.size() == 1);
    CHECK(to_other == std::vector<PeerAnswer>{std::string("done")});
}

}}  // namespace keyledger
