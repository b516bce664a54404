// The members of the cluster: given, when, then.

#include "tests/support/given.hpp"

namespace keyledger::decide_nodes_test {
namespace {

using namespace std::chrono_literals;

NodeAdded node(std::uint64_t id, bool edge = false) {
    const std::string name = "node-" + std::to_string(id);
    return {.node = id, .peer = name + ":7421", .api = "http://" + name + ":7420", .edge = edge};
}

Draft stated(EventBody body) {
    return {.workspace = "system",
            .stream = {.kind = StreamKind::ledger, .key = {}},
            .body = std::move(body)};
}

}  // namespace

TEST_CASE("a node is added once, and again where its addresses are others") {
    Given ledger = given(made(document("system")));
    ledger.when(AddNode{node(7)}).then(node(7));
    ledger.when(AddNode{node(7)}).then_nothing();
    NodeAdded moved = node(7);
    moved.peer = "elsewhere:7421";
    ledger.when(AddNode{moved}).then(moved);
    ledger.when(AddNode{moved}).then_nothing();
}

TEST_CASE("a node's cosigner key stays until the node says another one") {
    NodeAdded with_key = node(7);
    with_key.cosigner = "node-7+8c9dadbe+BA==";
    NodeAdded moved = node(7);
    moved.peer = "elsewhere:7421";
    NodeAdded moved_with_key = moved;
    moved_with_key.cosigner = with_key.cosigner;
    Given ledger = given(made(document("system")), stated(node(7)));
    ledger.when(AddNode{with_key}).then(with_key);
    ledger.when(AddNode{with_key}).then_nothing();
    ledger.when(AddNode{node(7)}).then_nothing();
    ledger.when(AddNode{moved}).then(moved_with_key);
}

TEST_CASE("a node that was removed does not come back under its id") {
    Given ledger = given(made(document("system")), stated(node(7)), stated(node(8)));
    ledger.when(RemoveNode{8}).then(NodeRemoved{8});
    ledger.when(AddNode{node(8)}).then(Refusal::node_was_removed);
    ledger.when(RemoveNode{8}).then(Refusal::node_not_found);
    ledger.when(RemoveNode{9}).then(Refusal::node_not_found);
}

TEST_CASE("who was let in by a node without a name can be removed again") {
    Given ledger = given(made(document("system")), stated(node(8)));
    ledger.when(RemoveNode{8, {{.node = 8, .there = true}}}).then(Refusal::last_voting_node);
    ledger.when(RemoveNode{8, {{.node = 7, .there = true}}}).then(NodeRemoved{8});
}

TEST_CASE("the last node that votes stays, however many edges there are") {
    Given ledger = given(made(document("system")), stated(node(7)), stated(node(8, true)));
    ledger.when(RemoveNode{7}).then(Refusal::last_voting_node);
    ledger.when(RemoveNode{8}).then(NodeRemoved{8});
}

TEST_CASE("no node is removed that the others need to decide") {
    Given ledger = given(made(document("system")), stated(node(1)), stated(node(2)),
                         stated(node(3)), stated(node(4)), stated(node(5, true)));
    const std::vector<SeenVoter> one_lost{{1, true}, {2, true}, {3, true}, {4, false}};
    ledger.when(RemoveNode{2, one_lost}).then(NodeRemoved{2});
    // It votes until the others have agreed to that, and does not count any more.
    ledger.when(RemoveNode{3, one_lost}).then(Refusal::voters_missing);
    ledger.when(RemoveNode{5, one_lost}).then(NodeRemoved{5});
    ledger.when(RemoveNode{4, one_lost}).then(NodeRemoved{4});
    ledger.when(RemoveNode{3, one_lost}).then(NodeRemoved{3});
}

TEST_CASE("the only node that votes stays until another does") {
    Given ledger = given(made(document("system")), stated(node(1)), stated(node(2)));
    ledger.when(RemoveNode{1, {{1, true}}}).then(Refusal::voters_missing);
    ledger.when(RemoveNode{1, {{1, true}, {2, true}}}).then(NodeRemoved{1});
}

TEST_CASE("while a node runs it alone says whether it is an edge") {
    const Authority root{.key = key_id(1), .scopes = {"*"}, .bound_workspace = {}};
    NodeAdded moved = node(8);
    moved.peer = "elsewhere:7421";
    NodeAdded still_edge = moved;
    still_edge.edge = true;
    Given ledger = given(made(document("system")), stated(node(8, true)));
    ledger.and_given(dawn + 1h, stated(LedgerStarted{.node = 8, .boot = 3, .version = "1"}));
    ledger.when(asked_by(root, AddNode{node(8)})).then_nothing();
    ledger.when(asked_by(root, AddNode{moved})).then(still_edge);
    ledger.when(AddNode{moved}).then(moved);
}

TEST_CASE("a removed node's uses that nobody has are stated as a gap, until its lease is over") {
    Given ledger = given(made(document("system")), stated(node(7)), stated(node(8)));
    ledger.and_given(dawn + 1h, stated(LedgerStarted{.node = 8, .boot = 3, .version = "1"}));
    ledger.when(RemoveNode{8}, noon)
        .then(NodeRemoved{8},
              UsageGap{.node = 8, .boot = 3, .from = dawn + 1h - 1s, .until = noon + 40'400ms});
}

TEST_CASE("a removed node that had said that it stopped leaves no gap") {
    Given ledger = given(made(document("system")), stated(node(7)), stated(node(8)),
                         stated(LedgerStarted{.node = 8, .boot = 3, .version = "1"}),
                         stated(LedgerStopped{.node = 8, .boot = 3}));
    ledger.when(RemoveNode{8}).then(NodeRemoved{8});
}

TEST_CASE("a start that is said again after its stop is none") {
    const LedgerStarted start{.node = 8, .boot = 3, .version = "1"};
    Given ledger = given(made(document("system")), stated(start));
    ledger.when(RecordStart{start}).then_nothing();
    ledger.and_given(dawn + 1h, stated(LedgerStopped{.node = 8, .boot = 3}));
    ledger.when(RecordStart{start}).then_nothing();
    LedgerStarted next = start;
    next.boot = 4;
    ledger.when(RecordStart{next}).then(next);
}

TEST_CASE("a start that nobody was told of may have lost uses") {
    Given ledger = given(made(document("system")));
    ledger.and_given(dawn, stated(LedgerStarted{.node = 8, .boot = 3, .version = "1"}));
    ledger.and_given(dawn + 1h, stated(LedgerStopped{.node = 8, .boot = 3}));
    const LedgerStarted start{.node = 8, .boot = 5, .version = "1"};
    ledger.when(RecordStart{start})
        .then(UsageGap{.node = 8, .boot = 4, .from = dawn - 1s, .until = noon}, start);
}

TEST_CASE("of two nodes that rotate the same key one takes over the other's") {
    Given ledger = given(made(document("system")));
    const LogKeyRotated first{.before = "a", .after = "b"}, late{.before = "a", .after = "c"};
    const LogKeyRotated next{.before = "b", .after = "d"};
    ledger.when(RotateLogKey{first}).then(first);
    ledger.when(RotateLogKey{late}).then_nothing();
    ledger.when(RotateLogKey{first}).then_nothing();
    ledger.when(RotateLogKey{next}).then(next);
    ledger.when(RotateLogKey{late, true}).then(late);
}

TEST_CASE("there are no more members than a cluster can have, and removed ones do not count") {
    Given ledger = given(made(document("system")));
    for (std::uint64_t id = 1; id <= member_nodes_max; ++id) ledger.when(AddNode{node(id)});
    ledger.when(AddNode{node(1000)}).then(Refusal::too_many_nodes);
    ledger.when(RemoveNode{5}).then(NodeRemoved{5});
    ledger.when(AddNode{node(1000)}).then(node(1000));
}

TEST_CASE("voters have spare places in a cluster that is full of edges") {
    Given ledger = given(made(document("system")));
    NodeAdded edge = node(1);
    edge.edge = true;
    for (; edge.node <= member_nodes_max; ++edge.node) ledger.when(AddNode{edge});
    ledger.when(AddNode{edge}).then(Refusal::too_many_nodes);
    for (std::uint64_t id = 200; id < 200 + spare_voter_places; ++id)
        ledger.when(AddNode{node(id)}).then(node(id));
    ledger.when(AddNode{node(1000)}).then(Refusal::too_many_nodes);
}

TEST_CASE("who is bound to a workspace has no say in the cluster") {
    Given ledger = given(made(document("system")), stated(node(7)), stated(node(8)));
    const Authority bound = bound_authority(1, "acme");
    ledger.when(asked_by(bound, AddNode{node(9)})).then(Refusal::beyond_authority);
    ledger.when(asked_by(bound, RemoveNode{8})).then(Refusal::beyond_authority);
}

}  // namespace keyledger::decide_nodes_test
