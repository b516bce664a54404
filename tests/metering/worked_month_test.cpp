// Plays the month with which docs/contributing/metering.md begins, and compares its tables.

#include "ledger/rules/quota.hpp"
#include "ledger/rules/units.hpp"
#include "ledger/stored/event_codec.hpp"
#include "tests/metering/metered_ledger.hpp"
#include "tests/support/project_root.hpp"

#include <catch2/catch.hpp>

#include <fstream>
#include <string>
#include <utility>

namespace keyledger::metering::worked_month_test {
namespace {

using namespace std::chrono;

Time in_march(int day, minutes time = 12h) {
    return Date(2027y / March / day) + time;
}

// The first line of the page that begins like this.
std::string line_of_page(const std::string& start) {
    std::ifstream page(project_root() / "docs/contributing/metering.md");
    std::string line;
    while (std::getline(page, line) && !line.starts_with(start)) {
    }
    return line;
}

std::string day_and_time(Time time) {
    return spelled(time).substr(5, 11).replace(5, 1, " ");
}

// The customer's rows in the events from `seq` on, such as "03-02 12:00 limit +600".
std::string rows_from(const EventLog& log, std::uint64_t seq) {
    std::string text;
    for (; seq < log.next_seq(); ++seq) {
        const Event event = decode(log.read(seq).value().leaf, {}).value();
        const auto* used = get_if<KeysUsed>(&event.body);
        for (const UseRow& row : used ? used->rows : std::vector<UseRow>()) {
            if (!row.billed) continue;
            const PaidUnits paid = paid_units_of(row);
            text += (text.empty() ? "" : "; ") +
                    day_and_time(paid.is_change() ? paid.used_at : row.first);
            for (const auto& [name, units] :
                 {std::pair("limit", paid.from_plan), std::pair("credits", paid.from_credits),
                  std::pair("overage", paid.overage)}) {
                if (units == 0) continue;
                text += std::string(" ") + name + (units > 0 ? " +" : " −") +
                        std::to_string(std::abs(units));
            }
        }
    }
    return text.empty() ? "none" : text;
}

}  // namespace

TEST_CASE("the manual's worked month has the rows, balances and statement that it shows") {
    MeteredLedger ledger;
    for (const auto& [slug, limit] : {std::pair("pro", 1000), std::pair("free", 400)})
        ledger.take({Act::edit_plan, ann, 0, slug, {{limit, {}, true, 500}}, {}, {}, opening + 1s});
    ledger.take({.act = Act::set_plan, .plan = "pro", .at = opening + 2s});
    ledger.facts(false);

    const Time checked = in_march(12, 11h + 55min);
    const Steps month{
        {.act = Act::check, .who = ann_live, .units = 600, .at = in_march(2)},
        {.act = Act::credit, .units = 200, .at = in_march(5)},
        {.act = Act::check, .who = ann_live, .units = 40, .at = checked},
        {.act = Act::set_plan, .plan = "free", .at = in_march(12)},
        {.act = Act::charge, .who = ann_live, .units = 350, .at = in_march(12, 12h + 2min)},
        {Act::take_back, ann_live, 40, {}, {}, {}, checked, in_march(12, 12h + 4min)},
        {Act::report, ann_live, 300, {}, {}, {}, in_march(10), in_march(13), false, true},
        {.act = Act::credit, .units = 100, .at = in_march(20)},
        {.act = Act::refund, .units = 80, .at = in_march(25)},
        {.act = Act::check, .who = ann_live, .units = 130, .at = in_march(28)},
    };
    for (const Step& step : month) {
        const std::uint64_t seq = ledger.log().next_seq();
        ledger.take(step);
        ledger.facts(false);
        const KeyUse use = ledger.use(ann);
        CHECK_THAT(line_of_page("| " + day_and_time(step.at)),
                   Catch::EndsWith("| " + rows_from(ledger.log(), seq) + " | " +
                                   std::to_string(use.quota_spent) + " | " +
                                   std::to_string(credits_of(use)) + " | " +
                                   std::to_string(debt_of(use)) + " |"));
    }

    ledger.take({.act = Act::post, .at = in_march(31) + 24h});
    Facts facts = ledger.facts(true);
    CHECK(facts["ann.1.final"] == "1");
    for (const std::string plan : {"pro", "free"}) {
        std::string line = "| `" + plan + "` |";
        for (const char* part : {"cost", "fromPlan", "fromCredits", "overage"})
            line += ' ' + facts["ann.1.lines." + plan + ".live." + part] + " |";
        CHECK(line_of_page("| `" + plan + "` |") == line);
    }
    ledger.verify();
}

}  // namespace keyledger::metering::worked_month_test
