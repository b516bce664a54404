#include "replication/cluster/membership.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

namespace {

constexpr std::uint64_t commit = 1000;

MemberNode listed(bool edge = false) {
    return {.peer = "10.0.0.1:1", .api = "http://10.0.0.1:2", .edge = edge};
}

RaftMember voter(std::uint64_t id) {
    return {.node = NodeId{id},
            .match = commit,
            .state = MemberState::replicating,
            .recently_active = true};
}

RaftMember learner(std::uint64_t id, std::uint64_t match = commit) {
    RaftMember member = voter(id);
    member.is_learner = true;
    member.match = match;
    return member;
}

using Change = std::optional<MemberChange>;

Change change(ChangeKind kind, std::uint64_t id) {
    return MemberChange{kind, NodeId{id}};
}

}  // namespace

TEST_CASE("nothing changes where the engine's members are the ledger's") {
    const MemberNodes ledger{{1, listed()}, {2, listed()}, {3, listed(true)}};
    CHECK_FALSE(next_member_change(ledger, {voter(1), voter(2), learner(3)}, commit));
}

TEST_CASE("a node that the ledger names joins as a learner") {
    CHECK(next_member_change({{1, listed()}, {2, listed()}}, {voter(1)}, commit) ==
          change(ChangeKind::add_learner, 2));
}

TEST_CASE("a learner votes when it is caught up, and heard of") {
    const MemberNodes ledger{{1, listed()}, {2, listed()}};
    const std::uint64_t near = commit - entries_behind_max;
    CHECK(next_member_change(ledger, {voter(1), learner(2, near)}, commit) ==
          change(ChangeKind::add_voter, 2));
    CHECK_FALSE(next_member_change(ledger, {voter(1), learner(2, near - 1)}, commit));
    RaftMember silent = learner(2);
    silent.recently_active = false;
    CHECK_FALSE(next_member_change(ledger, {voter(1), silent}, commit));
    RaftMember fetching = learner(2);
    fetching.state = MemberState::sent_snapshot;
    CHECK_FALSE(next_member_change(ledger, {voter(1), fetching}, commit));
}

TEST_CASE("an edge never votes") {
    CHECK_FALSE(
        next_member_change({{1, listed()}, {2, listed(true)}}, {voter(1), learner(2)}, commit));
}

TEST_CASE("an edge that votes goes, and comes back as one that does not") {
    const MemberNodes ledger{{1, listed()}, {2, listed(true)}};
    CHECK(next_member_change(ledger, {voter(1), voter(2)}, commit) ==
          change(ChangeKind::remove, 2));
    CHECK(next_member_change(ledger, {voter(1)}, commit) == change(ChangeKind::add_learner, 2));
    CHECK_FALSE(next_member_change({{2, listed(true)}}, {voter(2)}, commit));
}

TEST_CASE("a removed node goes, but after who takes its place votes") {
    MemberNodes ledger{{1, listed()}, {2, listed()}, {3, listed()}};
    ledger[2].removed = true;
    CHECK(next_member_change(ledger, {voter(1), voter(2), learner(3)}, commit) ==
          change(ChangeKind::add_voter, 3));
    CHECK(next_member_change(ledger, {voter(1), voter(2), voter(3)}, commit) ==
          change(ChangeKind::remove, 2));
    CHECK_FALSE(next_member_change(ledger, {voter(1), voter(3)}, commit));
}

TEST_CASE("the last that votes goes when another does, and holds up nobody until then") {
    MemberNodes ledger{{1, listed()}, {2, listed()}, {3, listed()}};
    ledger[1].removed = true;
    RaftMember lost = learner(2);
    lost.recently_active = false;
    CHECK(next_member_change(ledger, {voter(1), lost}, commit) ==
          change(ChangeKind::add_learner, 3));
    CHECK_FALSE(next_member_change(ledger, {voter(1), lost, learner(3, 0)}, commit));
    CHECK(next_member_change(ledger, {voter(1), lost, learner(3)}, commit) ==
          change(ChangeKind::add_voter, 3));
    CHECK(next_member_change(ledger, {voter(1), lost, voter(3)}, commit) ==
          change(ChangeKind::remove, 1));
}

TEST_CASE("the first node stays although the ledger does not name it yet") {
    CHECK_FALSE(next_member_change({}, {voter(1)}, commit));
}

}  // namespace keyledger
