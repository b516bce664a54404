#include "http/requests/if_match.hpp"

#include <catch2/catch.hpp>

#include <string_view>
#include <vector>

namespace keyledger::if_match_test {
namespace {

std::optional<IfMatch> parsed(const std::vector<std::string_view>& fields) {
    std::vector<Header> headers{{"Accept", "*/*"}};
    for (const std::string_view field : fields) headers.push_back({"if-match", field});
    Request request;
    request.headers = headers;
    return parse_if_match(request);
}

}  // namespace

TEST_CASE("without If-Match and with an asterisk any revision will do") {
    CHECK(parsed({})->any);
    CHECK(parsed({"*"})->any);
}

TEST_CASE("If-Match is a list, in one field or several") {
    const std::vector<std::uint64_t> both{1, 9};
    for (const auto& fields : std::vector<std::vector<std::string_view>>{
             {"\"1\", \"9\""}, {"\"1\",\"9\""}, {",\"1\" ,\t, \"9\","}, {"\"1\"", "\"9\""}}) {
        const std::optional<IfMatch> condition = parsed(fields);
        REQUIRE(condition);
        CHECK_FALSE(condition->any);
        CHECK(condition->revisions == both);
    }
}

TEST_CASE("a weak tag and one that was never given out match nothing") {
    for (const std::string_view field : {"W/\"1\"", "\"\"", "\"a,b\"", "\"-1\"", "\"1 \""}) {
        CAPTURE(field);
        const std::optional<IfMatch> condition = parsed({field});
        REQUIRE(condition);
        CHECK_FALSE(condition->any);
        CHECK(condition->revisions.empty());
    }
    CHECK(parsed({"W/\"1\", \"2\""})->revisions == std::vector<std::uint64_t>{2});
}

TEST_CASE("what is no list of tags is malformed") {
    for (const std::string_view field :
         {"", ",", "7", "\"7", "7\"", "\"1\" \"2\"", "w/\"1\"", "W/ \"1\"", "\"1\", *", "\"1\"x"}) {
        CAPTURE(field);
        CHECK_FALSE(parsed({field}));
    }
    CHECK_FALSE(parsed({"*", "\"1\""}));
}

TEST_CASE("of several revisions the current one is held to") {
    const IfMatch condition{.any = false, .revisions = {1, 9}};
    CHECK(condition.revision_for(9) == 9);
    CHECK(condition.revision_for(5) == 1);
    CHECK(condition.revision_for({}) == 1);
}

}  // namespace keyledger::if_match_test
