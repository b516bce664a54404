// Sessions of the customer portal: what a company may ask for, and what their tokens say.

#include "http/verify/portal_session.hpp"

#include "http/api/portal/portal_settings.hpp"

#include <catch2/catch.hpp>

#include <optional>
#include <string>

namespace keyledger::portal_session_test {
namespace {

using namespace std::chrono_literals;

constexpr Timestamp now{Duration(1'800'000'000'000)};

}  // namespace

TEST_CASE("a session has no bounds but those that are given") {
    const Parsed<PortalSession> plain = parse_portal_session(R"({"owner": " Customer-42 "})", now);
    REQUIRE(plain);
    CHECK(plain->bounds.owner == "Customer-42");
    CHECK((plain->bounds.may_create && plain->bounds.may_rotate && plain->bounds.may_revoke));
    CHECK((plain->bounds.scopes.empty() && plain->bounds.resources.empty()));
    CHECK(plain->ends == now + 30min);
    CHECK_FALSE(parse_portal_session("{}", now));
    CHECK_FALSE(parse_portal_session(R"({"owner": "x", "scopes": []})", now));
}

TEST_CASE("a session's text says all of it") {
    Parsed<PortalSession> asked = parse_portal_session(
        R"({"owner": "Ñandú \"42\"\\", "person": "ana@example.com", "rights": ["revoke"],
            "scopes": ["agents:read"], "environments": ["live"], "keysMax": 20, "locale": "es",
            "resources": [{"kind": "agent", "id": "a/1", "label": "Soporte"},
                          {"kind": "agent", "id": "a/2"}, null], "expiresIn": "5m"})",
        now);
    REQUIRE(asked);
    asked->workspace = "acme";
    asked->by.uuid[3] = 7;
    asked->revision = 3;
    const std::optional<PortalSession> read = portal_session_in(to_json(*asked));
    REQUIRE(read);
    CHECK(to_json(*read) == to_json(*asked));
    CHECK(read->bounds.owner == "Ñandú \"42\"\\");
    CHECK((!read->bounds.may_create && !read->bounds.may_rotate && read->bounds.may_revoke));
    CHECK(read->bounds.scopes == std::vector<std::string>{"agents:read"});
    CHECK(read->bounds.environments == std::vector<std::string>{"live"});
    REQUIRE(read->bounds.resources.size() == 3);
    CHECK(read->bounds.resources[0] == Resource{.kind = "agent", .id = "a/1"});
    CHECK_FALSE(read->bounds.resources[2]);
    CHECK(read->labels == std::vector<std::string>{"Soporte", "a/2", ""});
    CHECK(read->bounds.keys_max == 20);
    CHECK((read->workspace == "acme" && read->revision == 3 && read->by == asked->by));
    CHECK((read->ends == now + 5min && read->person == "ana@example.com" && read->locale == "es"));
    CHECK_FALSE(portal_session_in(R"({"owner": "x"})"));
}

TEST_CASE("an origin that may frame the portal can stand in a header") {
    CHECK(parse_frame_origin("https://App.Example.com/") == "https://app.example.com");
    CHECK(parse_frame_origin("https://*.example.com:8443") == "https://*.example.com:8443");
    CHECK(parse_frame_origin("http://localhost:3000") == "http://localhost:3000");
    for (const char* wrong :
         {"", "*", "https://", "https://*", "https://*.com", "http://example.com", "https://a b",
          "https://a.example.com/x", "https://a;b", "https://a.example.com:", "https://a:65536",
          "https://a:1e3", "https://a..b", "https://.a", "https://u@a", "'none'"}) {
        CAPTURE(wrong);
        CHECK_FALSE(parse_frame_origin(wrong));
    }
}

}  // namespace keyledger::portal_session_test
