// decide and evolve against the model of eager_limits.hpp, under random commands.

#include "tests/ledger/decide/eager_limits.hpp"
#include "tests/support/limit_commands.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <map>
#include <random>
#include <set>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

// What a story has besides checks and changes of quotas.
struct LimitKinds {
    bool calendar = false, rates = false, accounts = false;
    bool charges = false, credits = false, leases = false;
};

// What the stories came across, so that no test passes for lack of cases.
struct LimitCoverage {
    std::set<Limit> verdicts;
    bool debt = false, credit_spent = false, lease = false;
};

class LimitStory {
public:
    LimitStory(std::uint64_t seed, LimitKinds kinds, LimitCoverage& seen)
        : engine_(seed), kinds_(kinds), seen_(seen) {
        Draft second = started_newest();
        get<LedgerStarted>(second.body).node = 2;
        ledger_.append({started_newest(), second, made(document("acme"))}, {}, now_);
        for (std::uint32_t number = 0; number < meters_.size(); ++number) create(number);
    }

    void step() {
        now_ = later();
        for (eager::Meter& meter : meters_) meter.advance(now_);
        const int action = draw(engine_, 0, 19);
        INFO("action " << action << " at " << to_rfc3339(now_));
        if (action == 0)
            change_quota(any());
        else if (action == 1 && kinds_.accounts)
            move(any_key());
        else if (action >= 2 && action <= 4 && kinds_.charges)
            charge(any());
        else if (action >= 5 && action <= 6 && kinds_.credits)
            credit(any());
        else if (action >= 7 && action <= 11 && kinds_.leases)
            lease_or_return(any());
        else
            check(any_key());
        for (std::uint32_t number = 0; number < meters_.size(); ++number) compare(number);
    }

    // Replay must need no time zones.
    void compare_replay() const {
        const ModelView again = ledger_.replayed();
        REQUIRE((again.keys == ledger_.view.keys));
        REQUIRE((again.uses == ledger_.view.uses));
    }

private:
    static constexpr std::uint32_t first_key = 2, last_key = 4;  // the accounts come first

    bool one_in(int count) { return draw(engine_, 1, count) == 1; }
    std::uint32_t any_key() { return draw(engine_, first_key, last_key); }
    std::uint32_t any() { return kinds_.accounts ? draw(engine_, 0U, last_key) : any_key(); }
    std::int64_t units(std::int64_t least, std::int64_t most) {
        return draw(engine_, least, most * (kinds_.leases ? 50 : 1));
    }
    Result<Decision> submit(Command command) {
        return ledger_.submit(asked(std::move(command)), now_);
    }

    // Often exactly at a window's end, or just before it.
    Timestamp later() {
        if (!one_in(12)) return now_ + Duration(draw(engine_, 0, 400));
        const std::optional<Timestamp> end = meters_.at(any()).end;
        if (end && one_in(2)) return *end - Duration(draw(engine_, 0, 1));
        return now_ + std::chrono::hours(draw(engine_, 1, one_in(4) ? 1'500 : 30));
    }

    std::optional<QuotaLimit> some_quota() {
        if (one_in(8)) return {};
        QuotaLimit quota{static_cast<std::uint64_t>(units(0, 20)), {}, kinds_.leases && !one_in(4)};
        if (kinds_.calendar && !one_in(4)) {
            quota.unit = static_cast<CalendarUnit>(draw(engine_, 1, 3));
            quota.time_zone = eager::zones.at(draw(engine_, 0U, 2U));
        } else if (!one_in(4)) {
            quota.window = one_in(2) ? 24h : 168h;
        }
        return quota;
    }

    std::optional<KeyId> draw_account(std::uint32_t key) {
        accounts_.erase(key);
        if (!kinds_.accounts || one_in(6)) return {};
        return key_id(accounts_[key] = draw(engine_, 0U, first_key - 1));
    }

    eager::Meter& account_meter(std::uint32_t key) {
        return accounts_.contains(key) ? meters_.at(accounts_.at(key)) : unlimited_;
    }

    void create(std::uint32_t number) {
        eager::Meter& meter = meters_.at(number);
        meter.set(some_quota(), now_);
        CreateKey command = number < first_key
                                ? account_with(number, meter.quota)
                                : key_with(number, meter.quota, draw_account(number));
        if (kinds_.rates && !one_in(4))
            meter.rate = RateLimit{draw(engine_, 1U, 5U), one_in(2) ? 1s : 60s};
        command.settings.rate_limit = meter.rate;
        REQUIRE(submit(command));
    }

    void change_quota(std::uint32_t number) {
        eager::Meter& meter = meters_.at(number);
        std::optional<QuotaLimit> quota = some_quota();
        if (quota && meter.quota && one_in(2)) {
            const std::uint64_t limit = quota->limit;
            quota = meter.quota;
            quota->limit = limit;
        }
        REQUIRE(submit(set_quota(number, quota)));
        meter.set(quota, now_);
    }

    void move(std::uint32_t key) { REQUIRE(submit(set_account(key, draw_account(key)))); }

    static Limit first_without_room(const eager::Meter& own, const eager::Meter& shared,
                                    std::int64_t cost) {
        if (own.is_rate_full()) return Limit::rate;
        if (shared.is_rate_full()) return Limit::account_rate;
        if (own.lacks(cost)) return Limit::quota;
        return shared.lacks(cost) ? Limit::account_quota : Limit::none;
    }

    void check(std::uint32_t key) {
        eager::Meter &own = meters_.at(key), &shared = account_meter(key);
        const std::int64_t cost = units(0, 4), credits = own.credits;
        const Limit exceeded = first_without_room(own, shared, cost);
        const Result<Decision> decision = submit(check_of(key, static_cast<std::uint64_t>(cost)));
        REQUIRE(decision);
        REQUIRE(decision->use.exceeded == exceeded);
        seen_.verdicts.insert(exceeded);
        if (exceeded == Limit::none) {
            REQUIRE(decision->use.outcome == Outcome::valid);
            for (eager::Meter* meter : {&own, &shared}) {
                meter->checks += 1;
                meter->take(cost);
            }
        } else {
            const bool is_rate = exceeded == Limit::rate || exceeded == Limit::account_rate;
            REQUIRE(decision->use.outcome ==
                    (is_rate ? Outcome::rate_limited : Outcome::quota_exceeded));
            REQUIRE(decision->events.empty());
        }
        seen_.credit_spent |= own.credits < credits;
        if (own.quota) REQUIRE(decision->use.remaining(Limit::quota) == own.remaining());
        if (shared.quota)
            REQUIRE(decision->use.remaining(Limit::account_quota) == shared.remaining());
    }

    void charge(std::uint32_t number) {
        eager::Meter &own = meters_.at(number), &shared = account_meter(number);
        const std::int64_t cost = units(0, 12);
        const auto decision = submit(ChargeKey{key_id(number), static_cast<std::uint64_t>(cost)});
        REQUIRE(decision);
        own.take(cost);
        shared.take(cost);
        const std::vector<UseRow>& rows = get<KeysUsed>(decision->events.at(0).body).rows;
        REQUIRE(rows.size() == (shared.quota ? 2U : 1U));
        if (own.quota) REQUIRE(rows.front().balance.remaining == own.remaining());
        if (shared.quota) REQUIRE(rows.back().balance.remaining == shared.remaining());
        seen_.debt |= own.credits < 0;
    }

    void credit(std::uint32_t number) {
        eager::Meter& meter = meters_.at(number);
        const std::int64_t added = units(1, 6);
        const auto decision = submit(CreditKey{key_id(number), static_cast<std::uint64_t>(added)});
        REQUIRE(static_cast<bool>(decision) == meter.quota.has_value());
        if (!meter.quota) return;
        const std::int64_t covered = std::clamp<std::int64_t>(-meter.credits, 0, meter.in_window());
        meter.spent += covered;
        meter.credits += covered + added;
    }

    void lease_or_return(std::uint32_t number) {
        eager::Meter& meter = meters_.at(number);
        const LeaseTag holder{draw<std::uint64_t>(engine_, 1, 2), 1, ++leases_};
        const std::int64_t count = units(1, 4);
        const auto asked_for = static_cast<std::uint64_t>(count);
        if (meter.returnable.contains(holder.node)) {
            REQUIRE(submit(ReturnQuota{key_id(number), holder, asked_for / 2}));
            meter.give_back(holder.node, count / 2);
            return;
        }
        const auto decision = submit(LeaseQuota{key_id(number), holder, asked_for});
        const std::int64_t granted = meter.lease(holder.node, count);
        REQUIRE(decision);
        REQUIRE(decision->events.size() == (granted > 0 ? 1U : 0U));
        if (granted == 0) return;
        const auto& leased = get<QuotaLeased>(decision->events.front().body);
        REQUIRE(leased.units == static_cast<std::uint64_t>(granted));
        REQUIRE((leased.until <= meter.end.value_or(leased.until)));
        seen_.lease = true;
    }

    void compare(std::uint32_t number) const {
        const eager::Meter& meter = meters_.at(number);
        if (!meter.quota) return;
        INFO("key " << number);
        const QuotaBalance balance = balance_of(ledger_.view, number, now_);
        REQUIRE(balance.remaining == meter.remaining());
        REQUIRE(balance.credits == meter.credits);
        const std::int64_t window = ledger_.view.use(key_id(number)).quota_window;
        REQUIRE((quota_resets_at(*meter.quota, window, now_) == meter.end));
    }

    std::mt19937_64 engine_;
    LimitKinds kinds_;
    LimitCoverage& seen_;
    ModelLedger ledger_;
    Timestamp now_ = dawn;
    std::array<eager::Meter, last_key + 1> meters_;
    eager::Meter unlimited_;
    std::map<std::uint32_t, std::uint32_t> accounts_;  // by key
    std::uint64_t leases_ = 0;
};

LimitCoverage compare_with_model(LimitKinds kinds) {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 seeds(seed);
    LimitCoverage seen;
    for (int stories = 0; stories < 10; ++stories) {
        LimitStory story(seeds(), kinds, seen);
        for (int steps = 0; steps < 200; ++steps) story.step();
        story.compare_replay();
    }
    return seen;
}

}  // namespace

TEST_CASE("calendar windows count as the model does") {
    CHECK(compare_with_model({.calendar = true}).verdicts.size() == 2);
}

TEST_CASE("a rate limit and a quota together count as the model does") {
    CHECK(compare_with_model({.calendar = true, .rates = true}).verdicts.size() == 3);
}

TEST_CASE("the limits of accounts count as the model does") {
    const LimitKinds kinds{.calendar = true, .rates = true, .accounts = true};
    CHECK(compare_with_model(kinds).verdicts.size() == 5);
}

TEST_CASE("charges count as the model does") {
    CHECK(compare_with_model({.calendar = true, .charges = true}).debt);
}

TEST_CASE("credits count as the model does") {
    CHECK(compare_with_model({.calendar = true, .credits = true}).credit_spent);
}

TEST_CASE("leases count as the model does, together with every other kind of limit") {
    const LimitCoverage seen = compare_with_model({.calendar = true,
                                                   .rates = true,
                                                   .accounts = true,
                                                   .charges = true,
                                                   .credits = true,
                                                   .leases = true});
    CHECK(seen.lease);
    CHECK(seen.debt);
}

}  // namespace keyledger
