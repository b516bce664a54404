// Which format replay finds, and what may be written while nodes run programs of several ages.

#include "ledger/policy/key_change.hpp"
#include "tests/support/given.hpp"
#include "tests/support/limit_commands.hpp"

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

Given old_ledger(std::vector<Draft> facts) {
    return Given(std::move(facts), ledger_format_oldest);
}

// Three that vote and an edge, all of them with the oldest program.
Given older_cluster() {
    return old_ledger({made(document("system")), made(document("acme")), stated(node(1)),
                       started(1, 1), stated(node(2)), stated(node(3)), stated(node(4, true)),
                       started(2, 1), started(3, 1), started(4, 1)});
}

CreatePlan plan_with_overage() {
    return {"acme", "pro", {.quota = QuotaLimit{.limit = 10, .window = {}, .overage = 5}}};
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

TEST_CASE("replay gives a node that is alone format 2 from its first start on") {
    Given ledger = old_ledger({made(document("system"))});
    CHECK(agreed(ledger) == 1);
    ledger.and_given(dawn, started(1, 2));
    CHECK(agreed(ledger) == 2);
}

TEST_CASE("replay finds format 2 once the last member reads it, voter or edge") {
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

TEST_CASE("replay finds a later format in the first event that needs it") {
    Given ledger = older_cluster();
    ledger.and_given(dawn, made(new_key(1)));
    for (const std::uint64_t id : {1U, 2U, 3U, 4U}) ledger.and_given(dawn, started(id, 5, 2));
    CHECK(agreed(ledger) == 2);
    KeyChanged bound = difference({}, {.resource = Resource{"agent", "1"}});
    bound.key = key_id(1);
    CHECK(agreed(ledger.and_given(dawn, of_key(1, bound))) == 3);
    CHECK(agreed(ledger.and_given(dawn, stated(TokenKeySet{digest_of(1)}))) == 4);
    CHECK(agreed(ledger.and_given(dawn, stated(FormatRaised{}))) == 5);
    CHECK(ledger.ledger().replayed().state.formats == ledger.ledger().view.state.formats);
}

TEST_CASE("an older node that is removed holds nobody back any more") {
    Given ledger = older_cluster();
    for (const std::uint64_t id : {1U, 2U, 4U}) ledger.and_given(dawn, started(id, 2, 2));
    CHECK(agreed(ledger) == 1);
    CHECK(agreed(ledger.and_given(dawn, stated(NodeRemoved{3}))) == 2);
}

TEST_CASE("a member that has not started yet may be of the oldest program") {
    Given ledger = old_ledger({made(document("system")), stated(node(1)), stated(node(2))});
    CHECK(agreed(ledger.and_given(dawn, started(1, 2))) == 1);
    CHECK(agreed(ledger.and_given(dawn, started(2, 3))) == 2);
    CHECK(agreed(ledger.and_given(dawn, stated(node(3)))) == 2);
}

TEST_CASE("below format 6 nothing is decided but the move, which waits for no node or edge") {
    const std::uint32_t format = GENERATE(1U, 2U, 3U, 4U, 5U);
    const EdgeStarted edge{edge_number(digest_of(7)), 1, {key_id(7).uuid}, digest_of(7)};
    const EdgeGroupSet group{
        .group = edge.group, .name = "eu", .workspaces = {"acme"}, .token = digest_of(7)};
    Given ledger({made(document("system")), made(document("acme")), made(new_key(1)),
                  stated(node(1)), stated(node(2)), stated(node(3)), started(1, 1), started(2, 1)},
                 format);
    if (format >= EdgeStarted::event_kind.format)
        ledger.and_given(dawn, stated(group)).and_given(dawn, stated(edge));
    const std::vector<Command> commands{new_key(2), check_of(1, 1), RecordStart{{1, 2, "1"}},
                                        RecordStop{{2, 1}}, RemoveNode{3}, RevokeKey{key_id(1)}};
    for (const Command& command : commands) ledger.when(command).then(Refusal::upgrade_unfinished);
    ledger.when(RaiseFormat{7}).then(Refusal::upgrade_unfinished);
    CHECK(agreed(ledger) == format);

    ledger.when(RaiseFormat{GENERATE(5U, 6U)}).then(FormatRaised{6});
    CHECK(agreed(ledger) == 6);
    ledger.when(RaiseFormat{6}).then_nothing();
    for (const Command& command : commands) CHECK(ledger.when(command).result());
}

TEST_CASE("a new ledger begins with a start, and then takes its format") {
    const std::uint32_t format = GENERATE(ledger_format_oldest_written, ledger_format_newest);
    Given ledger = old_ledger({});
    const CreateWorkspace system{document("system")};
    ledger.when(system).then(Refusal::upgrade_unfinished);
    const LedgerStarted start{1, 1, version_with_format("1", format)};
    ledger.when(RecordStart{start}).then(start);
    ledger.when(system).then(Refusal::upgrade_unfinished);
    ledger.when(RecordStart{{1, 2, start.version}}).then(Refusal::upgrade_unfinished);
    ledger.when(RaiseFormat{format}).then(FormatRaised{format});
    CHECK(ledger.ledger().view.formats().requests_since.seq == 1);
    CHECK(ledger.when(system).result());
    CHECK(agreed(ledger) == format);
}

TEST_CASE("a ledger stays in format 6 until all nodes read 7, and overage or a request moves it") {
    Given ledger = older_cluster();
    REQUIRE(ledger.when(RaiseFormat{}).result());
    for (const std::uint64_t id : {1U, 2U, 3U}) ledger.and_given(dawn, started(id, 7, 2));
    ledger.and_given(dawn, started(4, 6, 2));
    SetCustomer customer{"acme", "ada", bit_of(Setting::quota)};
    REQUIRE(ledger.when(customer).result());
    customer.settings.quota = plan_with_overage().terms.quota;
    const Rejection too_early{Refusal::upgrade_unfinished, "/quota/overage"};
    ledger.when(plan_with_overage()).then(too_early);
    ledger.when(customer).then(too_early);
    ledger.when(RaiseFormat{7}).then(Refusal::upgrade_unfinished);
    ledger.and_given(dawn, started(4, 7, 3));
    REQUIRE(ledger.when(CreateWorkspace{document("plain")}).result());
    CHECK(agreed(ledger) == 6);
    SECTION("by a plan") {
        REQUIRE(ledger.when(plan_with_overage()).result());
    }
    SECTION("by a customer") {
        REQUIRE(ledger.when(customer).result());
    }
    SECTION("on request") {
        ledger.when(RaiseFormat{7}).then(FormatRaised{7});
    }
    CHECK(agreed(ledger) == 7);
    // A node that is still joining doesn't take the format away.
    ledger.and_given(dawn, stated(node(5)));
    CHECK(ledger.when(customer).result());
}

TEST_CASE("a key's past waits until all nodes read format 8, and then moves the ledger") {
    Given ledger = older_cluster();
    REQUIRE(ledger.when(RaiseFormat{}).result());
    for (const std::uint64_t id : {1U, 2U, 3U}) ledger.and_given(dawn, started(id, 8, 2));
    ledger.and_given(dawn, started(4, 7, 2));
    CreateKey key = new_key(9);
    key.origin = Origin::imported;
    key.past = KeyPast{.hint = "sk_3ZsK"};
    const ImportKeys import{.workspace = key.workspace, .keys = {key}};
    ledger.when(import).then(Rejection{Refusal::upgrade_unfinished, "/items/0/hint"});
    ledger.and_given(dawn, started(4, 8, 3));
    REQUIRE(ledger.when(import).result());
    CHECK(agreed(ledger) == 8);
}

TEST_CASE("what a node's earlier ledger was read by does not count once it is alone") {
    Given ledger = given(made(document("system")), started(1, 6));
    ledger.when(RaiseFormat{7}).then(Refusal::upgrade_unfinished);
    ledger.and_given(dawn, started(2, 7)).when(RaiseFormat{7}).then(FormatRaised{7});
}

TEST_CASE("a node that can't read the ledger does not become a member") {
    Given ledger = given(made(document("system")), stated(node(1)));
    ledger.when(AddNode{node(3), 5}).then(Refusal::node_too_old);
    ledger.when(AddNode{node(3), 6}).then(node(3));
    ledger.when(AddNode{node(4), 7}).then(node(4));
    // Who adds it by hand does not know: the node itself is then told.
    ledger.when(AddNode{node(5)}).then(node(5));
}

}  // namespace keyledger::node_formats_test
