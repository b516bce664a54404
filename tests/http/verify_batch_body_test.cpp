#include "http/verify/verify_batch_body.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace keyledger {
namespace {

std::string batch_of_empty_items(std::size_t count) {
    std::string body = R"({"checks":[)";
    for (std::size_t i = 0; i < count; ++i) body += "{},";
    body.back() = ']';
    return body + "}";
}

VerifyItem faultless_item(std::string_view text) {
    VerifyItem item{.body = "old",
                    .idempotency_key = "old",
                    .traceparent = "old",
                    .paid = "old",
                    .receipt = "old"};
    REQUIRE(read_verify_item(text, item).has_value());
    return item;
}

}  // namespace

TEST_CASE("a batch is cut between its items, whatever their strings contain") {
    const std::vector<std::string_view> items{R"({"token":"a"})",
                                              R"({"token": "},{\"]\\", "scopes": ["[", "}"]})", "7",
                                              R"("x,y")", "{\"token\":\"\xff\\ud800\"}"};
    std::string body = " {\r\n\t\"ch\\u0065cks\" : [ ";
    for (const std::string_view item : items) body.append(item).append(" , ");
    body.replace(body.size() - 2, 2, "] }\n");
    CHECK(split_verify_batch(body) == items);
}

TEST_CASE("a batch has from 1 to 256 items") {
    CHECK(split_verify_batch(batch_of_empty_items(256)).size() == 256);
    const std::string too_many = batch_of_empty_items(257);
    CHECK(split_verify_batch(too_many).empty());
    CHECK(explain_verify_batch(too_many) ==
          std::vector<FieldFault>{{"/checks", FieldProblem::too_many_items, {"256"}}});
}

TEST_CASE("a body that is not a list of checks is refused with a reason") {
    const std::string_view body =
        GENERATE(as<std::string_view>{}, "", "[]", "{}", R"({"checks":[]})", R"({"checks":{}})",
                 R"({"checks":[{},]})", R"({"checks":[{} {}]})", R"({"checks":[{}]} x)",
                 R"({"checks":[{}])", R"({"checks":[{"a":"}]})", R"({"checks":[{}],"more":1})",
                 R"({"Checks":[{}]})", R"({"checks":[{}],"checks":[{}]})");
    CAPTURE(body);
    CHECK(split_verify_batch(body).empty());
    CHECK_FALSE(explain_verify_batch(body).empty());
}

TEST_CASE("without its header members, an item has the bytes of the single check") {
    const std::string_view text =
        GENERATE(as<std::string_view>{}, R"({"idempotencyKey":"k","token": "t", "cost": 2})",
                 R"({"token": "t", "idempotencyKey": "\u006b", "cost": 2})",
                 R"({"token": "t", "cost": 2, "traceparent": null, "idempotencyKey": "k"})");
    CAPTURE(text);
    const VerifyItem item = faultless_item(text);
    CHECK(item.body == R"({"token": "t", "cost": 2})");
    CHECK(item.idempotency_key == "k");
    CHECK_FALSE(item.traceparent);
    CHECK(faultless_item(R"({"traceparent":"00-1"})").traceparent == "00-1");
}

TEST_CASE("any other item reaches the reader of checks unchanged") {
    const std::string_view text = GENERATE(
        as<std::string_view>{}, "{}", "7", R"({"resource":{"idempotencyKey":"k"}})",
        R"({ "token" : "t" })", R"({"token":"t",})", R"({"token" "t"})", R"({"token":"t"])");
    const VerifyItem item = faultless_item(text);
    CHECK(item.body == text);
    CHECK_FALSE(item.idempotency_key);
}

TEST_CASE("an idempotency key that is unclear is a fault, and never ignored") {
    VerifyItem item;
    CHECK(read_verify_item(R"({"token":"t","idempotencyKey":7})", item).error() ==
          FieldFault{"/idempotencyKey", FieldProblem::not_a_string, {}});
    CHECK(read_verify_item(R"({"idempotencyKey":"a","idempotencyKey":null})", item).error() ==
          FieldFault{"/idempotencyKey", FieldProblem::duplicate_member, {}});
}

}  // namespace keyledger
