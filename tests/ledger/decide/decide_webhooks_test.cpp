#include "tests/support/given.hpp"
#include "tests/support/webhook_history.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

// Webhook 1 is for all workspaces, and 2 for `acme`; their events are 3 and 4.
Given ledger_with_webhooks() {
    Given ledger = given(started_newest(), made(document("acme")), made(new_key(1)));
    REQUIRE(ledger.when(new_webhook(1)).result());
    REQUIRE(ledger.when(new_webhook(2, "acme")).result());
    return ledger;
}

TEST_CASE("a webhook begins behind its own event") {
    Given ledger = given(started_newest(), made(document("acme")));
    ledger.when(new_webhook(1, "other")).then(Refusal::workspace_not_found);
    WebhookSet set = new_webhook(1, "acme").webhook;
    set.after = 2;
    ledger.when(new_webhook(1, "acme")).then(set);
    CHECK(ledger.ledger().events.back().envelope.workspace == "acme");
    CHECK((ledger.ledger().replayed().state.webhooks == ledger.ledger().view.state.webhooks));
}

TEST_CASE("there are 50 webhooks at most, and a removed one makes room") {
    Given ledger = ledger_with_webhooks();
    for (std::uint32_t i = 3; i <= webhooks_max; ++i) REQUIRE(ledger.when(new_webhook(i)).result());
    ledger.when(new_webhook(99)).then(Rejection{Refusal::too_many_webhooks, "", {"50"}});
    ledger.when(RemoveWebhook{webhook_id(2)}).then(WebhookSet{webhook_id(2), "acme", "", 0, 0, {}});
    ledger.when(RemoveWebhook{webhook_id(2)}).then(Refusal::webhook_not_found);
    CHECK(ledger.when(new_webhook(99)).result());
}

TEST_CASE("a key that is bound to a workspace has that workspace's webhooks only") {
    Given ledger = ledger_with_webhooks();
    const auto by = [&](const char* workspace, Command command) {
        return ledger.when(asked_by(bound_authority(9, workspace), std::move(command)));
    };
    by("acme", new_webhook(3)).then(Refusal::beyond_authority);
    by("other", new_webhook(3, "acme")).then(Refusal::beyond_authority);
    by("acme", RemoveWebhook{webhook_id(1)}).then(Refusal::webhook_not_found);
    by("other", ChangeWebhook{webhook_id(2), {}, {}, 0}).then(Refusal::webhook_not_found);
    CHECK(by("acme", new_webhook(3, "acme")).result());
    CHECK(by("acme", RemoveWebhook{webhook_id(2)}).result());
}

TEST_CASE("a change of a webhook keeps what it doesn't name, and only `after` restarts it") {
    Given ledger = ledger_with_webhooks();
    const auto webhook = [&] { return ledger.ledger().view.state.webhooks->at(webhook_id(1)); };
    WebhookSet set = new_webhook(1).webhook;
    ledger.when(ChangeWebhook{webhook().id, set.url.value, set.types, {}}).then_nothing();
    set.url = "https://b.example/";
    ledger.when(ChangeWebhook{webhook().id, set.url.value, {}, {}}).then(set);
    CHECK(webhook().start_seq == 3);

    Submission skip = asked(ChangeWebhook{webhook().id, {}, {}, 1000});
    skip.if_match = 1;
    ledger.when(skip).then(Refusal::stale_revision);
    skip.if_match = 2;
    set.after = 6;  // what doesn't exist yet is not skipped
    ledger.when(skip).then(set);
    CHECK(webhook().start_seq == 6);
    CHECK(webhook().created_seq == 3);
}

TEST_CASE("deliveries of a webhook that was restarted or removed meanwhile are not stated") {
    Given ledger = ledger_with_webhooks();
    const DeliveriesStated first{webhook_id(1), 3, 4, {}, {}}, second{webhook_id(2), 4, 4, {}, {}};
    ledger.when(StateDeliveries{first}).then(first);
    ledger.when(ChangeWebhook{webhook_id(1), {}, {}, 0});
    ledger.when(StateDeliveries{first}).then_nothing();
    ledger.when(RemoveWebhook{webhook_id(2)});
    ledger.when(StateDeliveries{second}).then_nothing();
}

TEST_CASE("notices are raised about keys that exist, and only while there is a webhook") {
    const NoticeRaised known{NoticeType::expiring, key_id(1), {noon, 7, 0}};
    const RaiseNotices raise{{{NoticeType::expiring, key_id(5), {}}, known}};
    given(started_newest(), made(document("acme")), made(new_key(1))).when(raise).then_nothing();
    Given ledger = ledger_with_webhooks();
    ledger.when(raise).then(known);
    CHECK(ledger.ledger().events.back().envelope.workspace == "acme");
}

TEST_CASE("ids of webhooks and types of notices are read as they are written") {
    CHECK(parse_webhook_id(to_text(webhook_id(7))) == webhook_id(7));
    CHECK_FALSE(parse_webhook_id(to_text(key_id(7))));
    CHECK_FALSE(parse_webhook_id("wh_"));
    for (const std::string& name : notice_type_names(all_notice_types))
        CHECK(to_text(parse_notice_type(name).value()) == name);
    CHECK_FALSE(parse_notice_type("ping"));
}

}}  // namespace keyledger
