#include "replication/notices/notice_finder.hpp"

#include "ledger/rules/meter_quota.hpp"
#include "replication/notices/due_notices.hpp"
#include "tests/support/pruned_history.hpp"
#include "tests/support/webhook_history.hpp"

#include <catch2/catch.hpp>

namespace keyledger::notice_finder_test { namespace {

constexpr Duration a_day = std::chrono::days(1), an_hour = std::chrono::hours(1);

// As "expiring 7".
using Findings = std::vector<std::string>;

struct SearchedLedger : WebhookHistory {
    NoticeFinder new_finder() {
        return {tables, history, [this](std::vector<NoticeRaised> notices) {
                    if (refuses) return false;
                    for (const NoticeRaised& one : notices)
                        raised.push_back(std::string(to_text(one.type).substr(8)) + " " +
                                         std::to_string(one.subject.level));
                    add(RaiseNotices{std::move(notices)});
                    return true;
                }};
    }
    Findings search(NoticeFinder& with) {
        while (with.step(clock.now())) {
        }
        REQUIRE(with.status().has_value());
        return std::exchange(raised, {});
    }
    Findings search() { return search(finder); }

    void add_expiring(std::uint32_t number, Duration in) {
        CreateKey create = keyledger::new_key(number);
        create.settings.expires_at = clock.now() + in;
        add(create);
    }
    void add_refused_use(std::uint32_t number) {
        UseRow row;
        row.key = key_id(number);
        row.secret_version = row.count = 1;
        row.outcome = Outcome::revoked;
        row.first = row.last = clock.now();
        add(RecordUses{{.node = 7, .boot = 1, .number = ++flushed}, {row}});
    }

    NoticeFinder finder = new_finder();
    Findings raised;
    bool refuses = false;
    std::uint64_t flushed = 0;
};

TEST_CASE("the most urgent warning of an expiry is due, unless the key has ended") {
    KeyState key;
    const auto days_at = [&](Duration before) {
        const auto due = due_expiry(key, noon - before);
        return due ? due->subject.level : 0;
    };
    CHECK(days_at(an_hour) == 0);
    key.settings.expires_at = noon;
    CHECK(days_at(7 * a_day + Duration(1)) == 0);
    CHECK(days_at(7 * a_day) == 7);
    CHECK(days_at(a_day + Duration(1)) == 7);
    CHECK(days_at(a_day) == 1);
    CHECK(days_at({}) == 0);
    key.revoked_at = dawn;
    CHECK(days_at(an_hour) == 0);
}

TEST_CASE("the thresholds of the largest quota are exact") {
    KeyState key;
    key.settings.quota = QuotaLimit{quota_limit_max, {}};
    const auto due_at = [&](std::uint64_t spent) {
        KeyUse use;
        use.quota_spent = spent;
        return due_quota(key.id, *find_quota(key, {}), use, 0, {}).size();
    };
    CHECK(due_at(quota_limit_max / 5 * 4 - 1) == 0);
    CHECK(due_at(quota_limit_max / 5 * 4) == 1);
    CHECK(due_at(quota_limit_max - 1) == 1);
    CHECK(due_at(~std::uint64_t{0}) == 2);
}

TEST_CASE("the rest of a large credit causes no warning while the window has plenty") {
    KeyState key;
    key.settings.quota = QuotaLimit{1000, {}};
    KeyUse use;
    use.credits = 5;
    use.quota_spent = 799;
    CHECK(due_quota(key.id, *find_quota(key, {}), use, 10'000, {}).empty());
    use.quota_spent = 800;
    CHECK(due_quota(key.id, *find_quota(key, {}), use, 10'000, {}).size() == 1);
}

TEST_CASE("a notice that a credit overtakes does not suppress the next one") {
    SearchedLedger ledger;
    ledger.add(new_webhook(1));
    CreateKey create = new_key(1);
    create.settings.quota = QuotaLimit{10, {}};
    ledger.add(create);
    ledger.add(use_of(digest_of(1), 10));
    ledger.add(CreditKey{key_id(1), 100});
    ledger.add(RaiseNotices{{{NoticeType::quota_reached, key_id(1), {{}, 100, 10}}}});
    ledger.add(use_of(digest_of(1), 100));
    CHECK(ledger.search() == Findings{"quota_reached 80", "quota_reached 100"});
}

TEST_CASE("a use after the end says which end it was") {
    KeyState key;
    key.secrets.resize(2);
    key.secrets[0].version = 1;
    key.secrets[0].valid_until = key.settings.expires_at = dawn;
    key.secrets[1].version = 2;
    const auto cause = [&](std::uint32_t version, Outcome outcome) {
        UseRow row;
        row.secret_version = version;
        row.outcome = outcome;
        row.last = noon;
        const auto due = due_use_after_end(key, row);
        return due ? to_text(static_cast<KeyEnd>(due->subject.level)) : "";
    };
    CHECK(cause(2, Outcome::valid).empty());
    CHECK(cause(2, Outcome::expired) == "expired");
    CHECK(cause(1, Outcome::expired) == "secret_ended");
    key.revoked_at = dawn;
    CHECK(cause(1, Outcome::revoked) == "revoked");
}

TEST_CASE("an expiry is announced 7 days and 1 day before, and again when it is moved") {
    SearchedLedger ledger;
    ledger.add(new_webhook(1));
    ledger.add_expiring(1, 8 * a_day);
    CHECK(ledger.search().empty());
    ledger.clock.advance(a_day);
    CHECK(ledger.search() == Findings{"expiring 7"});
    ledger.clock.advance(2 * an_hour);
    CHECK(ledger.search().empty());
    ledger.clock.advance(6 * a_day);
    CHECK(ledger.search() == Findings{"expiring 1"});
    ChangeKey later{key_id(1), 1U << static_cast<unsigned>(Setting::expires_at), {}};
    later.settings.expires_at = ledger.clock.now() + 3 * a_day;
    ledger.add(later);
    CHECK(ledger.search() == Findings{"expiring 7"});
}

TEST_CASE("80 and 100 percent of a quota are announced once in each window") {
    SearchedLedger ledger;
    ledger.add(new_webhook(1));
    CreateKey create = new_key(1);
    create.settings.quota = QuotaLimit{10, an_hour};
    ledger.add(create);
    const auto spend = [&](std::uint64_t units) {
        ledger.add(use_of(digest_of(1), units));
        return ledger.search();
    };
    CHECK(spend(7).empty());
    CHECK(spend(1) == Findings{"quota_reached 80"});
    CHECK(spend(1).empty());
    CHECK(spend(1) == Findings{"quota_reached 100"});
    ledger.clock.advance(an_hour);
    CHECK(spend(10) == Findings{"quota_reached 80", "quota_reached 100"});
}

TEST_CASE("a use of a revoked key is announced after a minute, and once a day") {
    SearchedLedger ledger;
    ledger.add(new_webhook(1));
    ledger.add(new_key(1));
    ledger.add(RevokeKey{key_id(1)});
    const auto use_after = [&](Duration time) {
        ledger.clock.advance(time);
        ledger.add_refused_use(1);
        ledger.add_refused_use(1);
        return ledger.search();
    };
    CHECK(use_after(use_after_end_min).empty());
    CHECK(use_after(Duration(1)) == Findings{"used_after_end 0"});
    CHECK(use_after(an_hour).empty());
    CHECK(use_after(a_day) == Findings{"used_after_end 0"});
}

TEST_CASE("only what a webhook wants is raised") {
    SearchedLedger ledger;
    ledger.add_expiring(1, an_hour);
    CHECK(ledger.search().empty());
    ledger.add(new_webhook(1, "w0"));
    ledger.add(new_webhook(2, "acme", bit_of(NoticeType::quota_reached)));
    CHECK(ledger.search().empty());
    ledger.add(ChangeWebhook{webhook_id(2), {}, key_notice_types, {}});
    CHECK(ledger.search() == Findings{"expiring 1"});
}

TEST_CASE("what could not be raised is found again, and a new leader repeats nothing") {
    SearchedLedger ledger;
    ledger.add_expiring(1, an_hour);  // before the webhook: only the walk finds it
    ledger.add(new_webhook(1));
    ledger.add(new_key(2));
    ledger.add(RevokeKey{key_id(2)});
    ledger.clock.advance(an_hour / 2);
    ledger.add_refused_use(2);
    ledger.refuses = true;
    CHECK(ledger.search().empty());
    ledger.refuses = false;
    NoticeFinder second = ledger.new_finder();
    const bool has_failed_over = GENERATE(false, true);
    CHECK(ledger.search(has_failed_over ? second : ledger.finder) ==
          Findings{"used_after_end 0", "expiring 1"});
    NoticeFinder third = ledger.new_finder();
    CHECK(ledger.search(third).empty());
}

TEST_CASE("a finder looks back across events that were removed") {
    PrunedHistory pruned(1);
    RandomHistory& ledger = pruned.history;
    ledger.commit({asked(new_webhook(1))});
    while (ledger.log.next_seq() < 300) pruned.steps(10);
    pruned.summarize();
    REQUIRE(pruned.remove());
    const History history(ledger.log, ledger.tables.use_tail());
    NoticeFinder finder(ledger.tables, history, [](const auto&) { return true; });
    while (finder.step(ledger.clock.now())) {
    }
    CHECK(finder.status().has_value());
}

}}  // namespace keyledger::notice_finder_test
