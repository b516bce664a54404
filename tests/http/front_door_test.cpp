// What a node answers before it can answer anything.

#include "http/front_door.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger::front_door_test {
namespace {

Request get(std::string_view path, std::string_view query = "") {
    Request request;
    request.path = path;
    request.query = query;
    return request;
}

Response answered(FrontDoor& door, const Request& request) {
    Response response;
    CHECK_FALSE(door.answer(request, response));
    return response;
}

// Answers all with its own status.
class Inside final : public Service {
public:
    std::size_t body_bytes_max(const Request&) const override { return 7; }
    Later answer(const Request&, Response& response) override {
        response.status = 204;
        return {};
    }
    void refuse(TransportFault, const Request&, Response& response) override {
        response.status = 205;
    }
};

}  // namespace

TEST_CASE("a node that starts lives, is not ready, and asks all others to wait") {
    FrontDoor door;
    CHECK(answered(door, get("/livez")).status == 200);
    CHECK(answered(door, get("/readyz")).status == 503);
    CHECK(answered(door, get("/readyz", "verbose")).body ==
          R"({"ready":false,"reason":"starting","checks":{"started":false}})");
    for (const char* path : {"/v1/keys", "/v1/authorize/acme", "/metrics", "/nowhere"}) {
        const Response response = answered(door, get(path));
        CHECK(response.status == 503);
        CHECK(response.headers.find("Retry-After: 1") != std::string::npos);
        CHECK(response.headers.find("X-Request-Id: ") != std::string::npos);
    }
    CHECK(door.body_bytes_max(get("/v1/keys")) == 0);
    Response refused;
    door.refuse(TransportFault::too_slow, get("/"), refused);
    CHECK(refused.status == 408);
}

TEST_CASE("once it has started its application answers") {
    FrontDoor door;
    Inside inside;
    door.open(inside);
    CHECK(answered(door, get("/readyz")).status == 204);
    Request begun_before = get("/v1/verify");
    begun_before.body_discarded = true;
    CHECK(answered(door, begun_before).status == 503);
    CHECK(door.body_bytes_max(get("/v1/keys")) == 7);
    Response refused;
    door.refuse(TransportFault::too_slow, get("/"), refused);
    CHECK(refused.status == 205);
}

}  // namespace keyledger::front_door_test
