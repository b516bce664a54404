#include "ledger/decide/decide_workspaces.hpp"

#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

#include <functional>

namespace keyledger {

namespace {

using namespace std::chrono_literals;

WorkspaceDocument renamed(std::string slug) {
    WorkspaceDocument after = document(std::move(slug));
    after.name = "Acme Industries";
    return after;
}

WorkspaceDocument without_test() {
    WorkspaceDocument after = document("acme");
    after.environments.pop_back();
    return after;
}

// Whether a document has at least that many members.
struct AnyMember {
    template <class Value>
    operator Value() const {
        return {};
    }
};
template <class... Values>
constexpr bool has_members(std::size_t count) {
    if constexpr (requires { WorkspaceDocument{Values{}...}; })
        return sizeof...(Values) == count || has_members<Values..., AnyMember>(count);
    return false;
}
static_assert(has_members(workspace_table.size()) && !has_members(workspace_table.size() + 1),
              "Each member of WorkspaceDocument needs a row in workspace_table.");

CreateKey in_test(std::uint32_t number) {
    CreateKey command = new_key(number);
    command.environment = "test";
    return command;
}

}  // namespace

TEST_CASE("creating a workspace states its document") {
    given().when(CreateWorkspace{document("acme")}).then(WorkspaceCreated{document("acme")});
}

TEST_CASE("two workspaces share a prefix but no slug") {
    given(made(document("acme")))
        .when(CreateWorkspace{document("acme")})
        .then(Rejection{Refusal::slug_taken, "/slug", {"acme"}});
    given(made(document("acme")))
        .when(CreateWorkspace{document("other")})
        .then(WorkspaceCreated{document("other")});
}

TEST_CASE("changing a workspace states the old document and the new one") {
    given(made(document("acme")))
        .when(ChangeWorkspace{renamed("acme"), 1})
        .then(WorkspaceChanged{document("acme"), renamed("acme")});
}

TEST_CASE("changing a workspace to what it is, is no event") {
    given(made(document("acme"))).when(ChangeWorkspace{document("acme"), 1}).then_nothing();
}

TEST_CASE("a workspace that does not exist can't be changed") {
    given()
        .when(ChangeWorkspace{document("acme"), 0})
        .then(Rejection{Refusal::workspace_not_found, "", {"acme"}});
}

TEST_CASE("a change that was merged with an older document is refused, and can be merged again") {
    Given ledger = given(made(document("acme")));
    REQUIRE(ledger.when(ChangeWorkspace{renamed("acme"), 1}).result());
    ledger.when(ChangeWorkspace{document("acme"), 1}).then(Refusal::stale_revision);
    ledger.when(ChangeWorkspace{document("acme"), 3}).then(Refusal::stale_revision);
    ledger.when(ChangeWorkspace{document("acme"), 2})
        .then(WorkspaceChanged{renamed("acme"), document("acme")});
}

TEST_CASE("a change of a workspace that names another revision is refused") {
    Given ledger = given(made(document("acme")));
    Submission submission = asked(ChangeWorkspace{renamed("acme"), 1});
    submission.if_match = 2;
    ledger.when(submission).then(Refusal::stale_revision);
    submission.if_match = 1;
    CHECK(ledger.when(submission).result());
}

TEST_CASE("the keys of a workspace do not make its revision stale") {
    Given ledger = given(made(document("acme")), made(new_key(1)), made(document("other")));
    ledger.when(ChangeWorkspace{renamed("acme"), 1})
        .then(WorkspaceChanged{document("acme"), renamed("acme")});
    CHECK(ledger.ledger().view.workspaces.at("acme").revision == 2);
    CHECK(ledger.ledger().view.workspaces.at("other").revision == 1);
}

TEST_CASE("an environment that keys stand in can't be dropped, but one without can") {
    const Rejection in_use{Refusal::environment_in_use, "/environments", {"test"}};
    const ChangeWorkspace drop{without_test(), 1};
    given(made(document("acme")), made(new_key(1)))
        .when(drop)
        .then(WorkspaceChanged{document("acme"), without_test()});
    given(made(document("acme")), made(in_test(1))).when(drop).then(in_use);
    given(made(document("acme")), made(in_test(1)), of_key(1, KeySuspended{key_id(1)}))
        .when(drop)
        .then(in_use);
    CreateKey expired = in_test(1);
    expired.settings.expires_at = dawn;
    given(made(document("acme")), made(expired)).when(drop).then(in_use);
    given(made(document("acme")), made(in_test(1)), of_key(1, KeyRevoked{key_id(1)}))
        .when(drop)
        .then(WorkspaceChanged{document("acme"), without_test()});
    // Another workspace's keys are none of its own.
    given(made(document("acme")), made(document("other")),
          [] {
              CreateKey other = in_test(1);
              other.workspace = "other";
              return made(other);
          }())
        .when(drop)
        .then(WorkspaceChanged{document("acme"), without_test()});
}

TEST_CASE("an environment with keys may change its tag and its limit") {
    WorkspaceDocument after = document("acme");
    after.environments[0].tag = "prod";
    after.environments[0].rate_limit = RateLimit{.limit = 300, .window = 1min};
    given(made(document("acme")), made(new_key(1)))
        .when(ChangeWorkspace{after, 1})
        .then(WorkspaceChanged{document("acme"), after});
}

TEST_CASE("of system only its name and its language can be changed") {
    const std::string sys(system_slug);
    WorkspaceDocument after = renamed(sys);
    after.locale = Locale::es;
    given(made(document(sys)))
        .when(ChangeWorkspace{after, 1})
        .then(WorkspaceChanged{document(sys), after});
    const std::vector<std::function<void(WorkspaceDocument&)>> changes{
        [](WorkspaceDocument& changed) { changed.prefix = "x"; },
        [](WorkspaceDocument& changed) {
            changed.environments.push_back({"dev", "dev", {}});
        },
        [](WorkspaceDocument& changed) {
            changed.environments[0].rate_limit = RateLimit{.limit = 1, .window = 1min};
        },
        [](WorkspaceDocument& changed) {
            changed.scopes = {{"leads:read", ""}};
        },
        [](WorkspaceDocument& changed) { changed.empty_scopes = EmptyScopes::all; },
        [](WorkspaceDocument& changed) { changed.on_stale = OnStale::serve; },
        [](WorkspaceDocument& changed) { changed.errors.emplace(); },
    };
    for (const auto& change : changes) {
        WorkspaceDocument changed = after;
        change(changed);
        given(made(document(sys)))
            .when(ChangeWorkspace{changed, 1})
            .then(Rejection{Refusal::workspace_reserved});
    }
}

TEST_CASE("a document over its limit is refused, when it is made and when it is changed") {
    WorkspaceDocument large = document("acme");
    large.errors.emplace();
    large.errors->body = std::string(workspace_bytes_max, 'x');
    const auto made_large = given().when(CreateWorkspace{large}).result();
    REQUIRE_FALSE(made_large);
    CHECK(made_large.error().refusal == Refusal::document_too_large);
    CHECK(made_large.error().arguments.front().ends_with(" > 32400"));
    const auto changed = given(made(document("acme"))).when(ChangeWorkspace{large, 1}).result();
    REQUIRE_FALSE(changed);
    CHECK(changed.error() == made_large.error());
    large.errors->body.resize(workspace_bytes_max / 2);
    CHECK(given(made(document("acme"))).when(ChangeWorkspace{large, 1}).result());
}

TEST_CASE("a workspace has the format of its latest field, even among older fields") {
    struct Change {
        std::uint32_t format;
        std::string field;
        void (*make)(WorkspaceDocument&);
    };
    // clang-format off
    const std::vector<Change> changes{
        {3, "portal", [](auto& d) { d.portal.emplace().origins = {"https://app.example.com"}; }},
        {3, "maxKeyLifetime", [](auto& d) { d.max_key_lifetime = 1h; }},
        {4, "portal", [](auto& d) { d.portal->brand = {{"color", "#5b3df5"}}; }},
        {4, "portal", [](auto& d) { d.portal->max_grace = 1h; }},
        {4, "portal", [](auto& d) { d.portal->texts = {{"en.leads:read", "Read"}}; }},
        {4, "derivedTokens", [](auto& d) { d.max_token_lifetime = 1h; }},
        {4, "suspendUnusedAfter", [](auto& d) { d.suspend_unused_after = 24h; }},
        {5, "staleFor", [](auto& d) { d.stale_for = 1h; }},
        {5, "defaultPlan", [](auto& d) { d.default_plan = "free"; }},
        {5, "requireCustomer", [](auto& d) { d.require_customer = true; }},
        {5, "resourceScopes", [](auto& d) { d.resource_scopes = {{"agent", {"*"}}}; }},
        {6, "portal", [](auto& d) { d.portal->statements = false; }},
        {6, "environments", [](auto& d) { d.environments[0].is_free = true; }},
        {6, "tokenFrom", [](auto& d) { d.token_from = {{.header = "apikey"}}; }},
        {6, "meters", [](auto& d) { d.meters = {{"emails", {}}}; }},
        {8, "requireCustomer", [](auto& d) { d.require_customer.reset(); }},
    };
    // clang-format on
    for (const WorkspaceField& row : workspace_table)
        if (row.format > ledger_format_oldest)
            CHECK(std::ranges::count(changes, row.name, &Change::field) > 0);
    CHECK(format_of(WorkspaceCreated{document("acme")}) == ledger_format_oldest);
    for (const auto& [format, name, make] : changes) {
        INFO(name << " of format " << format);
        WorkspaceDocument after = document("acme");
        for (const Change& older : changes)
            if (older.format < format) older.make(after);
        make(after);
        CHECK(format_of(WorkspaceCreated{after}) == format);
        CHECK(format_of(WorkspaceChanged{document("acme"), after}) == format);
        CHECK(format_of(WorkspaceChanged{after, document("acme")}) == format);
    }
}

}  // namespace keyledger
