#include "projections/history/history.hpp"
#include "projections/replay/replay.hpp"
#include "replication/commit/pending_view.hpp"
#include "tests/support/limit_commands.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/unreadable_log.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <vector>

namespace keyledger::overdraft_charges_test {
namespace {

using namespace std::chrono_literals;

// Accounts have the numbers from 1 to `customers`, and twice as many keys follow.
struct Shop {
    Shop(std::uint64_t seed, std::uint32_t count) : engine(seed), history(seed), customers(count) {
        history.commit({asked(CreateWorkspace{document("acme")})});
    }

    static QuotaLimit with_overdraft(QuotaLimit quota) {
        quota.overdraft = 10;
        return quota;
    }
    QuotaLimit any_quota() {
        const auto limit = draw<std::uint64_t>(engine, 10, 40);
        const int kind = draw(engine, 0, 2);
        if (kind == 0) return with_overdraft({.limit = limit, .window = {}});
        if (kind == 1) return with_overdraft({.limit = limit, .window = 6h});
        return with_overdraft(calendar_quota(limit, CalendarUnit::day, "Europe/Madrid"));
    }
    std::optional<QuotaLimit> maybe_quota() {
        return draw(engine, 0, 2) == 0 ? std::nullopt : std::optional(any_quota());
    }
    std::uint32_t any_key() { return draw(engine, customers + 1, 3 * customers); }
    KeyId any_account() { return key_id(draw(engine, 1U, customers)); }

    UseRow any_row(Duration age_max) {
        UseRow row;
        row.key = key_id(any_key());
        row.secret_version = row.count = row.spent = 1;
        row.cost = draw<std::uint64_t>(engine, 0, 9);
        row.first = row.last =
            history.clock.now() - Duration(draw<std::int64_t>(engine, 0, age_max.count()));
        row.overdrawn = true;
        return row;
    }
    Submission flush(std::vector<UseRow> rows) {
        const OwnRun run = history.tables.own_run();
        return asked(RecordUses{{run.node, run.boot, ++flushes}, std::move(rows)});
    }
    Submission any_command() {
        const std::uint32_t payer = draw(engine, 1U, customers);
        switch (draw(engine, 0, 8)) {
            case 0:
                return asked(CreditKey{key_id(payer), 15});
            case 1:
                return asked(set_quota(payer, any_quota()));
            case 2:
                return asked(set_quota(any_key(), maybe_quota()));
            case 3:
                return asked(set_account(any_key(), any_account()));
            case 4:
                return asked(RefundKey{key_id(any_key()), 7});
            case 5:
                return asked(check_of(any_key(), 2));
            default:
                std::vector<UseRow> rows(draw(engine, 1U, 4 * customers));
                std::ranges::generate(rows, [&] { return any_row(14h); });
                return flush(std::move(rows));
        }
    }

    std::mt19937_64 engine;
    RandomHistory history;
    std::uint32_t customers;
    std::uint64_t flushes = 0;
};

// Applies the leader's newest batch as a follower does.
void follow(const RandomHistory& leader, Tables& tables) {
    const History past(leader.log, leader.tables.use_tail());
    PendingView view(leader.log, tables);
    std::vector<SealedEvent> batch;
    while (view.next_seq() < leader.log.next_seq()) {
        PastEvent next = past.event(view.next_seq()).value();
        batch.push_back({std::move(next.event), next.leaf});
        view.apply_last(batch);
    }
    for (const KeyEntry& entry : leader.tables.keys()) REQUIRE(view.use(entry.id) == entry.use());
    for (const SealedEvent& sealed : batch) tables.apply(sealed.event, sealed.leaf);
    tables.publish();
}

}  // namespace

TEST_CASE("overdrawn rows leave the same counts in a batch, the tables, a replay and the past") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    Shop shop(seed, GENERATE(2U, 150U));
    RandomHistory& history = shop.history;
    for (std::uint32_t i = 1; i <= 3 * shop.customers; ++i) {
        history.commit(
            {asked(i <= shop.customers ? account_with(i, shop.any_quota())
                                       : key_with(i, shop.maybe_quota(), shop.any_account()))});
    }
    Tables follower;
    std::map<std::pair<std::uint64_t, KeyId>, KeyUse> seen;
    for (int step = 0; step < (shop.customers < 10 ? 100 : 12); ++step) {
        history.clock.advance(std::chrono::minutes(draw(shop.engine, 0, 400)));
        history.commit({shop.any_command(), shop.any_command(), shop.any_command()});
        follow(history, follower);
        for (const KeyId& id : {shop.any_account(), key_id(shop.any_key())})
            seen[{history.tables.applied(), id}] = history.tables.find_key(id)->use();
    }
    Tables replayed;
    REQUIRE_FALSE(problem_of(replay(history.log, replayed, history.log.next_seq())));
    CHECK(difference(history.tables, replayed).empty());
    const History past(history.log, history.tables.use_tail());
    for (const auto& [at, use] : seen) REQUIRE(past.key_at(at.second, at.first).value().use == use);
}

TEST_CASE("the excess is what all windows used beyond their limits, less the credits") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    constexpr std::uint64_t limit = 30, credits = 25;
    const QuotaLimit quota = GENERATE(QuotaLimit{.limit = limit, .window = 24h},
                                      calendar_quota(std::uint64_t{limit}, CalendarUnit::day));
    Shop shop(seed, 1);
    RandomHistory& history = shop.history;
    history.commit({asked(account_with(1, Shop::with_overdraft(quota))),
                    asked(CreditKey{key_id(1), credits}), asked(key_with(2, {}, key_id(1))),
                    asked(key_with(3, {}, key_id(1)))});
    std::map<std::int64_t, std::uint64_t> by_day;
    for (int step = 0; step < 100; ++step) {
        history.clock.advance(6h);
        const std::vector rows{shop.any_row(24h), shop.any_row(24h)};
        for (const UseRow& row : rows) by_day[window_index(row.first, 24h)] += row.cost;
        history.commit({shop.flush(rows)});
    }
    std::uint64_t beyond = 0;
    for (const auto& [day, units] : by_day) beyond += units - std::min(units, limit);
    const History past(history.log, history.tables.use_tail());
    const auto excess_of = [&](std::uint32_t number) {
        UsageCounts sum;
        for (const auto& day : past.usage(key_id(number), BucketWidth::day, {}, dawn + 999h, 99))
            sum.add(day.second);
        return sum.excess;
    };
    CHECK(excess_of(1) == beyond - std::min(beyond, credits));
    CHECK(excess_of(2) + excess_of(3) == excess_of(1));
}

TEST_CASE("checks from before a change keep their account and quota if older rows are damaged") {
    Shop shop(1, 2);
    RandomHistory& history = shop.history;
    const QuotaLimit before{.limit = 10, .window = {}}, after{.limit = 20, .window = {}};
    history.commit({asked(account_with(1, before)), asked(account_with(2, before)),
                    asked(key_with(3, std::nullopt, key_id(1)))});
    UnreadableLog log(history.log, Family::streams);
    log.damage();
    const Timestamp checked = history.clock.now() + 1s;
    history.clock.advance(2s);
    history.commit({asked(set_account(3, key_id(2))), asked(set_quota(1, after))});
    const PendingView view(log, history.tables);
    CHECK((view.history().account_at(key_id(3), checked) == key_id(1)));
    CHECK((view.history().terms_since(key_id(1), checked).front().quota == before));
}

}  // namespace keyledger::overdraft_charges_test
