// What an audit says about statements and summaries that were changed and hashed again.
// metering_model_test.cpp verifies honest random histories.

#include "ledger/stored/event_codec.hpp"
#include "projections/integrity/verify.hpp"
#include "tests/metering/metered_ledger.hpp"
#include "tests/support/pruned_history.hpp"

#include <catch2/catch.hpp>

namespace keyledger::metering {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

// Ann uses 343 units in January, 20 in February and 7 in March. Bob uses 50 in January.
struct BilledQuarter {
    MeteredLedger ledger;
    Time now = opening;

    BilledQuarter() {
        on(5, {Act::check, ann_live, 343});
        on(6, {Act::check, bob_live, 50});
        on(7, {.act = Act::charge, .who = ann, .units = 9, .is_metered = true});
        on(40, {Act::check, ann_live, 20});
        on(62, {Act::check, ann_live, 7});
        on(64, {Act::post});
    }
    void on(int day, Step step) {
        step.at = now = std::max<Time>(now + 2ms, opening + std::chrono::days(day));
        ledger.take(step);
    }
    // Saves the books and writes a summary, but removes only the first day, which has no checks.
    void summarize() { on(65, {Act::prune, ann, 64}); }

    template <class Fact>
    std::string flaw_after(const std::function<void(Fact&)>& change) const {
        const auto log = forged(ledger.log(), [&](Event& event) {
            if (auto* fact = get_if<Fact>(&event.body)) change(*fact);
        });
        CHECK_FALSE(verify_log(*log, {}).wrong);  // so a restore accepts it
        return verify_log_and_sums(*log, {}).wrong.value_or(Flaw{}).what;
    }
    // `change` gets each final statement that has units.
    std::string flaw_of_bills(const std::function<void(Statement&, StatementLine&)>& change) const {
        return flaw_after<StatementsPosted>([&](StatementsPosted& posted) {
            for (FinalStatement& one : posted.statements)
                for (StatementLine& line : one.statement.sums.lines) change(one.statement, line);
        });
    }
};

}  // namespace

TEST_CASE("an audit recomputes the totals of every statement") {
    const BilledQuarter quarter;
    const Verification found = verify_log_and_sums(quarter.ledger.log(), {});
    CHECK_FALSE(found.wrong);
    CHECK(found.statements.proved >= 4);
    CHECK(found.statements.unproved == 0);
    CHECK_THAT(quarter.flaw_of_bills([](Statement&, StatementLine& line) {
        if (line.cost == 343) line.cost = 29'350;
    }),
               Contains("29350 units, but the events add up to 343"));
    for (const auto number : {&StatementLine::adjustments, &StatementLine::cost_overage,
                              &StatementLine::adjusted_credits, &StatementLine::cost_moved}) {
        const auto raise = [&](Statement&, StatementLine& line) { line.*number += 1; };
        CHECK_THAT(quarter.flaw_of_bills(raise), Contains("but the events add up to"));
    }
    const auto drop = [](Statement& period, StatementLine&) { period.sums.meter_lines.clear(); };
    CHECK_THAT(quarter.flaw_of_bills(drop), Contains("0 units on the meter emails"));
}

TEST_CASE("units can't move to another period or customer") {
    const BilledQuarter quarter;
    for (const std::int64_t other : {20, 50}) {
        const auto shift = [&](Statement&, StatementLine& line) {
            if (line.cost == 343) line.cost -= 3;
            if (line.cost == other) line.cost += 3;
        };
        CHECK_THAT(quarter.flaw_of_bills(shift), Contains("but the events add up to"));
    }
}

TEST_CASE("a customer's statements must follow each other") {
    const BilledQuarter quarter;
    const auto overlap = [](Statement& period, StatementLine&) { period.from -= 1h; };
    CHECK_THAT(quarter.flaw_of_bills(overlap), Contains("does not follow"));
    const auto repeat = [](StatementsPosted& posted) {
        posted.statements.push_back(posted.statements.back());
    };
    CHECK_THAT(quarter.flaw_after<StatementsPosted>(repeat), Contains("does not follow"));
}

TEST_CASE("an audit recomputes saved books and daily sums") {
    BilledQuarter quarter;
    quarter.summarize();
    quarter.ledger.verify();
    const auto raise = [](StatementsPosted& posted) {
        for (CustomerBook& book : posted.books)
            for (StatementLine& line : book.open.back().sums.lines) line.cost += 1;
    };
    CHECK_THAT(quarter.flaw_after<StatementsPosted>(raise), Contains("has a saved book"));
    const auto flaw_of_days = [&](const auto& change) {
        return quarter.flaw_after<UsageSummarized>([&](UsageSummarized& summary) {
            for (StatedUse& row : summary.rows)
                for (DayOfUse& day : row.days)
                    if (day.cost == 343 && day.count == 1) change(day);
        });
    };
    CHECK_THAT(flaw_of_days([](DayOfUse& day) { day.cost += 2; }),
               Contains("on 2027-01-06 with 2 more units"));
    CHECK_THAT(flaw_of_days([](DayOfUse& day) { day.cost -= 2; }), Contains("2 fewer units"));
    CHECK_THAT(flaw_of_days([](DayOfUse& day) { day.count += 2; }),
               Contains("2 more valid checks"));
    CHECK_THAT(flaw_of_days([](DayOfUse& day) { day.day += 24h; }), Contains("on 2027-01-07"));
}

TEST_CASE("after retention, the verdict says what each statement rests on") {
    BilledQuarter quarter;
    quarter.on(66, {Act::prune, ann, 1});
    quarter.on(70, {Act::check, ann_live, 4});
    quarter.on(125, {Act::post});
    const Verification found = verify_log_and_sums(quarter.ledger.log(), {});
    CHECK_FALSE(found.wrong);
    CHECK(found.statements.unproved >= 4);
    CHECK(found.statements.from_saved == 2);
    CHECK(found.statements.proved == 2);
    CHECK(found.daily_sums.unproved > 0);
    const auto raise = [](Statement&, StatementLine& line) { line.cost += 1; };
    CHECK_THAT(quarter.flaw_of_bills(raise), Contains("12 units, but the events add up to 11"));
}

TEST_CASE("a checkpoint that fails names only a signed restore that kept fewer events") {
    const BilledQuarter quarter;
    const std::uint64_t kept = quarter.ledger.log().next_seq() - 1;
    const auto log = forged(quarter.ledger.log(), [&](Event& event) {
        if (event.envelope.seq != kept) return;
        event.body = UsageGap{.from = opening, .until = quarter.now};
        event.envelope.request_id =
            lost_history_request_id({.kept = kept, .backup_made = opening, .backup_size = kept});
    });
    const Verification found = verify_log(*log, {});
    REQUIRE_FALSE(found.wrong);
    CHECK(found.losses.size() == 1);
    const auto names_restore = [&](const TreeHead& own, std::uint64_t size) {
        TreeHead other{};
        other.size = size;
        const auto wrong = verify_log(*log, {own, other}).wrong;
        REQUIRE(wrong);
        return wrong->what.find("records a restore") != std::string::npos;
    };
    CHECK(names_restore(found.head, kept + 1));
    CHECK(names_restore(found.head, kept + 9));
    CHECK_FALSE(names_restore(found.head, kept));
    CHECK_FALSE(names_restore(stored_range(*log, kept)->head(), kept + 1));
}

}  // namespace keyledger::metering
