// The cluster over HTTP: who is in it, who leads, and changes of both.

#include "http/metrics_page.hpp"
#include "tests/support/net/test_node.hpp"

#include <catch2/catch.hpp>

namespace keyledger::cluster_test {
namespace {

bool says(const Answer& answer, std::string_view text) {
    return answer.body.find(text) != std::string::npos;
}

ClusterNode node_of(std::uint64_t id, NodeRole role) {
    ClusterNode node;
    node.node = NodeId{id};
    node.role = role;
    node.api = "http://192.0.2." + std::to_string(id) + ":8470";
    node.peer = "192.0.2." + std::to_string(id) + ":8471";
    return node;
}

TEST_CASE("the cluster is told node by node, by the leader where it can be asked") {
    TestNode leader;
    leader.cluster.told.term = 7;
    leader.cluster.told.format = 1;
    leader.cluster.told.nodes = {node_of(1, NodeRole::leader), node_of(2, NodeRole::follower)};
    leader.cluster.told.nodes[1].format = 2;
    leader.cluster.told.nodes[1].applied_seq = 40;
    leader.cluster.told.nodes[1].lag = Duration(12);
    leader.cluster.told.nodes[1].live = true;
    leader.cluster.told.nodes[1].silent = Duration(3);
    leader.cluster.told.nodes[1].clock_ahead = Duration(-5);
    leader.cluster.told.nodes[1].link_problem = "it stopped responding";
    leader.cluster.told.nodes[1].report =
        NodeReport{.disk = {.level = DiskLevel::exhausted, .free_bytes = 5, .size_bytes = 100},
                   .version = "0.3.0",
                   .certificate_ends = Timestamp(std::chrono::days(20'000)),
                   .newest_backup = Timestamp(std::chrono::days(19'000))};
    const std::string since =
        R"("requestsSince":")" + to_rfc3339(leader.tables.formats()->requests_since.time) + "\",";
    const std::string nodes =
        R"("nodes":[{"id":"1","role":"leader","edge":false,"api":"http://192.0.2.1:8470",)"
        R"("peer":"192.0.2.1:8471","format":0,"appliedSeq":null,"lagMs":null,"live":false,)"
        R"("silentMs":null,"clockAheadMs":null,"linkProblem":null,"version":null,)"
        R"("certificateExpiresAt":null,"lastContactAt":null,"disk":null},)"
        R"({"id":"2","role":"follower","edge":false,"api":"http://192.0.2.2:8470",)"
        R"("peer":"192.0.2.2:8471","format":2,"appliedSeq":40,"lagMs":12,"live":true,)"
        R"("silentMs":3,"clockAheadMs":-5,"linkProblem":"it stopped responding",)"
        R"("version":"0.3.0","certificateExpiresAt":"2024-10-04T00:00:00.000Z",)"
        R"("lastContactAt":null,"disk":{"freeBytes":5,"sizeBytes":100,"level":"critical",)"
        R"("oldestWriteSeconds":0}}],)" +
        since + R"("newestBackupAt":"2022-01-08T00:00:00.000Z"})";
    CHECK(leader.ask("GET /v1/cluster").body ==
          R"({"clusterId":"test","term":7,"format":1,"leader":"1","self":"1","member":true,)" +
              nodes);

    TestNode follower(leader);
    CHECK(follower.ask("GET /v1/cluster").body ==
          R"({"clusterId":"test","term":7,"format":1,"leader":"1","self":"2","member":true,)" +
              nodes);
    follower.cluster.link = {};
    follower.cluster.told.leader = no_node;
    follower.cluster.current = false;
    const Answer alone = follower.ask("GET /v1/cluster");
    CHECK(alone.body == R"({"clusterId":"test","term":0,"format":0,"leader":null,"self":"2",)"
                        R"("member":true,"nodes":[],)" +
                            since + R"("newestBackupAt":null})");
    CHECK(alone.has("X-Ledger-Stale: unknown"));
}

TEST_CASE("members come and go by events") {
    TestNode node;
    const std::string second = R"({"id": "2", "peer": "192.0.2.2:8471",
                                   "api": "http://192.0.2.2:8470", "reason": "room"})";
    const Answer added = node.ask("POST /v1/cluster/nodes", second);
    CHECK(added.status == 201);
    CHECK(says(added, R"("clusterId":"test")"));
    CHECK(node.tables.nodes()->at(2).peer == "192.0.2.2:8471");
    CHECK(says(node.ask("GET /v1/events?type=NodeAdded"), R"("reason":"room")"));
    CHECK(node.ask("POST /v1/cluster/nodes", R"({"id": 2})").status == 400);

    const std::string too_old = R"({"id": "4", "peer": "a:1", "api": "http://a:2", "format": 1})";
    const Answer refused = node.ask("POST /v1/cluster/nodes", too_old);
    CHECK(refused.status == 409);
    CHECK(says(refused, R"("rule":"node_too_old")"));

    const Answer last = node.ask("DELETE /v1/cluster/nodes/2");
    CHECK(last.status == 409);
    CHECK(says(last, R"("rule":"last_voting_node")"));
    const std::string third = R"({"id": "3", "peer": "a:1", "api": "http://a:2"})";
    CHECK(node.ask("POST /v1/cluster/nodes", third).status == 201);
    CHECK(node.ask("DELETE /v1/cluster/nodes/2", R"({"reason": "old"})").status == 200);
    CHECK(node.tables.nodes()->at(2).removed);
    for (const char* id : {"2", "9", "x", "02"}) {
        CHECK(node.ask("DELETE /v1/cluster/nodes/" + std::string(id)).status == 404);
    }
    CHECK(node.ask("POST /v1/cluster/nodes", second).status == 409);
}

TEST_CASE("nobody is told that a node has left while the node still votes") {
    TestNode node;
    for (const char* id : {"2", "3"}) {
        const std::string body = R"({"peer": "a:1", "api": "http://a:2", "id": ")";
        REQUIRE(node.ask("POST /v1/cluster/nodes", body + id + "\"}").status == 201);
    }
    node.cluster.told.nodes = {node_of(1, NodeRole::leader), node_of(2, NodeRole::follower)};
    // The ledger has removed it with the first call; the second one waits for the same.
    for (int call = 0; call < 2; ++call) {
        const Answer waited = node.ask("DELETE /v1/cluster/nodes/2");
        CHECK(waited.status == 503);
        CHECK(says(waited, "the node still votes"));
    }
    node.cluster.told.nodes.pop_back();
    CHECK(node.ask("DELETE /v1/cluster/nodes/2").status == 404);
}

TEST_CASE("no node is removed that the others need to decide") {
    TestNode node;
    for (const char* id : {"2", "3"}) {
        const std::string body = R"({"peer": "a:1", "api": "http://a:2", "id": ")";
        REQUIRE(node.ask("POST /v1/cluster/nodes", body + id + "\"}").status == 201);
    }
    node.cluster.told.nodes = {node_of(1, NodeRole::leader), node_of(2, NodeRole::follower),
                               node_of(3, NodeRole::follower)};
    node.cluster.told.nodes[1].live = true;
    const Answer needed = node.ask("DELETE /v1/cluster/nodes/2");
    CHECK(needed.status == 409);
    CHECK(says(needed, R"("rule":"voters_missing")"));
    CHECK_FALSE(node.tables.nodes()->at(2).removed);
    node.ask("DELETE /v1/cluster/nodes/3");
    CHECK(node.tables.nodes()->at(3).removed);
}

TEST_CASE("leadership is handed over to who is named, or to whoever is ready") {
    TestNode node;
    CHECK(node.ask("POST /v1/cluster:transfer", R"({"to": "7"})").status == 200);
    CHECK(node.cluster.transferred_to == NodeId{7});
    CHECK(node.ask("POST /v1/cluster:transfer").status == 200);
    CHECK(node.cluster.transferred_to == no_node);
    for (const auto& [came_to, status] :
         {std::pair{Transferred::unknown_node, 409}, std::pair{Transferred::clock_off, 409},
          std::pair{Transferred::not_leading, 503}, std::pair{Transferred::too_late, 503}}) {
        node.cluster.transferred.store(came_to);
        CHECK(node.ask("POST /v1/cluster:transfer").status == status);
    }
}

TEST_CASE("who is bound to a workspace, or lacks the scope, has no say in the cluster") {
    TestNode node;
    const std::string bound =
        node.make_key("system", R"("name": "bound", "environment": "admin", "scopes": ["*"],
                     "resource": {"kind": "workspace", "id": "acme"})");
    const std::string reader = node.make_key(
        "system", R"("name": "reader", "environment": "admin", "scopes": ["cluster:read"])");
    const auto status = [&](const std::string& token, const std::string& what) {
        return node.ask_bare(what, {}, "Authorization: Bearer " + token + "\r\n").status;
    };
    CHECK(status(bound, "GET /v1/cluster") == 403);
    CHECK(status(bound, "POST /v1/cluster:transfer") == 403);
    CHECK(status(bound, "DELETE /v1/cluster/nodes/1") == 403);
    CHECK(status(reader, "GET /v1/cluster") == 200);
    CHECK(status(reader, "POST /v1/cluster:transfer") == 403);
    CHECK(node.ask_bare("GET /v1/cluster").status == 401);
}

TEST_CASE("metrics tell how long the disk took") {
    TestNode node;
    SyncTimes syncs;
    for (const int milliseconds : {1, 3, 3, 4'000})
        syncs.add(std::chrono::milliseconds(milliseconds));
    const std::string page = metrics_page({.tables = node.tables,
                                           .checker = node.checker,
                                           .sequencer = node.sequencer.counts(),
                                           .transport = node.server.counts(),
                                           .syncs = &syncs});
    for (const char* line :
         {R"(keyledger_sync_seconds_bucket{le="0.0005"} 0)",
          R"(keyledger_sync_seconds_bucket{le="0.001"} 1)",
          R"(keyledger_sync_seconds_bucket{le="0.005"} 3)",
          R"(keyledger_sync_seconds_bucket{le="2"} 3)",
          R"(keyledger_sync_seconds_bucket{le="+Inf"} 4)", "keyledger_sync_seconds_count 4"}) {
        INFO(line);
        CHECK(page.find("\n" + std::string(line) + "\n") != std::string::npos);
    }
}

TEST_CASE("metrics and readiness say how full the disk is") {
    TestNode node;
    const auto page = [&](const DiskSpace& disk) {
        return metrics_page({.tables = node.tables,
                             .checker = node.checker,
                             .sequencer = node.sequencer.counts(),
                             .transport = node.server.counts(),
                             .disk = disk});
    };
    const std::string full =
        page({.level = DiskLevel::exhausted, .free_bytes = 4096, .size_bytes = 8192});
    CHECK(full.find("\nkeyledger_disk_free_bytes 4096\n") != std::string::npos);
    CHECK(full.find("\nkeyledger_disk_level 2\n") != std::string::npos);
    // Where the system can't tell.
    CHECK(page({}).find("keyledger_disk") == std::string::npos);

    CHECK(node.ask_bare("GET /readyz").body == "ready\n");
    node.application.set_disk([] { return DiskSpace{.level = DiskLevel::low}; });
    const Answer low = node.ask_bare("GET /readyz");
    CHECK(low.status == 200);
    CHECK(low.body == "ready (disk low)\n");
    CHECK(says(node.ask_bare("GET /readyz?verbose"), R"("disk":"low")"));
}

TEST_CASE("metrics tell when each certificate in use ends") {
    TestNode node;
    const std::chrono::sys_seconds end{std::chrono::seconds(1'798'761'600)};
    const std::string page = metrics_page(
        {.tables = node.tables,
         .checker = node.checker,
         .sequencer = node.sequencer.counts(),
         .transport = node.server.counts(),
         .certificates = {{CertificateUse::peer, "CN=node-1", "0A", {}, end},
                          {CertificateUse::peer_authority, "CN=\"us\"", "01", {}, end}}});
    const std::string name = "\nkeyledger_certificate_end_timestamp_seconds";
    CHECK(page.find(name + R"({use="peer",subject="CN=node-1",serial="0A"} 1798761600)") !=
          std::string::npos);
    CHECK(page.find(name + R"({use="peer_authority",subject="CN=\"us\"",serial="01"} )") !=
          std::string::npos);
}

TEST_CASE("metrics tell of the others only where they are known") {
    TestNode node;
    node.cluster.told.term = 7;
    node.cluster.told.nodes = {node_of(1, NodeRole::leader), node_of(2, NodeRole::learner)};
    node.cluster.told.states_sent = 3;
    node.cluster.told.stranger = {.node = NodeId{9}, .peer = "127.0.0.1:8471"};
    node.cluster.told.nodes[0].live = true;
    node.cluster.told.nodes[1].lag = Duration(1'500);
    const auto page = [&] {
        return metrics_page({.tables = node.tables,
                             .checker = node.checker,
                             .sequencer = node.sequencer.counts(),
                             .transport = node.server.counts(),
                             .cluster = &node.cluster});
    };
    const std::string leader = page();
    for (const char* line :
         {"keyledger_cluster_term 7", "keyledger_cluster_leader 1", "keyledger_cluster_current 1",
          "keyledger_cluster_states_sent_total 3", "keyledger_cluster_states_taken_total 0",
          R"(keyledger_cluster_other_ledger{node="9",peer="127.0.0.1:8471"} 1)",
          R"(keyledger_cluster_nodes{role="leader"} 1)",
          R"(keyledger_cluster_nodes{role="follower"} 0)",
          R"(keyledger_cluster_nodes{role="learner"} 1)",
          R"(keyledger_cluster_node_live{node="1"} 1)",
          R"(keyledger_cluster_node_live{node="2"} 0)",
          R"(keyledger_cluster_lag_seconds{node="2"} 1.5)"}) {
        INFO(line);
        CHECK(leader.find("\n" + std::string(line) + "\n") != std::string::npos);
    }
    node.cluster.leading = false;
    node.cluster.current = false;
    node.cluster.told.stranger.reset();
    const std::string follower = page();
    CHECK(follower.find("\nkeyledger_cluster_leader 0\n") != std::string::npos);
    CHECK(follower.find("\nkeyledger_cluster_current 0\n") != std::string::npos);
    CHECK(follower.find("node=") == std::string::npos);
}

}  // namespace
}  // namespace keyledger::cluster_test
