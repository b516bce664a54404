#include "http/api/keys/own_names.hpp"

#include "http/api/keys/key_bodies.hpp"
#include "http/api/workspaces/workspace_body.hpp"
#include "tests/http/faults.hpp"

namespace keyledger { namespace {

using Problem = FieldProblem;

WorkspaceDocument agents() {
    WorkspaceDocument workspace;
    workspace.environments = {{"production", "sk", {}}, {"dev", "dev", {}}};
    workspace.errors.emplace();
    workspace.errors->names = {
        {"401", "unauthorized"}, {"scopes", "permissions"}, {"resource.agent", "agentId"}};
    return workspace;
}

Parsed<CreateKeyBody> parse(std::string_view body, const WorkspaceDocument& workspace = agents()) {
    OwnNames names(workspace);
    return parse_create_key(body, names, {});
}

TEST_CASE("a key is made by the names that its workspace publishes") {
    const auto bound =
        parse(R"({"name":"Producción","permissions":["agents:read"],"agentId":"agent_1"})");
    CHECK(blames_of(bound).empty());
    REQUIRE(bound);
    CHECK(bound->command.scopes == std::vector<std::string>{"agents:read"});
    CHECK(bound->command.settings.resource == Resource{"agent", "agent_1"});
    CHECK(bound->command.environment == "production");
    const auto free = parse(R"({"name":"x","permissions":[],"agentId":null,"environment":"dev"})");
    REQUIRE(free);
    CHECK_FALSE(free->command.settings.resource);
    CHECK(free->command.environment == "dev");
    const auto ours = parse(R"({"name":"x","scopes":["a:b"],"resource":{"kind":"agent","id":"1"},)"
                            R"("environment":"dev"})");
    REQUIRE(ours);
    CHECK(ours->command.settings.resource == Resource{"agent", "1"});
}

TEST_CASE("what is wrong is said by the names that were sent") {
    CHECK(blames_of(parse(R"({"name":"x","permissions":["a b"],"agentId":7})")) ==
          sorted({{"/agentId", Problem::not_a_string}, {"/permissions/0", Problem::not_a_scope}}));
    CHECK(blames_of(parse(R"({"name":"x","scopes":[],"permissions":[]})")) ==
          std::vector<Blame>{{"/permissions", Problem::unknown_field}});
    OwnNames names(agents());
    CHECK(names.to_theirs("/scopes/1") == "/scopes/1");
    REQUIRE(parse_create_key(R"({"name":"x","permissions":["a:b"]})", names, {}));
    CHECK(names.to_theirs("/scopes/1") == "/permissions/1");
    CHECK(names.to_theirs("/scopesX") == "/scopesX");
}

TEST_CASE("a workspace that publishes no names has none but ours") {
    CHECK(blames_of(parse(R"({"name":"x","permissions":[]})", {})) ==
          sorted({{"/environment", Problem::missing_field},
                  {"/permissions", Problem::unknown_field},
                  {"/scopes", Problem::missing_field}}));
}

TEST_CASE("a name that a member of a key has already can't be another's") {
    const auto with_names = [](const std::string& names) {
        return parse_workspace(
            R"({"slug":"a","name":"A","prefix":"a","environments":[{"name":"live","tag":"live"}],)"
            R"("errors":{"body":{},"names":{)" +
            names + "}}}");
    };
    CHECK(with_names(R"("scopes":"permissions","resource.agent":"agentId")"));
    CHECK(blames_of(with_names(R"("scopes":"owner")")) ==
          std::vector<Blame>{{"/errors/names/scopes", Problem::not_a_name}});
    CHECK(blames_of(with_names(R"("resource.":"x")")) ==
          std::vector<Blame>{{"/errors/names/resource.", Problem::not_a_code_or_status}});
}

}}  // namespace keyledger
