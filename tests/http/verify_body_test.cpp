#include "http/verify/verify_body.hpp"

#include "http/wire/message.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/secret.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <random>
#include <string>
#include <vector>

namespace keyledger {
namespace {

struct Read {
    bool quick;                         // the fast reader took it
    std::vector<FieldFault> explained;  // what the slow one finds
    CheckRequest body;
    std::string text;  // what the body's views look at, with slack
};

Read read(std::string text) {
    Read read{};
    read.text = std::move(text);
    const std::size_t size = read.text.size();
    read.text.append(body_slack, '\0');
    const std::string_view body(read.text.data(), size);
    read.quick = parse_verify_body(body, read.body);
    read.explained = explain_verify_body(body);
    return read;
}

}  // namespace

TEST_CASE("a check says what it asks for") {
    const Read all = read(R"({"token":"t\u00e9","workspace":"acme","environment":"live",
        "scopes":["a:read","b:*"],"resource":{"kind":"agent","id":"7"},"ip":"192.0.2.1",
        "cost":5,"durable":true})");
    REQUIRE(all.quick);
    CHECK(all.explained.empty());
    CHECK(all.body.token == "t\u00e9");
    CHECK(all.body.question.workspace == "acme");
    CHECK(all.body.question.environment == "live");
    REQUIRE(all.body.question.scopes.size() == 2);
    CHECK(all.body.question.scopes[0] == "a:read");
    CHECK(all.body.question.scopes[1] == "b:*");
    REQUIRE(all.body.question.resource);
    CHECK(all.body.question.resource->kind == "agent");
    CHECK(all.body.question.resource->id == "7");
    CHECK(all.body.question.address == parse_address("192.0.2.1"));
    CHECK(all.body.cost == 5);
    CHECK(all.body.durable);
}

TEST_CASE("what a check leaves out or makes null is not asked for") {
    for (const char* text :
         {R"({"token":""})", R"({"workspace":null,"environment":null,"scopes":null,
            "resource":null,"ip":null,"cost":null,"durable":null,"token":""})"}) {
        const Read least = read(text);
        REQUIRE(least.quick);
        CHECK(least.explained.empty());
        CHECK_FALSE(least.body.question.workspace);
        CHECK_FALSE(least.body.question.environment);
        CHECK(least.body.question.scopes.size() == 0);
        CHECK_FALSE(least.body.question.resource);
        CHECK_FALSE(least.body.question.address);
        CHECK(least.body.cost == 1);
        CHECK_FALSE(least.body.durable);
    }
}

TEST_CASE("what the quick reader refuses the slow one explains, with the place") {
    struct Wrong {
        const char* text;
        const char* pointer;
    };
    for (const auto& [text, pointer] : std::vector<Wrong>{
             {"", ""},
             {"null", ""},
             {"[]", ""},
             {"{", ""},
             {R"({"token":"a"} x)", ""},
             {R"({"token":"a"}{})", ""},
             {"{\"token\":\"\xff\"}", ""},
             {R"({})", "/token"},
             {R"({"token":null})", "/token"},
             {R"({"token":5})", "/token"},
             {R"({"token":"a","token":"b"})", "/token"},
             {R"({"token":"a","tokens":[]})", "/tokens"},
             {R"({"token":"a","workspace":"No Slug"})", "/workspace"},
             {R"({"token":"a","environment":""})", "/environment"},
             {R"({"token":"a","scopes":"a:b"})", "/scopes"},
             {R"({"token":"a","scopes":["a:b","ab"]})", "/scopes/1"},
             {R"({"token":"a","scopes":[null]})", "/scopes/0"},
             {R"({"token":"a","resource":{"kind":"x"}})", "/resource/id"},
             {R"({"token":"a","resource":{"kind":"x","id":"1","more":1}})", "/resource/more"},
             {R"({"token":"a","resource":[]})", "/resource"},
             {"{\"token\":\"a\",\"resource\":{\"kind\":\"x\",\"id\":\"1\x7f\"}}", "/resource/id"},
             {R"({"token":"a","resource":{"kind":"x","id":"\u0085"}})", "/resource/id"},
             {R"({"token":"a","ip":"10.0.0.0/8"})", "/ip"},
             {R"({"token":"a","cost":-1})", "/cost"},
             {R"({"token":"a","cost":1.5})", "/cost"},
             {R"({"token":"a","cost":"1"})", "/cost"},
             {R"({"token":"a","cost":99999999999})", "/cost"},
             {R"({"token":"a","durable":1})", "/durable"},
         }) {
        CAPTURE(text);
        const Read wrong = read(text);
        CHECK_FALSE(wrong.quick);
        REQUIRE_FALSE(wrong.explained.empty());
        CHECK(wrong.explained.front().pointer == pointer);
    }
}

TEST_CASE("a whole number is one however it is written") {
    for (const auto& [text, cost] :
         std::vector<std::pair<std::string, std::uint64_t>>{{"1.0", 1},
                                                            {"10.000", 10},
                                                            {"1e3", 1000},
                                                            {"2.5E1", 25},
                                                            {"0.0", 0},
                                                            {"1e9", cost_max}}) {
        CAPTURE(text);
        for (const std::string behind : {"}", " }", "\r\n,\"durable\":false}"}) {
            const Read whole = read(R"({"token":"a","cost":)" + text + behind);
            REQUIRE(whole.quick);
            CHECK(whole.explained.empty());
            CHECK(whole.body.cost == cost);
        }
    }
    for (const std::string text : {"0.5", "1e-1", "1.0000001e9", "1e400", "-1.0", "1.", "1.0x"}) {
        CAPTURE(text);
        const Read wrong = read(R"({"token":"a","cost":)" + text + "}");
        CHECK_FALSE(wrong.quick);
        CHECK_FALSE(wrong.explained.empty());
    }
}

TEST_CASE("half of an escaped pair of surrogates is refused, and a whole one is read") {
    const Read whole = read(R"({"token":"\ud83d\uDD11\\ud800"})");
    REQUIRE(whole.quick);
    CHECK(whole.explained.empty());
    CHECK(whole.body.token == "\U0001f511\\ud800");
    for (const char* text :
         {R"({"token":"\udc00"})", R"({"token":"\ud83d"})", R"({"token":"\ud83d\u0041"})",
          R"({"token":"\ud83d\ud83d"})", R"({"token":"\ud83d\n"})", R"({"token":"\udd11\ud83d"})",
          R"({"token":"a","resource":{"kind":"x","id":"\uDFFF"}})"}) {
        CAPTURE(text);
        const Read half = read(text);
        CHECK_FALSE(half.quick);
        CHECK_FALSE(half.explained.empty());
    }
}

TEST_CASE("as many scopes as a key may have can be asked for, and no more") {
    std::string scopes;
    for (std::size_t i = 0; i < scopes_per_key_max; ++i) {
        scopes += (i ? "," : "") + ("\"a:s" + std::to_string(i) + "\"");
    }
    const Read most = read(R"({"token":"t","scopes":[)" + scopes + "]}");
    REQUIRE(most.quick);
    CHECK(most.body.question.scopes.size() == scopes_per_key_max);
    const Read more = read(R"({"token":"t","scopes":[)" + scopes + R"(,"a:more"]})");
    CHECK_FALSE(more.quick);
    CHECK_FALSE(more.explained.empty());
}

// The reader reuses its buffers, which must not carry anything over to the next body.
TEST_CASE("each question is read by itself, whatever was asked before") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    struct Part {
        std::string text, meaning;
    };
    const std::vector<Part> tokens{
        {"kl_0123456789abcdef", "kl_0123456789abcdef"},
        {"kl_fedcba9876543210", "kl_fedcba9876543210"},
        {"eight ch", "eight ch"},
        {"short", "short"},
        {"", ""},
        {R"(quoted \" text)", R"(quoted " text)"},
        {R"(quoted \", text)", R"(quoted ", text)"},
        {R"(12345678\u0041)", "12345678A"},
        {R"(12345678\\)", R"(12345678\)"},
        {"12345678\u00e9", "12345678\u00e9"},
        {"1234567\n9abcdef", "refused"},
        {"1234567\xff", "refused"},
        {R"(12345678","environment":"live)", "12345678"},
    };
    const std::vector<Part> before{{"", ""}, {R"("workspace":"acme",)", "acme"}};
    const std::vector<Part> behind{{"", "1"}, {R"(,"cost":3)", "3"}, {R"( , "cost" : 4 )", "4"}};
    for (int i = 0; i < 3000; ++i) {
        const Part& token = tokens[draw<std::size_t>(engine, 0, tokens.size() - 1)];
        const Part& workspace = before[draw<std::size_t>(engine, 0, before.size() - 1)];
        const Part& cost = behind[draw<std::size_t>(engine, 0, behind.size() - 1)];
        const Read asked =
            read("{" + workspace.text + R"("token":")" + token.text + '"' + cost.text + '}');
        CAPTURE(asked.text);
        CHECK(asked.quick == asked.explained.empty());
        REQUIRE(asked.quick == (token.meaning != "refused"));
        if (!asked.quick) continue;
        CHECK(asked.body.token == token.meaning);
        CHECK(asked.body.question.workspace.value_or("") == workspace.meaning);
        CHECK(asked.body.question.environment.has_value() == token.text.ends_with("live"));
        CHECK(asked.body.cost == static_cast<std::uint64_t>(std::stoi(cost.meaning)));
    }
}

}  // namespace keyledger
