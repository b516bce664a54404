// What the model doesn't reach: busy payers, older formats, adoptions and withdrawn checks.

#include "projections/usage/units_reading.hpp"

#include "ledger/log/memory_log.hpp"
#include "ledger/rules/typed_row.hpp"
#include "replication/commit/check_batches.hpp"
#include "tests/support/limit_commands.hpp"
#include "tests/support/old_events.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <random>

namespace keyledger::units_reading_test { namespace {

using namespace std::chrono_literals;

// Ann has the key 1 in `live`, and 2 in `test`.
struct Shop {
    explicit Shop(std::uint32_t format = split_format) {
        builder.clear();
        begin_in_format_5(builder.growing(), clock.now());
        if (format >= split_format) commit(RaiseFormat{format});
        commit(CreateWorkspace{document(std::string(system_slug))});
        commit(CreateWorkspace{document("acme")});
        commit(CreatePlan{"acme", "daily", {.quota = calendar_quota(10, CalendarUnit::day)}});
        commit(CreatePlan{"acme", "monthly", {.quota = calendar_quota(1000, CalendarUnit::month)}});
        for (const std::uint32_t number : {1U, 2U}) {
            CreateKey key = new_key(number);
            key.environment = environment_of(number);
            key.settings.owner = "ann";
            commit(key);
        }
    }
    static std::string environment_of(std::uint32_t key) { return key == 1 ? "live" : "test"; }

    void commit(const RaiseFormat& command) {
        REQUIRE(builder.add(asked(command)).has_value());
        apply();
    }
    void commit(const auto& command) {
        if (view().formats().agreed < split_format)
            append_in_format_5(builder.growing(), command, clock.now());
        else
            REQUIRE(builder.add(asked(command)).has_value());
        apply();
    }
    void bill(const UseRow& row) {
        if (!is_trade(*row.billed)) return billed[row.billed->environment].add(paid_units_of(row));
        billed[row.billed->environment].add(traded_units(row));
        billed[row.billed->refunded_to].add(traded_units(row), -1);
    }
    void apply() {
        REQUIRE(log.append(builder.batch()).has_value());
        for (const SealedEvent& sealed : builder.events()) {
            tables.apply(sealed.event, sealed.leaf);
            for (const UseRow& row : rows_of(sealed.event))
                if (row.billed) bill(row);
        }
        tables.publish();
        builder.clear();
        clock.advance(2ms);
    }
    const LedgerView& view() { return builder.growing().view(); }
    KeyId ann() { return view().customer("acme", "ann")->id; }
    void choose(const char* plan) {
        SetCustomer command{"acme", "ann", bit_of(Setting::plan)};
        command.settings.plan = plan;
        commit(command);
    }
    std::int64_t remaining(const KeyId& id) {
        return quota_remaining(*view().key(id)->quota(), view().use(id), clock.now());
    }
    Withdrawal forward(const UseKey& check) {
        const CheckBatch batch{.sender = digest_of(9), .tag = {0, 1}, .uses = {check}};
        const Receipt receipt = CheckBatches(builder).add(batch);
        apply();
        return {batch.tag, receipt.checks.event, 0};
    }
    void withdraw(const Withdrawal& check) {
        CheckBatch batch{.sender = digest_of(9), .tag = {0, 2}, .uses = {}};
        batch.withdrawals = {check};
        CheckBatches(builder).add(batch);
        apply();
    }

    MemoryLog log;
    Tables tables;
    TestClock clock{Timestamp(std::chrono::sys_days(2027y / 1 / 20)) + 12h};
    SeededRandom random{1};
    BatchBuilder builder{log, tables, clock, random};
    std::map<std::string, PaidUnits> billed;
};

struct Unit {
    Timestamp time;
    std::uint32_t key;
};

// The key 0 is the customer. The only new period begins in February.
void refund(std::vector<Unit>& units, std::uint32_t key, std::uint64_t count) {
    const Timestamp february = std::chrono::sys_days(2027y / 2 / 1);
    std::uint64_t of_other = 0;
    for (; count > 0; --count) {
        auto taken = units.rbegin();
        const auto own = std::ranges::find(taken, units.rend(), key, &Unit::key);
        if (own != units.rend() && (own->time >= february || taken->time < february)) taken = own;
        if (taken->key != key) ++of_other;
        units.erase(std::prev(taken.base()));
    }
    // Only units that remain after the whole refund are traded.
    for (auto unit = units.rbegin(); unit != units.rend() && of_other > 0; ++unit) {
        if (unit->key != key) continue;
        unit->key = 3 - key;
        --of_other;
    }
}

TEST_CASE("a key's refund trades units from before the split", "[sum]") {
    Shop shop(5);
    shop.choose("monthly");
    shop.commit(check_of(1, 10));
    shop.commit(RaiseFormat{split_format});
    shop.commit(check_of(2, 4));
    shop.commit(RefundKey{key_id(1), 4});
    CHECK(shop.billed["live"].total() == 6);
    CHECK(shop.billed["test"].total() == 4);
    shop.commit(RefundKey{key_id(1), 6});
    shop.commit(RefundKey{shop.ann(), 50});
    for (const char* environment : {"", "live", "test"})
        CHECK(shop.billed[environment].total() == 0);
    CHECK(shop.remaining(shop.ann()) == 1000);
}

TEST_CASE("a busy customer's sum is exact for any start and any end of the log", "[sum]") {
    std::mt19937_64 engine(test_seed());
    Shop shop;
    shop.commit(SetCustomer{"acme", "ann"});
    std::vector<Unit> units;
    std::map<std::uint32_t, std::uint64_t> used;  // by key
    std::map<std::uint64_t, std::vector<Unit>> by_end;
    for (std::size_t round = 0; round < 9; ++round) {
        const int pause_max = std::array{2, 200, 9000}.at(round % 3);
        std::uint32_t key = 1;
        for (int i = 0; i < 120; ++i) {
            shop.clock.advance(draw(engine, 0, pause_max) * 1s);
            if (draw(engine, 0, 20) == 0) key = 3 - key;
            units.push_back({shop.clock.now(), key});
            ++used[key];
            shop.commit(check_of(key, 1));
        }
        by_end[shop.log.next_seq()] = units;
        key = draw(engine, 0U, 2U);
        auto left = draw<std::uint64_t>(engine, 1, 150);
        shop.commit(RefundKey{key == 0 ? shop.ann() : key_id(key), left});
        left = std::min<std::uint64_t>({left, units.size(), key == 0 ? left : used[key]});
        if (key != 0) used[key] -= left;
        refund(units, key, left);
        for (const std::uint32_t one : {1U, 2U})
            REQUIRE(shop.billed[Shop::environment_of(one)].total() ==
                    std::ranges::count(units, one, &Unit::key));
        if (round == 6) REQUIRE(write_use_rows(shop.log, shop.tables.use_tail()).has_value());
    }
    for (const auto& [end, then] : by_end) {
        for (std::size_t first = 0; first < then.size(); first += then.size() / 4) {
            UnitsReading reading(shop.log, shop.tables, {shop.ann(), then[first].time});
            reading.read(end);
            CHECK(reading.answer().units == then.size() - first);
        }
    }
}

TEST_CASE("a customer's checks count without a quota, also before format 6", "[sum]") {
    Shop shop(5);
    shop.choose("monthly");
    std::vector<Timestamp> times;
    for (std::uint32_t i = 0; i < 24; ++i) {
        if (i == 11) shop.commit(RaiseFormat{split_format});
        if (i == 18) REQUIRE(write_use_rows(shop.log, shop.tables.use_tail()).has_value());
        shop.clock.advance(i % 4 * i % 5 * 7h);
        times.push_back(shop.clock.now());
        shop.commit(check_of(1 + i % 2, i % 3));
        if (i % 5 == 0) shop.commit(ChargeKey{key_id(1), 9});
        if (i % 7 == 0) shop.commit(RefundKey{shop.ann(), 4});
    }
    UnitsQuestion question{.key = shop.ann(), .asked = UnitsAsked::count, .meter = "checks"};
    for (std::size_t first = 0; first < times.size(); ++first) {
        question.since = times[first];
        CHECK(find_units(shop.log, shop.tables, question) == times.size() - first);
    }
}

TEST_CASE("a recount finds what credits paid in rows without a split", "[sum]") {
    const bool has_later_row = GENERATE(false, true);
    Shop shop(5);
    shop.choose("daily");
    shop.commit(CreditKey{shop.ann(), 520});
    shop.commit(check_of(1, 30));
    for (std::size_t i = 0; i < History::uses_read_max; ++i) shop.commit(check_of(1, 0));
    shop.clock.advance(14 * 24h);
    shop.commit(check_of(1, 110));
    if (has_later_row) shop.commit(RaiseFormat{split_format});
    shop.commit(check_of(1, 100));
    shop.commit(RaiseFormat{split_format});
    shop.clock.advance(24h);
    shop.choose("monthly");
    CHECK(shop.remaining(shop.ann()) == 1290);
    shop.commit(RefundKey{key_id(1), 210});
    CHECK(shop.view().use(shop.ann()).credits == 500);
    CHECK(shop.remaining(shop.ann()) == 1500);
}

TEST_CASE("a check comes off the opening bill of a later adoption", "[sum]") {
    Shop shop;
    const bool has_quota = GENERATE(false, true);
    if (has_quota)
        for (const std::uint32_t key : {1U, 2U})
            shop.commit(set_quota(key, calendar_quota(100, CalendarUnit::month)));
    const ShownCheck receipt{shop.clock.now()};
    const Withdrawal check = shop.forward(check_of(1, 7));
    shop.commit(AdoptCustomers{"acme", {"ann"}, true});
    REQUIRE(shop.billed["live"].total() == 7);
    SECTION("by a refund") {
        shop.commit(RefundKey{key_id(1), 99});
    }
    SECTION("by its receipt") {
        shop.commit(RefundKey{key_id(1), 7, receipt});
    }
    SECTION("by its withdrawal") {
        shop.withdraw(check);
    }
    CHECK(shop.billed["live"].total() == 0);
    if (has_quota) CHECK(shop.remaining(shop.ann()) == 100);
    shop.commit(RefundKey{shop.ann(), 99});
    CHECK(shop.billed[""].total() + shop.billed["live"].total() == 0);
}

TEST_CASE("a withdrawn check returns its credits, which pay a later debt", "[sum]") {
    Shop shop;
    shop.choose("daily");
    shop.commit(CreditKey{shop.ann(), 5});
    const Withdrawal check = shop.forward(check_of(1, 15));
    shop.clock.advance(GENERATE(0h, 13h));
    shop.commit(ChargeKey{key_id(2), 12});
    shop.withdraw(check);
    CHECK(shop.billed["live"] == PaidUnits{});
    CHECK(shop.billed["test"] == PaidUnits{.from_plan = 10, .from_credits = 2});
    CHECK(shop.remaining(shop.ann()) == 3);
}

TEST_CASE("a refund and a withdrawn check lessen a resting debt, and keep the revision", "[sum]") {
    Shop shop;
    const QuotaLimit prepaid{.limit = 10, .window = {}};
    shop.commit(set_quota(1, prepaid));
    const Withdrawal check = shop.forward(check_of(1, 7));
    shop.commit(ChargeKey{key_id(1), 23});
    shop.commit(set_quota(1, calendar_quota(100, CalendarUnit::day)));
    const std::uint64_t revision = shop.view().key(key_id(1))->revision;
    shop.withdraw(check);
    shop.commit(RefundKey{key_id(1), 2});
    CHECK(shop.view().key(key_id(1))->revision == revision);
    shop.commit(set_quota(1, prepaid));
    CHECK(shop.remaining(key_id(1)) == -11);
}

}}  // namespace keyledger::units_reading_test
