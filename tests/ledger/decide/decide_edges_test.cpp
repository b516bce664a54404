#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

using namespace std::chrono_literals;

CreateEdgeGroup group_numbered(std::uint32_t number) {
    return {{.group = {key_id(number).uuid},
             .name = "group-" + std::to_string(number),
             .workspaces = {"acme"},
             .token = digest_of(number)}};
}

EdgeStarted start_numbered(std::uint32_t number, std::uint64_t boot = 1) {
    return {.edge = edge_number(digest_of(number)),
            .boot = boot,
            .group = {key_id(1).uuid},
            .public_key = digest_of(number),
            .version = version_with_format("1", ledger_format_newest)};
}

Given ledger_with_group(OnStale on_stale = OnStale::deny) {
    WorkspaceDocument acme = document("acme");
    acme.on_stale = on_stale;
    Given ledger = given(started_newest(), made(acme));
    REQUIRE(ledger.when(group_numbered(1)).result());
    return ledger;
}

TEST_CASE("a delayed request neither restarts a stopped run nor stops a newer one") {
    Given ledger = ledger_with_group();
    const EdgeStarted first = start_numbered(1), second = start_numbered(1, 2);
    ledger.when(StartEdge{first}).then(first);
    ledger.when(StartEdge{first}).then_nothing();
    ledger.when(StopEdge{first.edge, 1}).then(EdgeStopped{first.edge, 1, true});
    ledger.when(StartEdge{first}).then(Refusal::edge_run_ended);
    ledger.when(StartEdge{second}).then(second);
    ledger.when(StopEdge{first.edge, 1}).then_nothing();
    ledger.when(ForgetEdge{first.edge, 1}).then_nothing();
}

TEST_CASE("an older edge holds a format back while it runs, and can't start after the move") {
    Given ledger = ledger_with_group();
    const CreatePlan plan{"acme", "pro", {.quota = QuotaLimit{.window = {}, .overage = 1}}};
    EdgeStarted start = start_numbered(1);
    start.version = version_with_format("1", quota_overage_format - 1);
    ledger.when(StartEdge{start}).then(start);
    ledger.when(plan).then(Refusal::edge_too_old);
    REQUIRE(ledger.when(ForgetEdge{start.edge, 1}).result());
    REQUIRE(ledger.when(plan).result());
    ++start.boot;
    ledger.when(StartEdge{start}).then(Refusal::node_too_old);
    start.version = version_with_format("1", quota_overage_format);
    ledger.when(StartEdge{start}).then(start);
}

TEST_CASE("a run may have been dropped only if the most that are kept have ended after it") {
    Edges edges;
    for (std::uint64_t edge = 1; edge <= interrupted_runs_max; ++edge)
        edges.ended[{edge, 1}] = {.state = EdgeRunState::interrupted, .seq = 100 + edge};
    CHECK(edges.may_have_dropped(100));
    CHECK(!edges.may_have_dropped(101));
}

TEST_CASE("the gap of a crashed edge begins at its last report, even if its clock is ahead") {
    Given ledger = ledger_with_group();
    const EdgeStarted first = start_numbered(1), second = start_numbered(1, 2);
    ledger.when(StartEdge{first}).then(first);
    const UsageReported reported{{{first.edge, 1, 1, noon, noon + 1h}}};
    ledger.and_given(noon + 10s, {"system", {StreamKind::uses, {}}, reported});
    ledger.when(StartEdge{second}, noon + 20s)
        .then(UsageGap{first.edge, 1, noon + 9s, noon + 20s}, EdgeStopped{first.edge, 1}, second);
}

TEST_CASE("a forgotten edge gets a second gap only if it could answer without a lease") {
    for (const OnStale on_stale : {OnStale::deny, OnStale::serve}) {
        Given ledger = ledger_with_group(on_stale);
        const EdgeStarted first = start_numbered(1), second = start_numbered(1, 2);
        ledger.when(StartEdge{first}).then(first);
        ledger.when(ForgetEdge{first.edge, 1}, noon + 10min)
            .then(UsageGap{first.edge, 1, noon - 1s, noon + 10min}, EdgeStopped{first.edge, 1});
        const Then back = ledger.when(StartEdge{second}, noon + 1h);
        if (on_stale == OnStale::deny)
            back.then(second);
        else
            back.then(UsageGap{first.edge, 1, noon - 1s, noon + 1h}, second);
    }
}

TEST_CASE("an edge needs a group, a plain name, and a number that is its own") {
    Given ledger = ledger_with_group();
    EdgeStarted start = start_numbered(1);
    Refusal expected = Refusal::edge_refused;
    SECTION("another key's number") {
        start.public_key = digest_of(2);
    }
    SECTION("a node's number") {
        REQUIRE(ledger.when(AddNode{{start.edge, "node:1", "http://node:2"}}).result());
    }
    SECTION("a line break") {
        start.name = "a\nb";
    }
    SECTION("no group") {
        start.group = {};
        expected = Refusal::edge_group_not_found;
    }
    ledger.when(StartEdge{start}).then(expected);
}

TEST_CASE("groups and runs are bounded, and clean stops don't push out interrupted runs") {
    Given ledger = ledger_with_group();
    for (std::uint32_t i = 2; i <= edge_groups_max; ++i) ledger.when(group_numbered(i));
    ledger.when(group_numbered(999)).then(Refusal::too_many_edge_groups);
    for (std::uint32_t i = 1; i <= running_edges_max; ++i)
        ledger.when(StartEdge{start_numbered(i)});
    ledger.when(StartEdge{start_numbered(9999)}).then(Refusal::too_many_edges);
    for (std::uint32_t i = 1; i <= running_edges_max; ++i) {
        if (i <= interrupted_runs_max + 1)
            ledger.when(ForgetEdge{start_numbered(i).edge, 1});
        else
            ledger.when(StopEdge{start_numbered(i).edge, 1});
    }
    const Edges& edges = ledger.ledger().view.edges();
    CHECK(edges.running.empty());
    CHECK(edges.ended.size() == interrupted_runs_max + stopped_runs_max);
    CHECK_FALSE(edges.newest_run(start_numbered(1).edge));
    CHECK(edges.newest_run(start_numbered(2).edge));
    CHECK(ledger.ledger().view.nodes().empty());
    CHECK((ledger.ledger().replayed().edges() == edges));
}

}}  // namespace keyledger
