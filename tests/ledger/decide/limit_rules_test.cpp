// What changes do to a quota's counts, and the rules of charges, credits and accounts.

#include "tests/support/limit_commands.hpp"

#include <catch2/catch.hpp>

#include <utility>

namespace keyledger {
namespace {

using namespace std::chrono_literals;
using Counts = std::pair<std::int64_t, std::int64_t>;  // remaining, credits

QuotaLimit daily(std::uint64_t limit) {
    return calendar_quota(limit, CalendarUnit::day);
}

struct LimitedLedger : Given {
    explicit LimitedLedger(const std::vector<CreateKey>& keys)
        : Given({started_newest(), made(document("acme"))}) {
        for (const CreateKey& key : keys) and_given(dawn, made(key));
    }
    void apply(const Command& command, Timestamp now = noon) {
        REQUIRE(when(command, now).result());
    }
    Counts counts(std::uint32_t number, Timestamp now = noon) {
        const QuotaBalance balance = balance_of(ledger().view, number, now);
        return {balance.remaining, balance.credits};
    }
};

}  // namespace

TEST_CASE("a new limit keeps what was spent, and the credits") {
    LimitedLedger ledger({key_with(1, daily(10))});
    ledger.apply(check_of(1, 4));
    ledger.apply(CreditKey{key_id(1), 5});
    ledger.apply(set_quota(1, daily(20)));
    CHECK(ledger.counts(1) == Counts(21, 5));
    ledger.apply(set_quota(1, daily(2)));
    CHECK(ledger.counts(1) == Counts(5, 5));
    ledger.apply(set_quota(1, daily(10)));
    CHECK(ledger.counts(1) == Counts(11, 5));
}

TEST_CASE("a new window or time zone refills nothing, and ends the leases") {
    QuotaLimit before = daily(1'000);
    before.lease = true;
    const auto [after, end] = GENERATE(table<QuotaLimit, const char*>({
        {calendar_quota(1'000, CalendarUnit::month), "2027-02-01T00:00:00Z"},
        {calendar_quota(1'000, CalendarUnit::day, "Europe/Madrid"), "2027-01-15T23:00:00Z"},
        {QuotaLimit{1'000, 1h}, "2027-01-15T13:00:00Z"},
    }));
    LimitedLedger ledger({key_with(1, before)});
    ledger.apply(check_of(1, 4));
    ledger.apply(LeaseQuota{key_id(1), {1, 1, 1}, 100});
    ledger.apply(set_quota(1, after));
    ledger.when(ReturnQuota{key_id(1), {1, 1, 1}, 0}).then_nothing();
    CHECK(ledger.counts(1, *parse_rfc3339(end) - 1ms) == Counts(896, 0));
    CHECK(ledger.counts(1, *parse_rfc3339(end)) == Counts(1'000, 0));
}

TEST_CASE("credits are never leased") {
    QuotaLimit quota = daily(1'000);
    quota.lease = true;
    LimitedLedger ledger({key_with(1, quota)});
    ledger.apply(CreditKey{key_id(1), 5'000});
    ledger.apply(LeaseQuota{key_id(1), {1, 1, 1}, 6'000});
    CHECK(ledger.counts(1) == Counts(5'500, 5'000));  // a node gets half of the window's units
    ledger.apply(check_of(1, 500));
    ledger.when(LeaseQuota{key_id(1), {1, 1, 2}, 100}).then_nothing();
}

TEST_CASE("removing a quota drops what was spent and debts, but not credits") {
    LimitedLedger ledger({key_with(1, daily(10)), key_with(2, daily(10))});
    ledger.apply(ChargeKey{key_id(1), 15});
    ledger.apply(check_of(2, 4));
    ledger.apply(CreditKey{key_id(2), 5});
    for (const std::uint32_t key : {1U, 2U}) {
        ledger.apply(set_quota(key, {}));
        ledger.apply(ChargeKey{key_id(key), 100});
        ledger.apply(set_quota(key, daily(10)));
    }
    CHECK(ledger.counts(1) == Counts(10, 0));
    CHECK(ledger.counts(2) == Counts(15, 5));
}

TEST_CASE("rotation, suspension and a new owner leave the counts alone") {
    LimitedLedger ledger({key_with(1, daily(10))});
    ledger.apply(ChargeKey{key_id(1), 13});
    ChangeKey owner = change_of(1, Setting::owner);
    owner.settings.owner = "ana";
    for (const Command& command :
         std::vector<Command>{RotateKey{key_id(1), digest_of(9), "", 1h}, SuspendKey{key_id(1)},
                              ResumeKey{key_id(1)}, owner}) {
        ledger.apply(command);
        CHECK(ledger.counts(1) == Counts(-3, -3));
    }
}

TEST_CASE("what a key spent stays with its old account") {
    LimitedLedger ledger(
        {account_with(8, daily(10)), account_with(9, daily(10)), key_with(1, {}, key_id(8))});
    ledger.apply(check_of(1, 4));
    ledger.apply(set_account(1, key_id(9)));
    ledger.apply(check_of(1, 1));
    CHECK(ledger.counts(8) == Counts(6, 0));
    CHECK(ledger.counts(9) == Counts(9, 0));
}

TEST_CASE("a debt denies even free checks, and ends with its window") {
    LimitedLedger ledger({key_with(1, daily(10)), key_with(2, QuotaLimit{10, {}})});
    ledger.apply(ChargeKey{key_id(1), 15});
    ledger.apply(ChargeKey{key_id(2), 15});
    CHECK(ledger.when(check_of(1, 0)).result()->use.outcome == Outcome::quota_exceeded);
    const Timestamp tomorrow = noon + 24h;
    ledger.apply(CreditKey{key_id(1), 3}, tomorrow);
    ledger.apply(CreditKey{key_id(2), 3}, tomorrow);
    CHECK(ledger.counts(1, tomorrow) == Counts(13, 3));
    CHECK(ledger.counts(2, tomorrow) == Counts(-2, -2));
}

TEST_CASE("a revoked key can be charged, and that is not its last use") {
    LimitedLedger ledger({key_with(1, daily(10))});
    ledger.apply(RevokeKey{key_id(1)});
    ledger.apply(ChargeKey{key_id(1), 4});
    CHECK(ledger.counts(1) == Counts(6, 0));
    const KeyUse use = ledger.ledger().view.use(key_id(1));
    CHECK(use.total == 1);  // so that a proof cannot leave it out
    CHECK_FALSE(use.last_used_at.has_value());
    ledger.when(CreditKey{key_id(1), 1}).then(Refusal::key_revoked);
    ledger.when(ChargeKey{key_id(2), 1}).then(Refusal::key_not_found);
}

TEST_CASE("credits need a quota, and have a maximum") {
    LimitedLedger ledger({key_with(1, daily(0)), key_with(2, {})});
    ledger.when(CreditKey{key_id(2), 1}).then(Refusal::no_quota);
    ledger.when(CreditKey{key_id(1), quota_limit_max})
        .then(KeyCredited{key_id(1), quota_limit_max});
    ledger.when(CreditKey{key_id(1), 1}).then(Refusal::too_many_credits);
    ledger.apply(check_of(1, 1));
    ledger.apply(CreditKey{key_id(1), 1});
}

TEST_CASE("an account has no token and can't be revoked") {
    LimitedLedger ledger({account_with(9, daily(10))});
    const KeyId id = key_id(9);
    CHECK(ledger.when(check_of(9, 1)).result()->use.outcome == Outcome::unknown);
    ledger.when(RevokeDigests{{digest_of(9)}}).then_nothing();
    for (const Command& command : std::vector<Command>{
             RotateKey{id, digest_of(1), "", 1h}, RetireSecrets{id}, RevokeKey{id},
             RevokeKeys{"acme", {}, {id}}, ScopeKey{id, {"leads:read"}}, set_account(9, id)}) {
        ledger.when(command).then(Refusal::is_account);
    }
}

TEST_CASE("the leader denies a check that reaches it after the account's suspension") {
    CreateKey member = key_with(1, daily(10));
    member.settings.account = key_id(9);
    LimitedLedger ledger({account_with(9, daily(10)), member});
    CHECK(ledger.when(check_of(1, 1)).result()->use.outcome == Outcome::valid);
    ledger.and_given(noon, of_key(9, KeySuspended{key_id(9), true}));
    CHECK(ledger.when(check_of(1, 1)).result()->use.outcome == Outcome::suspended);
}

TEST_CASE("a key can only name an account of its own workspace") {
    CreateKey foreign = account_with(9, {});
    foreign.workspace = "other";
    LimitedLedger ledger({key_with(1, {}), key_with(2, {})});
    ledger.and_given(dawn, made(document("other"))).and_given(dawn, made(foreign));
    const Rejection unknown{Refusal::unknown_account, "/account"};
    for (const std::uint32_t named : {2U, 7U, 9U}) {
        ledger.when(set_account(1, key_id(named))).then(unknown);
        ledger.when(key_with(3, {}, key_id(named))).then(unknown);
    }
}

TEST_CASE("an environment's rate limit applies to each key, not to their account") {
    LimitedLedger ledger(
        {account_with(9, {}), key_with(1, {}, key_id(9)), key_with(2, {}, key_id(9))});
    WorkspaceDocument limited = document("acme");
    limited.environments.front().rate_limit = RateLimit{1, 1min};
    ledger.apply(ChangeWorkspace{limited, 1});
    CHECK(ledger.when(check_of(1, 1)).result()->use.exceeded == Limit::none);
    CHECK(ledger.when(check_of(2, 1)).result()->use.exceeded == Limit::none);
    CHECK(ledger.when(check_of(2, 1)).result()->use.exceeded == Limit::rate);
}

}  // namespace keyledger
