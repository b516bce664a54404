// What the model of meters doesn't reach: large plans, withdrawals, and the built-in meters.

#include "ledger/log/memory_log.hpp"
#include "ledger/policy/recount.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "projections/replay/plausible.hpp"
#include "replication/commit/check_batches.hpp"
#include "replication/commit/readings.hpp"
#include "replication/notices/plan_keeper.hpp"
#include "tests/support/limit_commands.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/unreadable_log.hpp"

#include <catch2/catch.hpp>

namespace keyledger::customer_meters_test {
namespace {

using namespace std::chrono_literals;

NamedLimit quota_on(const std::string& meter, std::uint64_t limit, std::uint64_t overage = 0,
                    std::optional<Duration> window = {}) {
    return {.name = meter + "-quota",
            .kind = LimitKind::quota,
            .meter = meter,
            .allowance = {limit, window},
            .overage = overage};
}

UseKey check_of(std::uint32_t key, std::uint64_t emails, std::uint64_t cost = 0) {
    UseKey use = use_of(digest_of(key), cost);
    use.meters = {{"emails", emails}};
    return use;
}

// Each key has a customer of its own, and all of these are on one plan.
struct Shop {
    MemoryLog log;
    const EventLog* reads = &log;
    Tables tables;
    TestClock clock{noon};
    SeededRandom random{1};
    BatchBuilder builder{log, tables, clock, random};
    WorkspaceDocument workspace = document("acme");
    std::uint64_t number = 0;

    explicit Shop(std::uint32_t customers = 1) {
        tables.event_index().open(log, 0);
        builder.clear();
        workspace.meters = {{"emails"}};
        for (std::size_t i = 1; i < meters_max; ++i)
            workspace.meters.push_back({std::string(27, 'm') + std::to_string(1000 + i)});
        run(RecordStart{{7, 1, version_with_format("1", meters_format)}});
        run(RaiseFormat{meters_format});
        run(CreateWorkspace{workspace});
        run(CreatePlan{"acme", "pro", {}});
        for (std::uint32_t i = 0; i < customers; ++i) {
            SetCustomer customer{"acme", std::to_string(i), bit_of(Setting::plan)};
            customer.settings.plan = "pro";
            run(customer);
            CreateKey key = new_key(i);
            key.settings.owner = customer.owner;
            run(key);
        }
    }

    void commit() {
        clock.advance(2ms);
        if (builder.events().empty()) return;
        REQUIRE(log.append(builder.batch()).has_value());
        for (const SealedEvent& sealed : builder.events()) {
            REQUIRE(is_plausible(sealed.event));
            tables.apply(sealed.event, sealed.leaf);
        }
        tables.publish();
        builder.clear();
    }

    Result<Receipt> attempt(const Command& command) {
        for (Readings readings;; readings.read(*reads, tables, tables.next_seq())) {
            Result<Receipt> receipt = builder.add(asked(command), &readings);
            if (readings.has_missed()) continue;
            commit();
            return receipt;
        }
    }

    Outcome run(const Command& command) {
        const Result<Receipt> receipt = attempt(command);
        REQUIRE(receipt.has_value());
        return receipt->use.outcome;
    }

    Receipt decide(const CheckBatch& batch) {
        Receipt receipt = CheckBatches(builder).add(batch);
        commit();
        return receipt;
    }

    void sell(std::vector<NamedLimit> limits, const std::optional<QuotaLimit>& quota = {}) {
        const PlanTerms terms{.quota = quota, .named_limits = std::move(limits)};
        run(ChangePlan{"acme", "pro", terms, payer().state().plan.revision});
    }

    UseRow row(std::uint32_t key, std::int64_t units, const std::string& meter = "emails") const {
        UseRow one;
        one.key = key_id(key);
        one.secret_version = one.count = one.spent = 1;
        one.first = one.last = clock.now();
        one.meters.edit().uses = {{meter, units}};
        return one;
    }
    void report(std::vector<UseRow> rows) { run(RecordUses{{7, 1, ++number}, std::move(rows)}); }

    const KeyEntry& payer(std::uint32_t key = 0) const {
        return *tables.find_key(*tables.find_key(key_id(key))->state().settings.account);
    }
    QuotaStanding standing(const std::string& meter, std::uint32_t key = 0) const {
        const KeyState customer = payer(key).state();
        return standing_of(*main_quota_on(customer, meter), payer(key).use(), clock.now());
    }
};

}  // namespace

TEST_CASE("no check passes a quota whose recount is outstanding") {
    constexpr std::uint32_t customers = recounts_per_command_max + 5;
    Shop shop(customers);
    for (std::uint32_t key = 0; key < customers; ++key) shop.report({shop.row(key, 8)});
    shop.sell({quota_on("emails", 10)});
    std::vector<std::uint32_t> late;
    for (std::uint32_t key = 0; key < customers; ++key)
        if (!shop.standing("emails", key).is_known) late.push_back(key);
    REQUIRE(late.size() == 5);

    CHECK(shop.run(check_of(late[0], 3)) == Outcome::quota_exceeded);
    const Receipt batch = shop.decide({.tag = {0, 1}, .uses = {check_of(late[1], 3)}});
    CHECK(batch.checks.verdicts[0].use.outcome == Outcome::quota_exceeded);
    shop.report({shop.row(late[2], 3)});
    CHECK(shop.standing("emails", late[2]).balance == -1);

    UnreadableLog damaged(shop.log, Family::streams);
    damaged.damage();
    shop.reads = &damaged;
    shop.report({shop.row(late[3], 1)});
    CHECK_FALSE(shop.attempt(check_of(late[3], 3)).has_value());
    shop.reads = &shop.log;

    const History history(shop.log, shop.tables.use_tail());
    PlanKeeper keeper(shop.tables, history,
                      [&](const Command& command) { return shop.attempt(command).has_value(); });
    while (keeper.step(shop.clock.now())) {
    }
    CHECK(shop.standing("emails", late[3]) == QuotaStanding{.used = 9, .balance = 1});
    CHECK(shop.standing("emails", late[4]) == QuotaStanding{.used = 8, .balance = 2});
}

TEST_CASE("a withdrawal returns the credits that have paid its overage since") {
    const std::uint64_t cost = GENERATE(0U, 7U);
    Shop shop;
    shop.sell({quota_on("checks", 5), quota_on("cost", 5, 9), quota_on("emails", 5, 9)});
    const Receipt check = shop.decide({.tag = {0, 1}, .uses = {check_of(0, 8, cost)}});
    for (const char* meter : {"checks", "cost", "emails"})
        shop.run(CreditKey{shop.payer().id, 1, false, meter});
    CHECK(shop.standing("emails") == QuotaStanding{.used = 8, .balance = -2});
    shop.decide({.tag = {0, 2}, .withdrawals = {{{0, 1}, check.checks.event, 0}}});
    for (const char* meter : {"checks", "cost", "emails"})
        CHECK(shop.standing(meter) == QuotaStanding{.credits = 1, .balance = 6});
}

TEST_CASE("usage and credits on cost pass between quota and a named one") {
    Shop shop;
    shop.sell({}, QuotaLimit{10, {}});
    shop.run(CreditKey{shop.payer().id, 20});
    shop.run(ChargeKey{key_id(0), 14});
    shop.sell({quota_on("cost", 12)});
    shop.run(ChargeKey{key_id(0), 5});
    CHECK(shop.standing("cost") == QuotaStanding{.used = 19, .credits = 13, .balance = 13});
    shop.run(RefundKey{key_id(0), 4});
    CHECK(shop.standing("cost") == QuotaStanding{.used = 15, .credits = 16, .balance = 17});
    shop.sell({quota_on("cost", 12)}, QuotaLimit{20, {}});
    CHECK(quota_balance({20, {}}, shop.payer().use(), noon) == QuotaBalance{25, 16});
}

TEST_CASE("overage on cost stays open between quota and a named one, also in a large plan") {
    constexpr std::uint32_t customers = recounts_per_command_max + 2;
    Shop shop(customers);
    const History history(shop.log, shop.tables.use_tail());
    PlanKeeper keeper(shop.tables, history,
                      [&](const Command& command) { return shop.attempt(command).has_value(); });
    const auto charge_and_settle = [&](std::uint64_t units) {
        for (std::uint32_t key = 0; key < customers; ++key) shop.run(ChargeKey{key_id(key), units});
        while (keeper.step(shop.clock.now())) {
        }
    };
    shop.sell({}, QuotaLimit{10, 24h});
    charge_and_settle(30);
    shop.sell({quota_on("cost", 15, 100, 24h)});
    charge_and_settle(1);
    for (std::uint32_t key = 0; key < customers; ++key)
        REQUIRE(shop.standing("cost", key).balance == 15 - 31);
    shop.sell({}, QuotaLimit{20, 24h});
    charge_and_settle(1);
    for (std::uint32_t key = 0; key < customers; ++key)
        REQUIRE(quota_remaining({20, 24h}, shop.payer(key).use(), noon) == 20 - 32);
}

TEST_CASE("replaced meters neither pile up balances nor hide usage from a later quota") {
    Shop shop;
    shop.run(check_of(0, 3));
    for (std::uint64_t revision = 1; revision <= 3; ++revision) {
        std::vector<UseRow> rows;
        for (Meter& meter : std::span(shop.workspace.meters).subspan(1)) {
            meter.name += 'x';
            rows.push_back(shop.row(0, 4, meter.name));
        }
        shop.run(ChangeWorkspace{shop.workspace, revision});
        shop.report(rows);
    }
    // The first has no balance, and takes the place of the second.
    const std::string newest = shop.workspace.meters.back().name;
    shop.sell({quota_on(newest, 10)});
    CHECK(shop.standing(newest).used == 4);
    shop.sell({quota_on("emails", 10)});
    CHECK(shop.standing("emails").used == 3);
    CHECK(shop.payer().use().meters.all().size() == 256);
}

TEST_CASE("a new quota on checks leaves out further checks and refunded ones") {
    Shop shop;
    UseRow row = shop.row(0, 0);
    row.count = 5;
    row.cost = row.spent = 3;
    shop.report({row, row});
    shop.run(RefundKey{key_id(0), 1, ShownCheck{row.first}});
    shop.sell({quota_on("checks", 10)});
    CHECK(shop.standing("checks").used == 5);
    shop.sell({});
    shop.run(check_of(0, 0));
    shop.sell({quota_on("checks", 10)});
    CHECK(shop.standing("checks").used == 6);
}

TEST_CASE("a report for a long past window finds what was left of it") {
    Shop shop;
    shop.sell({quota_on("emails", 10, 0, 1min)});
    shop.run(CreditKey{shop.payer().id, 9, false, "emails"});
    const UseRow late = shop.row(0, 3);
    for (int minute = 0; minute < 3; ++minute, shop.clock.advance(1min)) shop.run(check_of(0, 8));
    shop.report({late, late});
    CHECK(shop.standing("emails").balance == 10 + 5);
}

TEST_CASE("a receipt returns a credit on checks after the quota has gone") {
    Shop shop;
    shop.sell({quota_on("checks", 0)});
    shop.run(CreditKey{shop.payer().id, 1, false, "checks"});
    const ShownCheck check{shop.clock.now()};
    REQUIRE(shop.run(check_of(0, 0)) == Outcome::valid);
    shop.sell({});
    shop.run(RefundKey{key_id(0), 0, check});
    CHECK(credits_on(shop.payer().use(), "checks") == 1);
}

TEST_CASE("the last checks before a next plan have the limit that they were made under") {
    Shop shop;
    shop.sell({quota_on("emails", 10, 0, 24h)});
    shop.run(CreatePlan{"acme", "free", {.named_limits = {quota_on("emails", 0, 0, 24h)}}});
    shop.run(CreditKey{shop.payer().id, 9, false, "emails"});
    SetCustomer downgrade{"acme", "0", bit_of(Setting::next_plan)};
    downgrade.settings.next_plan = "free";
    shop.run(downgrade);
    shop.clock.set(*shop.payer().state().settings.next_plan_at - 1s);
    const UseRow late = shop.row(0, 6);
    shop.clock.advance(2s);
    shop.report({late});
    shop.report({late});
    CHECK(shop.standing("emails").balance == 9 - 2);
}

TEST_CASE("the balances of all meters fit into the events of a report and of a recount") {
    Shop shop;
    std::vector<NamedLimit> limits;
    std::vector<UseRow> rows;
    for (const Meter& meter : shop.workspace.meters) {
        limits.push_back(quota_on(meter.name, 10));
        rows.push_back(shop.row(0, 4, meter.name));
    }
    shop.report(rows);
    shop.sell(limits);
    shop.report(rows);
    for (const Meter& meter : shop.workspace.meters) CHECK(shop.standing(meter.name).used == 8);
}

}  // namespace keyledger::customer_meters_test
