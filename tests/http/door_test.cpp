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
