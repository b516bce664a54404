// How the events of format 6 state a recount, and how units were paid.

#include "ledger/decide/decide_retention.hpp"
#include "ledger/decide/decide_uses.hpp"
#include "ledger/rules/node_formats.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/export/event_json.hpp"
#include "projections/replay/plausible.hpp"
#include "tests/support/random_event.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <string>
#include <utility>

namespace keyledger::stored_split_test {
namespace {

constexpr Timestamp second_day{std::chrono::days(1)};

Event event_of(EventBody body) {
    return {.envelope = {}, .body = std::move(body)};
}

KeysUsed use_of(const BilledUse& bill, Timestamp used_at = {}) {
    UseRow check, billed;
    check.count = 1;
    billed.billed = bill;
    billed.used_at = used_at;
    return {.flush = {}, .rows = {check, billed}};
}

KeysUsed note_of(std::int64_t credits_spent, std::int64_t debt_refunded) {
    UseRow row;
    row.credits_spent = credits_spent;
    row.debt_refunded = debt_refunded;
    return {.flush = {}, .rows = {row}};
}

UsageSummarized summary_of(const PaidDay& paid) {
    UsageSummarized summary;
    summary.rows.emplace_back().paid = {paid};
    return summary;
}

std::string json_of(EventBody body) {
    std::string json;
    append_event(json, event_of(std::move(body)), Digest{});
    return json;
}

std::size_t leaf_bytes(EventBody body) {
    Event event = event_of(std::move(body));
    SeededRandom salts(1);
    return encode(event, salts).leaf.size();
}

}  // namespace

TEST_CASE("only an event that states a split or a recount needs format 6") {
    CHECK(format_of(QuotaRecounted{}) == 6);
    CHECK(format_of(use_of({.units = 5})) == 1);
    CHECK(format_of(use_of({.units = 5, .has_split = true})) == 6);
    CHECK(format_of(use_of({}, second_day)) == 6);
    CHECK(format_of(use_of({.refunded_to = "*"})) == 6);
    CHECK(format_of(note_of(1, 0)) == 6);
    CHECK(format_of(note_of(0, 1)) == 6);
    CHECK(format_of(KeyCredited{.key = {}, .units = 5, .spent = 1}) == 6);
    CHECK(format_of(UsageSummarized{}) == 3);
    CHECK(format_of(summary_of({})) == 6);

    KeyChanged changed;
    changed.resting_debt = 1;
    CHECK(format_of(changed) == 6);

    const auto check_statement = [](const Statement& statement, std::uint32_t format) {
        StatementsPosted ended, saved;
        ended.statements.emplace_back().statement = statement;
        saved.books.emplace_back().open = {statement};
        CHECK(format_of(ended) == format);
        CHECK(format_of(saved) == format);
    };
    check_statement({.sums = {.lines = {StatementLine{"live", 5, -1}}}}, 5);
    check_statement({.sums = {.lines = {StatementLine{"live", 5, -1, "pro"}}}}, 6);
    check_statement({.plan_since = second_day}, 6);
    check_statement({.status = KeyStatus::expired}, 6);
    StatementsPosted posted;
    posted.books.emplace_back().terms.has_split = true;
    CHECK(format_of(posted) == 6);
}

TEST_CASE("a replay refuses a recount or a split that no leader states") {
    const auto is_taken = [](EventBody body) { return is_plausible(event_of(std::move(body))); };
    CHECK(is_taken(QuotaRecounted{.of_key = {}, .debt = quota_limit_max}));
    CHECK_FALSE(is_taken(QuotaRecounted{.of_key = {}, .debt = quota_limit_max + 1}));
    CHECK_FALSE(is_taken(QuotaRecounted{.of_key = {}, .credits = 1, .debt = 1}));
    CHECK_FALSE(is_taken(QuotaRecounted{.of_key = {}, .window = -1}));
    CHECK(is_taken(use_of({.has_split = true, .from_credits = 9, .overage = -9}, second_day)));
    CHECK_FALSE(is_taken(use_of({.units = 9, .from_credits = 9})));
    CHECK_FALSE(is_taken(use_of({.has_split = true, .overage = INT64_MIN})));
    CHECK_FALSE(is_taken(use_of({.has_split = true}, Timestamp::max())));
    CHECK(is_taken(note_of(-9, 9)));
    CHECK_FALSE(is_taken(note_of(INT64_MIN, 0)));
    CHECK_FALSE(is_taken(note_of(0, -1)));
    CHECK(is_taken(summary_of({second_day, {.used_at = second_day}})));
    CHECK_FALSE(is_taken(summary_of({second_day, {.used_at = Timestamp::min()}})));
}

TEST_CASE("an event's JSON has the split only where it is known") {
    using Catch::Contains;
    CHECK_THAT(json_of(use_of({.units = 5})), Contains(R"("refundedLate":0}})"));
    CHECK_THAT(json_of(use_of({"live", 0, 0, 4, 5, true, -3, -2})),
               Contains(R"("refundedLate":5,"fromPlan":-4,"fromCredits":-3,"overage":-2}})"));
    CHECK_THAT(json_of(summary_of({second_day, {"live", {}, false, 1, 2, 3}})),
               Contains(R"("paid":[{"day":"1970-01-02T00:00:00.000Z","environment":"live",)"
                        R"("fromPlan":1,"fromCredits":2,"overage":3}])"));
    CHECK_THAT(json_of(QuotaRecounted{{}, 7, 100, 290, 0, 210}),
               Contains(R"("spent":100,"credits":290,"debt":0,"creditsSpent":210,"window":7})"));
}

TEST_CASE("rows take no more of their event than the rules allow for") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const auto bytes_of_last_row = [](auto fact) {
        const std::size_t before = leaf_bytes(fact);
        fact.rows.push_back(fact.rows.back());
        return leaf_bytes(fact) - before;
    };
    for (int round = 0; round < 300; ++round) {
        const Event event = random_event(engine, EventBody(UsageSummarized{}).index());
        const auto& summary = get<UsageSummarized>(event.body);
        if (summary.rows.empty()) continue;
        REQUIRE(bytes_of_last_row(summary) <= stated_bytes(summary.rows.back()));
    }

    // The first row widens the last, whose texts need the most padding.
    KeysUsed used = use_of({.environment = "live", .has_split = true}, second_day);
    std::swap(used.rows.front(), used.rows.back());
    UseRow& check = used.rows.back();
    check.scope = check.resource = "12345678";
    check.address = "192.0.2.7";
    CHECK(bytes_of_last_row(used) <= stored_bytes(check) + row_widening_bytes);
}

}  // namespace keyledger::stored_split_test
