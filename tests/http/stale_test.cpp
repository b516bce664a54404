// What a node does that may lack what others were told already.

#include "http/door/stale_horizon.hpp"
#include "tests/support/given.hpp"
#include "tests/support/net/test_node.hpp"
#include "tests/support/unreadable_log.hpp"

#include <catch2/catch.hpp>

namespace keyledger::stale_test {
namespace {

const std::string a_key = R"("name": "first", "environment": "live", "scopes": [])";

std::string verify_body(const std::string& token) {
    return R"({"token": ")" + token + R"("})";
}

bool says(const Answer& answer, std::string_view text) {
    return answer.body.find(text) != std::string::npos;
}

TEST_CASE("a check of what may be revoked by now is refused, and counts nothing") {
    TestNode node;
    const std::string token = node.make_key("acme", a_key);
    const std::uint64_t checks = node.checker.outcome_count(Outcome::valid);
    node.cluster.current = false;
    for (const std::string& what :
         {std::string("POST /v1/verify"), std::string("GET /v1/me"),
          std::string("GET /v1/authorize/acme"), std::string("GET /v1/authorize/unknown"),
          std::string("GET /v1/ext-authz/acme/-/_/")}) {
        INFO(what);
        const bool verifies = what == "POST /v1/verify";
        const Answer stale = node.ask_bare(what, verifies ? verify_body(token) : "",
                                           verifies ? "" : "X-Api-Key: " + token + "\r\n");
        CHECK(stale.status == 503);
        CHECK(says(stale, R"("code":"stale")"));
        CHECK(stale.has("Retry-After: 1"));
    }
    // Nobody's own key is believed either: it may be the one that was revoked.
    const Answer reader = node.ask("GET /v1/workspaces");
    CHECK(reader.status == 503);
    CHECK(says(reader, R"("code":"stale")"));
    CHECK(node.checker.outcome_count(Outcome::valid) == checks);

    // What needs no look-up is told; and a change proves itself, since it must be committed.
    CHECK(node.ask_bare("GET /v1/authorize/acme").status == 401);
    CHECK(node.ask("POST /v1/workspaces/acme/keys", "{" + a_key + "}").status == 201);

    node.cluster.current = true;
    CHECK(says(node.ask_bare("POST /v1/verify", verify_body(token)), R"("valid":true)"));
}

TEST_CASE("a workspace that wants it gets its answer all the same, marked as stale") {
    TestNode node;
    CHECK(node.ask("PATCH /v1/workspaces/acme", R"({"onStale": "serve"})").status == 200);
    const std::string token = node.make_key("acme", a_key);
    const std::string credential = "X-Api-Key: " + token + "\r\n";
    const Answer current = node.ask_bare("GET /v1/authorize/acme", {}, credential);
    CHECK(current.head.find("X-Ledger-Stale") == std::string::npos);
    node.cluster.current = false;
    node.cluster.known_until = std::chrono::milliseconds(5'120);
    const Answer allowed = node.ask_bare("GET /v1/authorize/acme", {}, credential);
    CHECK(allowed.status == 200);
    CHECK(allowed.has("X-Ledger-Stale: 5120"));
    const Answer verified = node.ask_bare("POST /v1/verify", verify_body(token));
    CHECK(says(verified, R"("valid":true)"));
    CHECK(verified.has("X-Ledger-Stale: 5120"));
    // Of a key that is not known here the workspace that is asked about has the say.
    const Answer unknown = node.ask_bare("GET /v1/authorize/acme", {}, "X-Api-Key: none\r\n");
    CHECK(unknown.status == 401);
    CHECK(unknown.has("X-Ledger-Stale: 5120"));
    CHECK(node.ask_bare("POST /v1/verify", verify_body("none")).status == 503);
}

TEST_CASE("who shows a key of its own gets old answers where the workspace wants them") {
    TestNode node;
    const std::string token = node.make_key("acme", a_key);
    const std::string gateway = node.make_key(
        "system", R"("name": "gateway", "environment": "admin", "scopes": ["keys:verify"])");
    const std::string other = node.make_key(
        "system", R"("name": "other", "environment": "admin", "scopes": ["keys:read"])");
    const auto ask_all = [&](const std::string& caller) {
        const std::string credential = "X-Api-Key: " + token + "\r\n";
        const std::string bearer = "Authorization: Bearer " + caller + "\r\n";
        return std::vector<Answer>{
            node.ask_bare("POST /v1/verify", verify_body(token), bearer),
            node.ask_bare("GET /v1/authorize/acme", {},
                          credential + "X-Keyledger-Caller: " + caller + "\r\n"),
            node.ask_bare("POST /v1/introspect", "token=" + token,
                          bearer + "Content-Type: application/x-www-form-urlencoded\r\n")};
    };
    node.cluster.current = false;
    const std::uint64_t checks = node.checker.outcome_count(Outcome::valid);
    for (const Answer& answer : ask_all(gateway)) CHECK(answer.status == 503);
    CHECK(node.checker.outcome_count(Outcome::valid) == checks);

    node.cluster.current = true;
    REQUIRE(node.ask("PATCH /v1/workspaces/acme", R"({"onStale": "serve"})").status == 200);
    node.cluster.current = false;
    node.cluster.known_until = std::chrono::milliseconds(5'120);
    for (const Answer& answer : ask_all(gateway)) {
        CHECK(answer.status == 200);
        CHECK(answer.has("X-Ledger-Stale: 5120"));
    }
    // One that was not good when the node heard last is not good now, and nobody can say more.
    for (const std::string& caller : {other, std::string("unknown")})
        for (const Answer& answer : ask_all(caller)) CHECK(answer.status == 503);
    for (const Answer& answer : ask_all(token)) CHECK(answer.status == 403);
    // All else that a key opens stays closed.
    CHECK(node.ask("GET /v1/workspaces/acme/keys").status == 503);
}

TEST_CASE("each check asks for itself whether its node is current") {
    TestNode node;
    const std::string token = node.make_key("acme", a_key);
    const std::string check = "GET /v1/authorize/acme HTTP/1.1\r\nHost: a\r\nX-Api-Key: " + token;
    HttpClient client(node.port());
    node.cluster.currents = 0;
    client.send(check + "\r\n\r\n" + check + "\r\n\r\n" + check + "\r\n\r\n");
    for (int i = 0; i < 3; ++i) CHECK(client.read_answer().status == 200);
    CHECK(node.cluster.currents == 3);
}

TEST_CASE("a node that is not current is not ready") {
    TestNode node;
    CHECK(node.ask_bare("GET /readyz").status == 200);
    CHECK(says(node.ask_bare("GET /readyz?verbose"), R"("current":true)"));
    node.cluster.current = false;
    const Answer answer = node.ask_bare("GET /readyz");
    CHECK(answer.status == 503);
    CHECK(answer.body == "stale\n");
    CHECK(says(node.ask_bare("GET /readyz?verbose"), R"("current":false)"));
    node.cluster.told.stale = StaleReason::no_majority;
    node.cluster.told.voters = 3;
    node.cluster.told.voters_reached = 1;
    CHECK(says(node.ask_bare("GET /readyz?verbose"),
               R"({"ready":false,"reason":"no_majority","voters":3,"votersReached":1,)"));
    CHECK(node.ask_bare("GET /livez").status == 200);
}

TEST_CASE("a read that wants the latest waits until the node has caught up") {
    TestNode node;
    const std::string latest = "X-Ledger-At-Least: latest\r\n";
    CHECK(node.ask("GET /v1/workspaces").status == 200);
    CHECK(node.cluster.catch_ups == 0);
    // What a majority has confirmed needs no lease.
    node.cluster.current = false;
    CHECK(node.ask("GET /v1/workspaces", {}, latest).status == 200);
    CHECK(node.cluster.catch_ups == 1);
    node.cluster.catches_up = false;
    const Answer stale = node.ask("GET /v1/workspaces", {}, latest);
    CHECK(stale.status == 503);
    CHECK(says(stale, R"("code":"stale")"));
    CHECK(node.ask("GET /v1/workspaces", {}, "X-Ledger-At-Least: Latest\r\n").status == 400);
}

TEST_CASE("an earlier staleFor that can't be read counts as the longest") {
    RandomHistory live(1);
    WorkspaceDocument lenient = document("acme");
    lenient.on_stale = OnStale::serve;
    lenient.stale_for = std::chrono::hours(1);
    live.commit({asked(CreateWorkspace{lenient})});
    live.commit({asked(ChangeWorkspace{document("acme"), 1})});
    UnreadableLog log(live.log, Family::access);
    const History history(log, live.tables.use_tail());
    const auto left = [&] {
        const Timestamp now = live.clock.now();
        return stale_horizon(live.tables, history, "acme", {}, now).value().everywhere - now;
    };
    CHECK(left() < std::chrono::hours(2));
    log.damage();
    CHECK(left() >= stale_for_max);
}

}  // namespace
}  // namespace keyledger::stale_test
