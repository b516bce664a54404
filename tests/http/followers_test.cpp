// Any node takes any request: what a node that does not lead does itself, and what it has the one
// do that does.

#include "ledger/values/secret.hpp"
#include "tests/support/net/test_node.hpp"
#include "tests/support/poll.hpp"

#include <catch2/catch.hpp>

#include <future>
#include <memory>

namespace keyledger::followers_test {
namespace {

const std::string acme_key = R"("name": "first", "environment": "live", "scopes": ["leads:read"])";

std::string verify_body(const std::string& token, const std::string& more = {}) {
    return R"({"token": ")" + token + "\"" + more + "}";
}

std::uint64_t seq_of(const Answer& answer) {
    const std::string line = "\r\nX-Ledger-Seq: ";
    return std::strtoull(answer.head.c_str() + answer.head.find(line) + line.size(), nullptr, 10);
}

bool says(const Answer& answer, std::string_view text) {
    return answer.body.find(text) != std::string::npos;
}

std::uint64_t uses_in_ledger(const TestNode& node, const std::string& token) {
    const ReadGuard reading = node.tables.read();
    return node.tables.find_digest(digest_of_token(token))->use().total;
}

struct Pair {
    TestNode leader;
    TestNode follower{leader};
};

TEST_CASE(
    "a change that is asked of a follower is made by the leader, and shows when it is answered") {
    Pair nodes;
    const Answer made = nodes.follower.ask("POST /v1/workspaces/acme/keys", "{" + acme_key + "}",
                                           "X-Request-Id: mine\r\nIdempotency-Key: one\r\n");
    REQUIRE(made.status == 201);
    CHECK(made.has("X-Request-Id: mine"));
    CHECK(made.has("Content-Type: application/json"));
    CHECK(made.has("Cache-Control: no-store"));
    CHECK(made.head.find("\r\nLocation: /v1/keys/key_") != std::string::npos);
    CHECK(seq_of(made) > 0);
    CHECK(nodes.follower.tables.applied() >= seq_of(made));
    CHECK(nodes.follower.cluster.questions == 1);

    // The same call of the leader itself is the same call.
    const Answer again = nodes.leader.ask("POST /v1/workspaces/acme/keys", "{" + acme_key + "}",
                                          "Idempotency-Key: one\r\n");
    CHECK(again.status == 200);
    CHECK(again.has("Idempotent-Replayed: true"));
}

TEST_CASE("a refusal of the leader comes back word for word") {
    Pair nodes;
    const std::string headers = "X-Request-Id: mine\r\nAccept-Language: es\r\n";
    for (const auto& [what, body] :
         {std::pair<std::string, std::string>{"POST /v1/workspaces", R"({"slug": 5})"},
          {"PATCH /v1/workspaces/nowhere", "{}"},
          {"DELETE /v1/cluster/nodes/9", ""},
          {"POST /v1/keys/key_0/:rotate", ""}}) {
        INFO(what);
        const Answer there = nodes.leader.ask(what, body, headers);
        const Answer here = nodes.follower.ask(what, body, headers);
        CHECK(there.status >= 400);
        CHECK(here.status == there.status);
        CHECK(here.body == there.body);
    }
    CHECK(nodes.follower.ask_bare("POST /v1/workspaces", "{}").status == 401);
}

TEST_CASE("what only looks is answered where it is asked") {
    Pair nodes;
    CHECK(nodes.follower.ask("GET /v1/workspaces").status == 200);
    CHECK(nodes.follower.ask("GET /v1/events").status == 200);
    CHECK(nodes.follower.ask("POST /v1/tokens:find", R"({"tokens": ["a"]})").status == 200);
    nodes.follower.ask("POST /v1/backups");  // there is none to be had
    CHECK(nodes.follower.cluster.questions == 0);
}

TEST_CASE("a node that was removed says so at once, and hands nothing on") {
    Pair nodes;
    nodes.follower.cluster.told.is_member = false;
    const Answer refused = nodes.follower.ask("POST /v1/workspaces", "{}");
    CHECK(refused.status == 503);
    CHECK(says(refused, "this node was removed from its cluster"));
    CHECK(nodes.follower.cluster.questions == 0);
}

TEST_CASE("where nobody leads, or nobody knows what was done, a change is 503") {
    Pair nodes;
    nodes.follower.cluster.link = [](const std::string&, std::function<void(Passed)> answered) {
        answered(Unavailable::not_leading);
    };
    nodes.follower.cluster.told.leader = no_node;
    const Answer nobody = nodes.follower.ask("POST /v1/workspaces", "{}");
    CHECK(nobody.status == 503);
    CHECK(says(nobody, R"("code":"unavailable")"));
    CHECK(says(nobody, "this node has no leader"));
    CHECK(nobody.has("Retry-After: 1"));
    CHECK(nobody.head.find("\r\nX-Ledger-Seq: ") != std::string::npos);

    // Neither is asked twice: what was handed over may have been done.
    for (const bool answers : {false, true}) {
        nodes.follower.cluster.link = [answers](const std::string&,
                                                std::function<void(Passed)> answered) {
            answers ? answered(std::string("no answer of ours"))
                    : answered(Unavailable::outcome_unknown);
        };
        nodes.follower.cluster.questions = 0;
        const Answer unknown = nodes.follower.ask("POST /v1/workspaces", "{}");
        CHECK(unknown.status == 503);
        CHECK(says(unknown, R"("code":"outcome_unknown")"));
        CHECK(unknown.has("Retry-After: 1"));
        CHECK(nodes.follower.cluster.questions == 1);
    }
}

TEST_CASE("what the next leader knows again is asked of it, where the last one gave no answer") {
    Pair nodes;
    const auto link = nodes.follower.cluster.link;
    nodes.follower.cluster.link = [&, link](const std::string& question,
                                            std::function<void(Passed)> answered) {
        if (nodes.follower.cluster.questions == 2) return link(question, std::move(answered));
        answered(Unavailable::outcome_unknown);
    };
    nodes.follower.cluster.questions = 0;
    const std::string body = "{" + acme_key + "}", known = "Idempotency-Key: mine\r\n";
    CHECK(nodes.follower.ask("POST /v1/workspaces/acme/keys", body, known).status == 201);
    CHECK(nodes.follower.cluster.questions == 2);
}

TEST_CASE("a node that was taken for the leader does nothing, and the next is asked") {
    Pair nodes;
    const auto link = nodes.follower.cluster.link;
    nodes.leader.cluster.leading = false;
    nodes.follower.cluster.link = [&, link](const std::string& question,
                                            std::function<void(Passed)> answered) {
        if (nodes.follower.cluster.questions == 3) nodes.leader.cluster.leading = true;
        link(question, std::move(answered));
    };
    const std::uint64_t before = nodes.leader.tables.applied();
    CHECK(nodes.follower.ask("POST /v1/workspaces/acme/keys", "{" + acme_key + "}").status == 201);
    CHECK(nodes.follower.cluster.questions == 3);
    // The leader passed nothing on.
    CHECK(nodes.leader.cluster.questions == 0);
    CHECK(nodes.leader.tables.applied() > before);
}

TEST_CASE("an answer is given even where its node does not come to show it") {
    Pair nodes;
    nodes.follower.hold();
    const Answer made = nodes.follower.ask("POST /v1/workspaces/acme/keys", "{" + acme_key + "}");
    CHECK(made.status == 201);
    CHECK(seq_of(made) > nodes.follower.tables.applied());
    nodes.follower.release();
}

TEST_CASE("an unknown sender's body goes to the leader, or is asked for again if it wasn't kept") {
    Pair nodes;
    nodes.follower.hold();
    const std::string token = nodes.leader.make_key(
        "system", R"("name": "new", "environment": "admin", "scopes": ["workspaces:write"])");
    const std::string headers = "Authorization: Bearer " + token + "\r\n";
    CHECK(nodes.follower.ask_bare("PATCH /v1/workspaces/acme", "{}", headers).status == 200);
    const std::string large = "{}" + std::string(1024 * 1024, ' ');
    const Answer early = nodes.follower.ask_bare("PATCH /v1/workspaces/acme", large, headers);
    CHECK(early.status == 503);
    CHECK(early.has("Retry-After: 1"));
    nodes.follower.release();
    CHECK(nodes.follower.ask_bare("PATCH /v1/workspaces/acme", "{}", headers).status == 200);
}

TEST_CASE("a check is answered and counted where it is asked") {
    Pair nodes;
    const std::string token = nodes.follower.make_key(
        "acme", acme_key + R"(, "rateLimit": {"limit": 2, "window": "366d"})");
    nodes.follower.cluster.questions = 0;
    for (const char* code : {"valid", "valid", "rate_limited"}) {
        CHECK(says(nodes.follower.ask_bare("POST /v1/verify", verify_body(token)), code));
    }
    CHECK(nodes.follower.cluster.questions == 0);
    CHECK(nodes.follower.checker.outcome_count(Outcome::rate_limited) == 1);
    CHECK(nodes.leader.checker.outcome_count(Outcome::rate_limited) == 0);
}

TEST_CASE("an exact quota is spent by the leader, once, whoever is asked") {
    Pair nodes;
    const std::string token =
        nodes.follower.make_key("acme", acme_key + R"(, "quota": {"limit": 3, "window": null})");
    const std::string caller = nodes.follower.make_key(
        "system", R"("name": "gateway", "environment": "admin", "scopes": ["keys:verify"])");
    const std::string headers = "Authorization: Bearer " + caller + "\r\n";
    const std::uint64_t checks = nodes.follower.checker.outcome_count(Outcome::valid);
    for (const char* left : {R"("remaining":2)", R"("remaining":1)"}) {
        const Answer spent =
            nodes.follower.ask_bare("POST /v1/verify", verify_body(token), headers);
        CHECK(says(spent, left));
        CHECK(nodes.follower.tables.applied() >= seq_of(spent));
    }
    CHECK(says(nodes.leader.ask_bare("POST /v1/verify", verify_body(token)), R"("remaining":0)"));
    CHECK(says(nodes.follower.ask_bare("POST /v1/verify", verify_body(token)), "quota_exceeded"));
    CHECK(uses_in_ledger(nodes.leader, token) == 3);
    // The gateway's own key was checked by the node that it called, and by no other.
    CHECK(nodes.follower.checker.outcome_count(Outcome::valid) == checks + 4);
    CHECK(uses_in_ledger(nodes.leader, caller) == 0);
}

TEST_CASE("a durable use is in the ledger when it is answered, whoever is asked") {
    Pair nodes;
    const std::string token = nodes.follower.make_key("acme", acme_key);
    const Answer used =
        nodes.follower.ask_bare("POST /v1/verify", verify_body(token, R"(, "durable": true)"));
    CHECK(says(used, R"("valid":true)"));
    CHECK(uses_in_ledger(nodes.leader, token) == 1);
    CHECK(uses_in_ledger(nodes.follower, token) == 1);
}

TEST_CASE("a caller with a quota spends it once for what is answered here") {
    Pair nodes;
    const std::string token = nodes.leader.make_key(
        "system", R"("name": "reader", "environment": "admin", "scopes": ["workspaces:read"],
                     "quota": {"limit": 2, "window": null})");
    REQUIRE(becomes_true(
        [&] { return nodes.follower.tables.applied() == nodes.leader.tables.applied(); }));
    const std::string headers = "Authorization: Bearer " + token + "\r\n";
    for (const int status : {200, 200, 429}) {
        CHECK(nodes.follower.ask_bare("GET /v1/workspaces", {}, headers).status == status);
    }
    CHECK(uses_in_ledger(nodes.leader, token) == 2);
    nodes.follower.cluster.link = {};
    const Answer nobody = nodes.follower.ask_bare("GET /v1/workspaces", {}, headers);
    CHECK(nobody.status == 503);
    CHECK(nobody.has("Retry-After: 1"));
}

TEST_CASE("a node that stops answers what it has taken from others, and takes no more") {
    TestNode leader;
    const auto ask = [&](const std::string& question) {
        auto answer = std::make_shared<std::promise<std::string>>();
        leader.door.answer(question, [answer](std::string said) { answer->set_value(said); });
        return answer->get_future();
    };
    const auto why = [](std::future<std::string> answer) {
        const std::optional<PassedAnswer> said = decode_answer(answer.get());
        REQUIRE(said);
        return std::get<Unavailable>(*said);
    };
    // What a newer program asks is refused, and nothing is done.
    CHECK(why(ask("no question of ours")) == Unavailable::queue_full);

    // Waits for a second, for an event that does not come.
    const Header at_least{"X-Ledger-At-Least", "1000000"};
    Request request;
    request.method_text = "POST";
    request.target = "/v1/workspaces";
    request.headers = {&at_least, 1};
    std::future<std::string> slow = ask(encode_question(request, "id-1", 2));
    leader.door.stop(test_patience);
    REQUIRE(slow.wait_for(std::chrono::seconds(0)) == std::future_status::ready);
    const std::optional<PassedAnswer> answered = decode_answer(slow.get());
    REQUIRE(answered);
    CHECK(std::get<Response>(*answered).status == 503);
    CHECK(why(ask(encode_question(request, "id-2", 2))) == Unavailable::not_leading);
}

}  // namespace
}  // namespace keyledger::followers_test
