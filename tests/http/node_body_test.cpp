#include "http/api/cluster/node_body.hpp"

#include "tests/http/faults.hpp"

namespace keyledger {
namespace {

using Problem = FieldProblem;

std::string node_with(const std::string& id, const std::string& peer, const std::string& api) {
    return "{\"id\":" + id + ",\"peer\":" + peer + ",\"api\":" + api + "}";
}

TEST_CASE("a new node is read with every field") {
    const auto body = parse_add_node(
        R"({"id": "18446744073709551615", "peer": "node-2.example.com:8471",
            "api": "https://node-2.example.com:443", "edge": true, "format": 2,
            "reason": "more room"})");
    REQUIRE(body);
    CHECK(body->added == NodeAdded{.node = 18446744073709551615U,
                                   .peer = "node-2.example.com:8471",
                                   .api = "https://node-2.example.com:443",
                                   .edge = true});
    CHECK(body->format == 2);
    CHECK(body->remarks.reason == "more room");
    const auto voter =
        parse_add_node(node_with("\"1\"", "\"[2001:db8::1]:1\"", "\"http://192.0.2.7:65535\""));
    REQUIRE(voter);
    CHECK_FALSE(voter->added.edge);
    CHECK_FALSE(voter->format);
}

TEST_CASE("a node's id has one spelling, and is no number of JSON") {
    for (const char* id : {"\"0\"", "\"01\"", "\"+1\"", "\"-1\"", "\" 1\"", "\"1 \"", "\"1.0\"",
                           "\"0x1\"", "\"\"", "\"18446744073709551616\"", "\"node\""}) {
        INFO(id);
        CHECK(blames_of(parse_add_node(node_with(id, "\"a:1\"", "\"http://a:1\""))) ==
              std::vector<Blame>{{"/id", Problem::not_a_node_id}});
    }
    CHECK(blames_of(parse_add_node(node_with("7", "\"a:1\"", "\"http://a:1\""))) ==
          std::vector<Blame>{{"/id", Problem::not_a_string}});
}

TEST_CASE("where others reach a node is a host and a port") {
    const std::string long_label(63, 'a');
    for (const std::string& text :
         {std::string("a:1"), std::string("node_2:8471"), std::string("10.0.0.1:65535"),
          std::string("[::1]:8471"), std::string("3com.example:80"), long_label + ".b:1"}) {
        INFO(text);
        CHECK(is_host_and_port(text));
        CHECK(is_api_url("http://" + text));
        CHECK(is_api_url("https://" + text));
        CHECK_FALSE(is_api_url(text));
        CHECK_FALSE(is_api_url("http://" + text + "/"));
        CHECK_FALSE(is_api_url("HTTP://" + text));
    }
    std::string long_name;
    for (int i = 0; i < 127; ++i) long_name += "a.";
    for (const std::string& text : {std::string(),
                                    std::string("a"),
                                    std::string(":1"),
                                    std::string("a:"),
                                    std::string("a:0"),
                                    std::string("a:01"),
                                    std::string("a:65536"),
                                    std::string("a:+1"),
                                    std::string("a:1:2"),
                                    std::string("a b:1"),
                                    std::string("-a:1"),
                                    std::string("a-:1"),
                                    std::string("a.:1"),
                                    std::string("a..b:1"),
                                    std::string("user@a:1"),
                                    std::string("a:1/"),
                                    std::string("::1:1"),
                                    std::string("[::1]"),
                                    std::string("[10.0.0.1]:1"),
                                    std::string("[a]:1"),
                                    std::string("0.0.0.0:1"),
                                    std::string("[::]:1"),
                                    std::string("300.0.0.1:1"),
                                    std::string("10.0.0:1"),
                                    std::string("\xc3\xa9:1"),
                                    long_label + "a:1",
                                    long_name + "a:1"}) {
        INFO(text);
        CHECK_FALSE(is_host_and_port(text));
        CHECK_FALSE(is_api_url("http://" + text));
    }
}

TEST_CASE("all that is wrong with a new node is told at once") {
    CHECK(blames_of(parse_add_node(R"({"peer":"a","api":"a:1","edge":"yes","role":"voter"})")) ==
          sorted({{"/id", Problem::missing_field},
                  {"/peer", Problem::not_a_host_and_port},
                  {"/api", Problem::not_an_api_url},
                  {"/edge", Problem::not_a_boolean},
                  {"/role", Problem::unknown_field}}));
}

TEST_CASE("who is to lead may be left to the cluster") {
    for (const char* body : {"", "{}", R"({"to": null})"}) {
        const auto to = parse_transfer(body);
        REQUIRE(to);
        CHECK_FALSE(*to);
    }
    const auto to = parse_transfer(R"({"to": "7"})");
    REQUIRE(to);
    CHECK(*to == 7U);
    CHECK(blames_of(parse_transfer(R"({"to": ""})")) ==
          std::vector<Blame>{{"/to", Problem::not_a_node_id}});
    CHECK(blames_of(parse_transfer(R"({"reason": "x"})")) ==
          std::vector<Blame>{{"/reason", Problem::unknown_field}});
}

}  // namespace
}  // namespace keyledger
