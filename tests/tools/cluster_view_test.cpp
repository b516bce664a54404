#include "tools/keyledger/commands/cluster_view.hpp"

#include "tools/keyledger/doctor/doctor_cluster.hpp"

#include <catch2/catch.hpp>

namespace keyledger {
namespace {

struct Node {
    std::string id, role = "follower";
    bool edge = false, live = true;
    int lag = 0;  // -1: not known
    int silent = 0;
    std::string more = {};  // members
};

JsonValue cluster_of(const std::vector<Node>& nodes, const std::string& leader = "\"1\"") {
    std::string text = R"({"clusterId":"c","term":7,"format":1,"self":"2","leader":)" + leader;
    std::string before = ",\"nodes\":[";
    for (const Node& node : nodes) {
        text += before + R"({"id":")" + node.id + R"(","role":")" + node.role + R"(","edge":)" +
                (node.edge ? "true" : "false") +
                R"(,"api":"http://a:1","peer":"a:2","format":2,"appliedSeq":40,"lagMs":)" +
                (node.lag < 0 ? "null" : std::to_string(node.lag)) + R"(,"live":)" +
                (node.live ? "true" : "false") + R"(,"silentMs":)" + std::to_string(node.silent) +
                node.more + "}";
        before = ",";
    }
    FaultList faults;
    const auto cluster = parse_json(text + "]}", faults);
    REQUIRE(cluster);
    return *cluster;
}

const Node leader{.id = "1", .role = "leader"};

Replacement judge(const Node& old_node, const Node& new_node) {
    return judge_replacement(cluster_of({leader, old_node, new_node}), "2", "3");
}

TEST_CASE("a cluster is a line on the whole and one for each node") {
    const std::string text = cluster_text(cluster_of({leader,
                                                      {.id = "2", .lag = 12},
                                                      {.id = "30", .role = "learner", .edge = true},
                                                      {.id = "4", .live = false}}));
    CHECK(text ==
          "cluster c, term 7, leader: node 1, ledger format 1; node 2 answered\n\n"
          "NODE  ROLE      LIVE  SEQ  LAG    FORMAT  API         PEER  VERSION  DISK FREE  "
          "CERTIFICATE UNTIL\n"
          "1     leader    yes   40   0 ms   2       http://a:1  a:2   -        -          -\n"
          "2     follower  yes   40   12 ms  2       http://a:1  a:2   -        -          -\n"
          "30    edge      yes   40   0 ms   2       http://a:1  a:2   -        -          -\n"
          "4     follower  no    -    -      2       http://a:1  a:2   -        -          -\n");
    CHECK(cluster_text(cluster_of({leader}, "null")).find("no leader") != std::string::npos);
}

TEST_CASE("a cluster's text has each node's version, free space and certificate") {
    const Node node{.id = "2",
                    .live = false,
                    .more =
                        R"(,"version":"0.3.0","certificateExpiresAt":"2027-03-01T12:00:00.000Z",)"
                        R"("lastContactAt":"2026-12-01T08:00:00.000Z",)"
                        R"("disk":{"freeBytes":355467264,"sizeBytes":10737418240,"level":"low"})"};
    const std::string text = cluster_text(cluster_of({leader, node}));
    CHECK(text.find("0.3.0    339 MiB    2027-03-01\n") != std::string::npos);
    CHECK(text.find("\nnode 2 last responded at 2026-12-01T08:00:00.000Z\n") != std::string::npos);
    CHECK(text.ends_with(
        "\nthe disk of node 2 is nearly full (339 MiB free): no new keys can be created\n"));
    const std::vector<Finding> findings = judge_cluster(cluster_of({leader, node}));
    REQUIRE(findings.size() == 4);  // the disk, the silence, and two voters are too few
    CHECK(findings[2].health == Health::fail);
    CHECK(findings[2].what.find("is nearly full (339 MiB free)") != std::string::npos);
}

TEST_CASE("a node is replaced once another of its kind has caught up") {
    using State = Replacement::State;
    CHECK(judge({.id = "2"}, {.id = "3"}).state == State::ready);
    CHECK(judge({.id = "2", .live = false}, {.id = "3"}).state == State::ready);
    CHECK(judge({.id = "2", .role = "learner", .edge = true},
                {.id = "3", .role = "learner", .edge = true})
              .state == State::ready);
    const std::vector<std::pair<Node, std::string>> not_yet{
        {{.id = "4"}, "node 3 is a member of the cluster"},
        {{.id = "3", .live = false}, "node 3 responds"},
        {{.id = "3", .role = "learner", .lag = 1'001}, "node 3 has caught up"},
        {{.id = "3", .lag = -1}, "node 3 has caught up"},
        {{.id = "3", .role = "learner"}, "node 3 is a voter"},
    };
    for (const auto& [node, why] : not_yet) {
        const Replacement found = judge({.id = "2"}, node);
        CHECK(found.state == State::not_yet);
        CHECK(found.why == why);
    }
    const Replacement gone = judge({.id = "5"}, {.id = "3"});
    CHECK(gone.state == State::never);
    CHECK(gone.exit_code == ExitCode::not_found);
    for (const bool edge : {false, true}) {
        const Replacement other = judge({.id = "2", .edge = edge}, {.id = "3", .edge = !edge});
        CHECK(other.state == State::never);
        CHECK(other.exit_code == ExitCode::conflict);
    }
}

TEST_CASE("a node hands over only where another one can lead") {
    CHECK(leads(cluster_of({leader}), "1"));
    CHECK_FALSE(has_other_voter(cluster_of({leader}), "1"));
    CHECK_FALSE(has_other_voter(cluster_of({leader, {.id = "2", .role = "learner"}}), "1"));
    CHECK(has_other_voter(cluster_of({leader, {.id = "2"}}), "1"));
}

TEST_CASE("the doctor names the nodes that are not well") {
    const auto well = judge_cluster(cluster_of({leader, {.id = "2", .lag = 1'000}, {.id = "3"}}));
    REQUIRE(well.size() == 1);
    CHECK(well[0].health == Health::ok);
    CHECK(judge_cluster(cluster_of({leader})).size() == 1);
    const auto few = judge_cluster(
        cluster_of({leader, {.id = "2"}, {.id = "3", .role = "learner", .edge = true}}));
    REQUIRE(few.size() == 2);
    CHECK(few[1].health == Health::warn);
    CHECK(few[1].what == "voters: 2; if one fails, nothing can be changed");
    const auto ill = judge_cluster(cluster_of(
        {leader, {.id = "2", .live = false, .silent = 12'000}, {.id = "3", .lag = 5'000}}));
    REQUIRE(ill.size() == 3);
    CHECK(ill[1].health == Health::warn);
    CHECK(ill[1].what == "node 2 at http://a:1 does not respond (silent for 12 s)");
    CHECK(ill[2].what == "node 3 is 5 s behind");
    CHECK(judge_cluster(cluster_of({leader}, "null")).at(0).health == Health::fail);

    // Nobody must be led to remove the others.
    const JsonValue left = cluster_of({{.id = "3", .live = false}}, "null,\"member\":false");
    const auto removed = judge_cluster(left);
    REQUIRE(removed.size() == 1);
    CHECK(removed[0].what == "this node was removed from its cluster");
    CHECK(cluster_text(left).find("it was removed from the cluster") != std::string::npos);
}

TEST_CASE("the doctor says why a node is not heard of, and what that wants") {
    const auto silent = [](const std::string& problem) {
        const Node node{.id = "2", .live = false, .more = R"(,"linkProblem":")" + problem + '"'};
        return judge_cluster(cluster_of({leader, node, {.id = "3"}})).at(1);
    };
    const Finding ended = silent("certificate verify failed: certificate has expired");
    CHECK(
        ended.what.ends_with("does not respond: certificate verify failed: certificate has "
                             "expired"));
    CHECK(ended.advice.find("renew its peer_cert") != std::string::npos);
    CHECK(silent("Connection refused").advice.starts_with("start it"));
    CHECK(silent("other_node (tried at a:2)")
              .advice.starts_with("another node answers at this address"));
    CHECK(silent("it did not identify itself in time").advice.find("the port of peer_listen") !=
          std::string::npos);
    const Finding hanging = silent("it accepts connections, but no longer responds");
    CHECK(hanging.advice.starts_with("it is hanging, or the network"));
    const Finding cut_off = silent("it could not be reached in time");
    CHECK(cut_off.advice.starts_with("its machine is down, or the network"));
    for (const Finding& found : {hanging, cut_off})
        CHECK(found.advice.find("peer_listen") == std::string::npos);
    // Each side of two ledgers calls the other one that.
    CHECK(silent("other_cluster").advice.starts_with("two ledgers are running"));
    const Node off{.id = "3", .more = R"(,"clockAheadMs":-3600000)"};
    const Finding clock = judge_cluster(cluster_of({leader, {.id = "2"}, off})).at(1);
    CHECK(clock.health == Health::fail);
    CHECK(clock.what == "the clock of node 3 at http://a:1 is 1 h behind: it answers no checks");
    CHECK(clock.advice.find("chronyc makestep") != std::string::npos);
}

TEST_CASE("the doctor names the way to replace a node that has lost its disk") {
    const auto advice = [](const std::string& problem, const std::vector<Node>& others) {
        std::vector<Node> nodes{
            leader, {.id = "2", .live = false, .more = R"(,"linkProblem":")" + problem + '"'}};
        nodes.insert(nodes.end(), others.begin(), others.end());
        return judge_cluster(cluster_of(nodes)).at(1).advice;
    };
    const std::vector<Node> others{{.id = "3"}, {.id = "4"}};
    // Here all of them have one address.
    CHECK(advice("other_node", others).find("`keyledger cluster replace 2 1`") !=
          std::string::npos);
    CHECK(advice("Connection refused", others).find("`keyledger cluster replace 2 NEW`") !=
          std::string::npos);
    CHECK(advice("Connection refused", {{.id = "3"}}).find("replace") == std::string::npos);
}

TEST_CASE("a cluster's text names each clock that is off") {
    const Node off{.id = "3", .more = R"(,"clockAheadMs":3600000)"};
    const Node good{.id = "2", .more = R"(,"clockAheadMs":-900)"};
    CHECK(cluster_text(cluster_of({leader, good, off}))
              .ends_with("\nthe clock of node 3 is 1 h ahead: it answers no checks\n"));
    CHECK(cluster_text(cluster_of({leader, good})).find("clock") == std::string::npos);
}

TEST_CASE("the doctor tells a node that is cut off from a cluster that nobody leads") {
    const std::string refused = R"(,"linkProblem":"Connection refused")";
    const std::vector<Node> others{{.id = "1", .more = refused}, {.id = "3", .more = refused}};
    const auto judged = [&](const Node& own) {
        return judge_cluster(cluster_of({others[0], own, others[1]}, "null"));
    };
    const auto edge = judged({.id = "2", .role = "learner", .edge = true});
    REQUIRE(edge.size() == 3);
    CHECK(edge[0].what.starts_with("node 2 is cut off"));
    CHECK(edge[0].advice.find("recover") == std::string::npos);
    const auto voter = judged({.id = "2"});
    REQUIRE(voter.size() == 3);
    CHECK(voter[0].what ==
          "no leader, so nothing can be changed; it can reach only 1 of 3 "
          "voters");
    CHECK(voter[0].advice.find("keyledger recover") != std::string::npos);
    CHECK(voter[1].what.find("can't be reached: Connection refused") != std::string::npos);
}

TEST_CASE("where two ledgers run the doctor advises nobody to recover, and names the stranger") {
    const std::string stranger = R"(,"linkProblem":"other_cluster")";
    const JsonValue cluster = cluster_of(
        {{.id = "1", .more = stranger}, {.id = "2"}, {.id = "3", .more = stranger}}, "null");
    CHECK(sees_other_ledger(cluster));
    CHECK(judge_cluster(cluster).at(0).advice.starts_with(
        "don't recover it: two ledgers are running"));
    CHECK_FALSE(sees_other_ledger(cluster_of({leader, {.id = "2"}})));
    const auto found = look_for_other_ledger(
        "# TYPE keyledger_cluster_other_ledger gauge\n"
        "keyledger_cluster_other_ledger{node=\"9\",peer=\"a:8471\"} 1\n");
    REQUIRE(found);
    CHECK(found->health == Health::warn);
    CHECK(found->what == "node 9 at a:8471 connects to this one, but runs another ledger");
    CHECK_FALSE(look_for_other_ledger("keyledger_cluster_term 7\n"));
}

TEST_CASE("doctor names each witness that doesn't sign checkpoints") {
    const auto found = look_for_lost_witnesses(
        "# TYPE keyledger_witness_up_to_date gauge\n"
        "keyledger_witness_up_to_date{witness=\"w.example/a\"} 1\n"
        "keyledger_witness_up_to_date{witness=\"w.example/b\"} 0\n"
        "keyledger_witness_failures_total{witness=\"w.example/b\"} 7\n");
    REQUIRE(found.size() == 1);
    CHECK(found[0].health == Health::warn);
    CHECK(found[0].what == "w.example/b doesn't sign checkpoints");
    CHECK(look_for_lost_witnesses("keyledger_cluster_term 7\n").empty());
}

HttpAnswer readiness(const std::string& body) {
    return {.status = 503, .headers = {{"X-Ledger-Seq", "1"}}, .body = body, .problem = {}};
}

TEST_CASE("the doctor names the cause for which a node is not ready, and the next step") {
    const auto [reason, what, advice] = GENERATE(table<std::string, std::string, std::string>({
        {"starting", "it is starting", "wait"},
        {"stopping", "it is shutting down", "start it again"},
        {"quarantined", "it is in quarantine", "correct files"},
        {"not_a_member", "it was removed", "serve --join"},
        {"clock_off", "its clock is wrong", "chronyc makestep"},
        {"cut_off", "it is cut off", "don't remove it"},
        {"no_majority", "it can reach only 1 of 3 voters", "--force-new-cluster"},
        {"no_leader", "there is no leader yet", "wait"},
        {"leader_unreachable", "can't be reached", "repair the network"},
        {"catching_up", "it is catching up", "wait"},
        {"disk_stalled", "its disk has stalled", "check the disk"},
    }));
    INFO(reason);
    const Finding finding =
        judge_readiness(readiness(R"({"ready":false,"reason":")" + reason +
                                  R"(","voters":3,"votersReached":1,"checks":{}})"));
    CHECK(finding.health == Health::fail);
    CHECK(finding.what.find(what) != std::string::npos);
    CHECK(finding.advice.find(advice) != std::string::npos);
}

TEST_CASE("the doctor understands programs that name no reason, and servers that say nothing") {
    const auto what = [](const std::string& checks) {
        return judge_readiness(readiness(R"({"ready":false,"checks":)" + checks + "}")).what;
    };
    CHECK(what(R"({"started":false})") == "not ready: it is starting");
    CHECK(what(R"({"serving":true,"ledgerWhole":true,"current":false})").find("no read lease") !=
          std::string::npos);
    HttpAnswer none;
    none.problem = "timed out";
    CHECK(
        judge_readiness(none).what.starts_with("it does not respond: the process or its machine"));
    none.problem = "can't reach http://a:1: Connection refused";
    CHECK(judge_readiness(none).advice.starts_with("start the server"));
    none.problem = "can't reach https://a:1: its certificate is not valid for a";
    CHECK(judge_readiness(none).advice.starts_with("it is running: use the --url"));
    none.problem =
        "can't reach https://a:1: its certificate has expired, or this machine's clock is";
    CHECK(judge_readiness(none).advice.starts_with("check the clock first"));
}

// It is for ever.
TEST_CASE("nobody is led to remove a node that fell silent a moment ago") {
    for (const int minutes : {0, 1, 9, 10, 600}) {
        const Node silent{.id = "2", .live = false, .silent = minutes * 60'000 + 900};
        const auto found = judge_cluster(cluster_of({leader, silent, {.id = "3"}}));
        REQUIRE(found.size() == 2);
        const bool is_long = found[1].advice.find("cluster replace 2") != std::string::npos;
        CHECK(is_long == (minutes >= 10));
        CHECK(found[1].advice.find("cluster remove") == std::string::npos);
    }
}

}  // namespace
}  // namespace keyledger
