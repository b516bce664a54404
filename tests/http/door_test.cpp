#include "http/door/admin_change.hpp"
#include "http/door/paging.hpp"

#include <catch2/catch.hpp>

namespace keyledger::door_test {

TEST_CASE("a list closes its items once, before its other members") {
    CHECK(ListWriter().finish() == R"({"items":[]})");
    CHECK(ListWriter().finish_page({}) == R"({"items":[],"nextCursor":null})");
    ListWriter list;
    list.items().value(1).value(2);
    list.members().field("size", 3);
    CHECK(list.finish_page(2) == R"({"items":[1,2],"size":3,"nextCursor":"AQAAAAAAAAAC"})");
}

TEST_CASE("a list may have members before its items, and after its cursor") {
    ListWriter list;
    list.head().field("by", "key");
    list.next_cursor({}).field("rows", 0);
    CHECK(list.finish() == R"({"by":"key","items":[],"nextCursor":null,"rows":0})");
}

TEST_CASE("a returned problem gets its status, and Retry-After only if waiting can help") {
    const auto check = [](const RequestProblem& problem, int status, const std::string& ending) {
        const Request request{};
        Response response;
        Exchange exchange{
            .request = request, .response = response, .request_id = "r", .captures = {}};
        answer_request_problem(exchange, problem);
        CHECK(response.status == status);
        CHECK(response.headers.ends_with("Vary: Accept-Language\r\n" + ending));
    };
    check(ApiError::internal, 500, "");
    check(ApiError::stale, 503, "Retry-After: 1\r\n");
    check(Unavailable::outcome_unknown, 503, "Retry-After: 1\r\n");
    check(RetryLater{ApiError::too_many_requests, std::chrono::seconds(7)}, 429,
          "Retry-After: 7\r\n");
    check(Rejection{Refusal::plan_not_found}, 404, "");
    check(ImpossibleMatch{}, 412, "");
    check(header_problem("If-Match", FieldProblem::not_a_revision), 400, "");
}

TEST_CASE("only a revision that the ledger found stale is a reason to try again") {
    CHECK(is_refusal(Rejection{Refusal::stale_revision}, Refusal::stale_revision));
    CHECK_FALSE(is_refusal(Rejection{Refusal::plan_not_found}, Refusal::stale_revision));
    CHECK_FALSE(is_refusal(ImpossibleMatch{}, Refusal::stale_revision));
}

TEST_CASE("a change is held to the current revision only if If-Match names it") {
    AdminChange change{.command = DeletePlan{}, .remarks = {}, .current_revision = 7};
    std::vector<Header> headers{{"If-Match", "*"}};
    Request request;
    request.headers = headers;
    CHECK_FALSE(is_conditional(request, {}));
    CHECK(is_conditional(request, 0));
    CHECK_FALSE(required_revision(request, change));

    headers.front().value = R"("3", "7")";
    CHECK(is_conditional(request, {}));
    CHECK(required_revision(request, change) == 7U);
    change.current_revision = 8;
    CHECK_FALSE(required_revision(request, change));
    change.revision = 3;
    CHECK(required_revision(request, change) == 3U);
}

}  // namespace keyledger::door_test
