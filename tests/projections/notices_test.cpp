// What the ledger holds about webhooks, and the messages that are made of its events.

#include "projections/indexes/notice_rows.hpp"
#include "projections/notices/notice_feed.hpp"
#include "projections/replay/replay.hpp"
#include "projections/replay/snapshot.hpp"
#include "tests/support/altered_log.hpp"
#include "tests/support/pruned_history.hpp"
#include "tests/support/webhook_history.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

using NoticeNames = std::vector<std::string>;

// Of 20 events from `from` on, without "api_key.".
NoticeNames notice_names_in(const WebhookHistory& ledger, std::uint64_t from) {
    NoticeNames names;
    for (std::uint64_t seq = from; seq < std::min(from + 20, ledger.log.next_seq()); ++seq)
        if (const auto notice = notice_at(seq, ledger.tables, ledger.history))
            names.emplace_back(to_text(notice->type).substr(8));
    return names;
}

std::string notice_body_at(const WebhookHistory& ledger, std::uint64_t seq) {
    return notice_at(seq, ledger.tables, ledger.history).value().body;
}

std::vector<std::uint64_t> fed_seqs(NoticeFeed& feed, const Webhook& webhook, std::uint64_t after) {
    std::vector<std::uint64_t> seqs;
    for (const NoticeLane lane : notice_lanes) {
        for (std::uint64_t read = after;;) {
            const NoticeFeed::Step step = feed.next(webhook, lane, read);
            REQUIRE(step.status.has_value());
            if (step.notice) seqs.push_back(step.notice->seq);
            if (std::exchange(read, step.read) == step.read) break;
        }
    }
    std::ranges::sort(seqs);
    return seqs;
}

TEST_CASE("webhooks come back from a snapshot") {
    WebhookHistory ledger;
    ledger.add(new_webhook(1));
    ledger.add(new_webhook(2, "acme", bit_of(NoticeType::revoked)));
    ledger.clock.set(noon);
    ledger.add(ChangeWebhook{webhook_id(2), "https://b.example/", {}, 1});
    SnapshotWriter writer(ledger.tables);
    while (const auto row = writer.next()) REQUIRE(ledger.log.put({*row}).has_value());
    const std::uint64_t base = ledger.add(RemoveWebhook{webhook_id(1)});

    Tables restored;
    const RestoreResult result = restore(ledger.log, restored, Rebuild::if_needed);
    REQUIRE_FALSE(result.damage);
    CHECK(result.restored.snapshot == base);
    CHECK(restored.webhooks()->size() == 1);
    CHECK(difference(ledger.tables, restored) == "");
}

TEST_CASE("rows say how far a webhook has come since it last started") {
    WebhookHistory ledger;
    const WebhookId id = webhook_id(1);
    const std::uint64_t start = ledger.add(new_webhook(1));
    const auto stated_now = [&] { return stated_deliveries(ledger.log, ledger.webhook(1)); };
    CHECK((stated_now() == DeliveriesStated{id, start, start, {}, {}}));
    ledger.add(StateDeliveries{{id, start, 20, {11, 12}, {5, 6}}});
    ledger.add(StateDeliveries{{id, start, 30, {12}, {11}}});
    CHECK((stated_now() == DeliveriesStated{id, start, 30, {12}, {}}));
    CHECK(given_up_notices(ledger.log, ledger.webhook(1), 2) == std::vector<std::uint64_t>{6, 11});

    const std::uint64_t again = ledger.add(ChangeWebhook{id, {}, {}, 1});
    CHECK((stated_now() == DeliveriesStated{id, again, 1, {}, {}}));
    CHECK(given_up_notices(ledger.log, ledger.webhook(1), 100).empty());
}

TEST_CASE("rows hold the newest notice of each type about each key") {
    WebhookHistory ledger;
    ledger.add(new_webhook(1));
    ledger.add(new_key(1));
    ledger.add(RaiseNotices{{{NoticeType::quota_reached, key_id(1), {noon, 80, 5}},
                             {NoticeType::quota_reached, key_id(1), {noon, 100, 5}}}});
    CHECK((announced(ledger.log, {NoticeType::quota_reached, key_id(1), {}}) ==
           NoticeSubject{noon, 100, 5}));
    CHECK_FALSE(announced(ledger.log, {NoticeType::expiring, key_id(1), {}}));
    CHECK_FALSE(announced(ledger.log, {NoticeType::quota_reached, key_id(2), {}}));
}

TEST_CASE("a notice has no name, owner or token, and the same bytes whatever happens later") {
    WebhookHistory ledger;
    CreateKey create = new_key(1);
    create.settings.owner = "ada";
    const std::uint64_t first = ledger.add(create);
    const std::string id = to_text(key_id(1)), created = notice_body_at(ledger, first);
    CHECK(created == R"({"type":"api_key.created","timestamp":"2027-01-15T08:00:00.000Z","seq":)" +
                         std::to_string(first) + R"(,"workspace":"acme","data":{"keyId":")" + id +
                         R"(","hint":"Hint4567","environment":"live","expiresAt":null,)" +
                         R"("url":"/v1/keys/)" + id + R"("}})");

    ChangeKey change{key_id(1), 0b1001, {}};
    change.settings.name = "for ada";
    change.settings.expires_at = noon;
    const std::string changed = notice_body_at(ledger, ledger.add(change));
    CHECK_THAT(changed, Catch::Contains(R"("changed":["name","expiresAt"])"));
    CHECK_THAT(changed, !Catch::Contains("ada"));
    ledger.add(ScopeKey{key_id(1), {"deals:read"}});
    ledger.add(RotateKey{key_id(1), digest_of(2), "NewHint8", {}});
    ledger.add(SuspendKey{key_id(1)});
    ledger.add(ResumeKey{key_id(1)});
    ledger.add(RevokeKey{key_id(1)});
    CHECK(notice_names_in(ledger, 0) == NoticeNames{"created", "updated", "updated", "rotated",
                                                    "suspended", "resumed", "revoked"});
    CHECK(notice_body_at(ledger, first) == created);
    CHECK(notice_body_at(ledger, first + 1) == changed);
}

TEST_CASE("a notice does not show what the very next event did to its key") {
    WebhookHistory ledger;
    const std::uint64_t seq = ledger.add(new_key(1));
    const std::string created = notice_body_at(ledger, seq);
    ledger.add(RotateKey{key_id(1), digest_of(2), "NewHint8", {}});
    CHECK_THAT(notice_body_at(ledger, seq + 1), Catch::Contains("NewHint8"));
    CHECK(notice_body_at(ledger, seq) == created);
}

TEST_CASE("imports and sessions of the console cause no notices") {
    WebhookHistory ledger;
    ledger.add(CreateWorkspace{document(std::string(system_slug))});
    ledger.add(new_admin(9));
    CreateKey imported = new_key(1), customer = new_key(3);
    imported.origin = Origin::imported;
    customer.settings.resource = Resource{"session", "1"};
    OpenSession session;
    session.key = key_id(2);
    session.digest = digest_of(2);
    session.lasts = std::chrono::hours(1);
    const std::uint64_t first = ledger.add(ImportKeys{"acme", {imported}});
    ledger.commit({asked_by(authority(9, {"*"}), session)});
    ledger.add(RevokeKey{session.key});
    CHECK(notice_names_in(ledger, first).empty());
    ledger.add(customer);
    ledger.add(RevokeKey{imported.key});
    CHECK(notice_names_in(ledger, first) == NoticeNames{"created", "revoked"});
}

TEST_CASE("ending an older secret is one update, however many others go on") {
    for (const std::uint32_t secrets : {2U, 4U, std::uint32_t{secrets_kept_max}}) {
        CAPTURE(secrets);
        WebhookHistory ledger;
        ledger.add(new_key(1));
        for (std::uint32_t i = 2; i <= secrets; ++i)
            ledger.add(RotateKey{key_id(1), digest_of(i), "NewHint8", std::chrono::hours(1)});
        const std::uint64_t first = ledger.add(RevokeDigests{{digest_of(secrets - 1)}});
        CHECK(notice_names_in(ledger, first) == NoticeNames{"updated"});
        CHECK_THAT(notice_body_at(ledger, first), Catch::Contains(R"("changed":["secrets"])"));
    }
}

TEST_CASE("the feed gives each webhook its notices in order, across pages and as the log grows") {
    WebhookHistory ledger;
    const std::uint64_t start = ledger.add(new_webhook(1, "acme"));
    ledger.add(new_webhook(2, "", bit_of(NoticeType::revoked)));
    NoticeFeed feed(ledger.tables, ledger.history);
    std::vector<std::uint64_t> of_acme, revoked;
    for (std::uint32_t i = 1; i <= NoticeFeed::page_events; ++i) {
        const bool is_acme = i % 2 == 0;
        const std::uint64_t created = ledger.add(new_key(i, is_acme ? "acme" : "w0"));
        if (is_acme) of_acme.push_back(created);
        if (i % 50 != 1) continue;
        revoked.push_back(ledger.add(RevokeKey{key_id(i)}));
        CHECK(fed_seqs(feed, ledger.webhook(2), start) == revoked);
    }
    CHECK(fed_seqs(feed, ledger.webhook(1), start) == of_acme);
    CHECK(fed_seqs(feed, ledger.webhook(1), of_acme.back()).empty());
}

TEST_CASE("the feed passes over removed events, but not over damaged ones") {
    PrunedHistory pruned(1);
    RandomHistory& ledger = pruned.history;
    while (ledger.log.next_seq() < 300) pruned.steps(10);
    pruned.summarize();
    REQUIRE(pruned.remove());
    ledger.commit({asked(new_webhook(1)), asked(new_key(1, "w0"))});
    const Webhook webhook = ledger.tables.webhooks()->at(webhook_id(1));
    const std::uint64_t newest = ledger.tables.applied();
    const History history(ledger.log, ledger.tables.use_tail());
    NoticeFeed feed(ledger.tables, history);
    CHECK(fed_seqs(feed, webhook, 0).back() == newest);

    AlteredLog damaged(ledger.log, newest, StoredEvent{"not a leaf", ""});
    const History damaged_history(damaged, ledger.tables.use_tail());
    const auto step = NoticeFeed(ledger.tables, damaged_history).next(webhook, {}, newest - 1);
    CHECK(step.status.has_error());
    CHECK(step.read == newest - 1);
}

}}  // namespace keyledger
