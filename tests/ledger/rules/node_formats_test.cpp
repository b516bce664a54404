// Which events may be written while the nodes of a cluster run programs of several ages.

#include "tests/support/given.hpp"

namespace keyledger::node_formats_test {
namespace {

NodeAdded node(std::uint64_t id, bool edge = false) {
    const std::string name = "node-" + std::to_string(id);
    return {.node = id, .peer = name + ":7421", .api = "http://" + name + ":7420", .edge = edge};
}

Draft stated(EventBody body) {
    return {.workspace = std::string(system_slug),
            .stream = {.kind = StreamKind::ledger, .key = {}},
            .body = std::move(body)};
}

Draft started(std::uint64_t id, std::uint32_t format, std::uint64_t boot = 1) {
    return stated(
        LedgerStarted{.node = id, .boot = boot, .version = version_with_format("0.1.0", format)});
}

std::uint32_t agreed(Given& ledger) {
    return ledger.ledger().view.formats().agreed;
}

CreateKey leased_key(std::uint32_t number) {
    CreateKey command = new_key(number);
    command.settings.quota = QuotaLimit{.limit = 5000, .window = {}, .lease = true};
    return command;
}

// Three that vote and an edge, all of them with the oldest program.
Given older_cluster() {
    return given(made(document("system")), made(document("acme")), stated(node(1)), started(1, 1),
                 stated(node(2)), stated(node(3)), stated(node(4, true)), started(2, 1),
                 started(3, 1), started(4, 1));
}

}  // namespace

TEST_CASE("a version says up to which format its program goes, and an older one says nothing") {
    CHECK(version_with_format("0.1.0", 1) == "0.1.0");
    CHECK(version_with_format("0.1.0", 2) == "0.1.0+format.2");
    CHECK(version_with_format("0.1.0", 3) == "0.1.0+reads.3+format.2");
    CHECK(format_in_version("0.1.0+format.2") == 2);
    CHECK(format_in_version("0.1.0+reads.3+format.2") == 3);
    CHECK(format_in_version("0.1.0+reads.x+format.2") == 2);
    CHECK(format_in_version("0.1.0+format.4294967295") == 4294967295);
    for (const char* version : {"", "0.1.0", "0.1.0+format.", "0.1.0+format.0", "0.1.0+format.1",
                                "0.1.0+format.2x", "0.1.0+format.-2", "0.1.0+format.4294967296"}) {
        INFO(version);
        CHECK(format_in_version(version) == 1);
    }
}

TEST_CASE("a node that is alone writes all that it can from its first start on") {
    Given ledger = given(made(document("system")));
    CHECK(agreed(ledger) == 1);
    ledger.and_given(dawn, started(1, 2));
    CHECK(agreed(ledger) == 2);
}

TEST_CASE("what is newer is written once the last member reads it, voter or edge") {
    Given ledger = older_cluster();
    for (const std::uint64_t id : {3U, 1U, 2U}) {
        ledger.and_given(dawn, started(id, 2, 2));
        CHECK(agreed(ledger) == 1);
    }
    ledger.and_given(dawn, started(4, 2, 2));
    CHECK(agreed(ledger) == 2);
    CHECK(ledger.ledger().replayed().state.formats == ledger.ledger().view.state.formats);
}

TEST_CASE("a node can go back to the older program until the last one was upgraded") {
    Given ledger = older_cluster();
    for (const std::uint64_t id : {1U, 2U, 3U}) ledger.and_given(dawn, started(id, 2, 2));
    ledger.and_given(dawn, started(2, 1, 3));
    ledger.and_given(dawn, started(4, 2, 2));
    CHECK(agreed(ledger) == 1);
    ledger.and_given(dawn, started(2, 2, 4));
    CHECK(agreed(ledger) == 2);
    ledger.and_given(dawn, started(2, 1, 5));
    CHECK(agreed(ledger) == 2);
    CHECK(ledger.ledger().view.formats().of(2) == 1);
}

TEST_CASE("a ledger takes on format 3 with the first event that needs it") {
    Given ledger = older_cluster();
    ledger.and_given(dawn, made(new_key(1)));
    ChangeKey bind{.key = key_id(1),
                   .changed = 1U << static_cast<unsigned>(Setting::resource),
                   .settings = {}};
    bind.settings.resource = Resource{"agent", "1"};
    for (const std::uint64_t id : {1U, 2U, 3U}) ledger.and_given(dawn, started(id, 3, 2));
    ledger.when(bind).then(Rejection{Refusal::upgrade_unfinished, "/resource"});
    ledger.and_given(dawn, started(4, 3, 2));
    CHECK(agreed(ledger) == 2);
    ledger.and_given(dawn, started(2, 2, 3));  // the way back is open
    ledger.when(bind).then(Rejection{Refusal::upgrade_unfinished, "/resource"});
    ledger.and_given(dawn, started(2, 3, 4));
    REQUIRE(ledger.when(bind).result());
    CHECK(agreed(ledger) == 3);
    CHECK(ledger.ledger().replayed().state.formats == ledger.ledger().view.state.formats);
    ledger.when(AddNode{node(5), 2}).then(Refusal::node_too_old);
    // A node that is still joining doesn't take the format away.
    ledger.and_given(dawn, stated(node(5)));
    bind.settings.resource = Resource{"agent", "2"};
    CHECK(ledger.when(bind).result());
}

TEST_CASE("a ledger stays in format 5 until tokenFrom or the operator moves it") {
    Given ledger = older_cluster();
    for (const std::uint64_t id : {1U, 2U, 3U}) ledger.and_given(dawn, started(id, 6, 2));
    ledger.and_given(dawn, started(4, 5, 2));
    REQUIRE(ledger.when(RaiseFormat{}).result());
    WorkspaceDocument migrated = document("kong");
    migrated.token_from = {{.header = "apikey"}};
    ledger.when(CreateWorkspace{migrated})
        .then(Rejection{Refusal::upgrade_unfinished, "/tokenFrom"});
    ledger.when(RaiseFormat{6}).then(Refusal::upgrade_unfinished);
    ledger.and_given(dawn, started(4, 6, 3));
    REQUIRE(ledger.when(RaiseFormat{}).result());
    REQUIRE(ledger.when(CreateWorkspace{document("plain")}).result());
    CHECK(agreed(ledger) == 5);
    SECTION("by the field") {
        REQUIRE(ledger.when(CreateWorkspace{migrated}).result());
    }
    SECTION("on request") {
        REQUIRE(ledger.when(RaiseFormat{6}).result());
    }
    CHECK(agreed(ledger) == 6);
}

TEST_CASE("what a node's earlier ledger was read by does not count once it is alone") {
    Given ledger = given(made(document("system")), made(document("acme")), made(new_key(1)));
    ledger.and_given(dawn, started(1, 1));
    ledger.and_given(dawn, started(2, 3));
    ChangeKey delay{.key = key_id(1),
                    .changed = 1U << static_cast<unsigned>(Setting::not_before),
                    .settings = {}};
    delay.settings.not_before = noon;
    REQUIRE(ledger.when(delay).result());
    CHECK(agreed(ledger) == 3);
}

TEST_CASE("an older node that is removed holds nobody back any more") {
    Given ledger = older_cluster();
    for (const std::uint64_t id : {1U, 2U, 4U}) ledger.and_given(dawn, started(id, 2, 2));
    CHECK(agreed(ledger) == 1);
    ledger.when(RemoveNode{3});
    CHECK(agreed(ledger) == 2);
}

TEST_CASE("a member that has not started yet may be of the oldest program") {
    Given ledger = given(made(document("system")), stated(node(1)), stated(node(2)));
    ledger.and_given(dawn, started(1, 2));
    CHECK(agreed(ledger) == 1);
    ledger.and_given(dawn, started(2, 3));
    CHECK(agreed(ledger) == 2);
    ledger.when(AddNode{node(3)});
    CHECK(agreed(ledger) == 2);
}

TEST_CASE("a node that can't read the ledger does not become a member") {
    Given ledger = given(made(document("system")), stated(node(1)));
    ledger.when(AddNode{node(2), 1}).then(node(2));
    ledger.when(RemoveNode{2});
    ledger.and_given(dawn, started(1, 2));
    ledger.when(AddNode{node(3), 1}).then(Refusal::node_too_old);
    ledger.when(AddNode{node(3), 2}).then(node(3));
    ledger.when(AddNode{node(4), 3}).then(node(4));
    // Who adds it by hand does not know: the node itself is then told.
    ledger.when(AddNode{node(5)}).then(node(5));
}

TEST_CASE("no quota can be leased before all nodes read what says so") {
    Given ledger = older_cluster();
    const Rejection refused{Refusal::upgrade_unfinished, "/quota/lease"};
    ledger.when(leased_key(1)).then(refused);
    ledger.when(ImportKeys{.workspace = "acme", .keys = {new_key(2), leased_key(3)}})
        .then(Rejection{Refusal::upgrade_unfinished, "/items/1/quota/lease"});
    CreateKey exact = leased_key(1);
    exact.settings.quota->lease = false;
    REQUIRE(ledger.when(exact).result());
    ChangeKey change{
        .key = key_id(1), .changed = 1U << static_cast<unsigned>(Setting::quota), .settings = {}};
    change.settings.quota = leased_key(1).settings.quota;
    ledger.when(change).then(refused);
    for (const std::uint64_t id : {1U, 2U, 3U, 4U}) ledger.and_given(dawn, started(id, 2, 2));
    REQUIRE(ledger.when(change).result());
    REQUIRE(ledger.when(asked(LeaseQuota{key_id(1), {2, 2, 1}, 100})).result()->events.size() == 1);
}

TEST_CASE("a quota that may be leased is spent as any other while older nodes are there") {
    // As a ledger has it whose programs did not yet say what they read.
    Given ledger = older_cluster();
    ledger.and_given(dawn, made(leased_key(1)));
    ledger.when(asked(LeaseQuota{key_id(1), {2, 1, 1}, 100})).then_nothing();
    UseKey use;
    use.digest = digest_of(1);
    CHECK(ledger.when(asked(use)).result()->use.remaining(Limit::quota) == 4999);
}

}  // namespace keyledger::node_formats_test
