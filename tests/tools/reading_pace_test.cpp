#include "tools/keyledger/audit/reading_pace.hpp"

#include "ledger/stored/event_codec.hpp"
#include "tests/support/golden_events.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <set>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

constexpr Timestamp midday = std::chrono::sys_days(std::chrono::year(2026) / 11 / 21) + 12h;

std::string stored_leaf(Event event) {
    SeededRandom salts(1);
    return encode(event, salts).leaf;
}

}  // namespace

TEST_CASE("on an idle ledger a watch reads ever more rarely") {
    for (const std::uint64_t watches : {1U, 3U}) {
        CAPTURE(watches);
        ReadingPace pace;
        pace.done(100, true, midday);
        std::uint64_t unread = 3 * watches, readings = 0;
        for (Duration idle{}; idle < std::chrono::days(365); idle += 1min) {
            if (!pace.is_due(unread, midday + idle)) continue;
            pace.done(unread, false, midday + idle);
            ++readings;
            unread = 3 * watches;  // the others read as often
        }
        CHECK(readings > 10);  // what came alone is read some day
        CHECK(readings < 30);
    }
}

TEST_CASE("what a reading can't have caused is read at once, and all else soon after it") {
    ReadingPace pace;
    pace.done(100, true, midday);
    CHECK_FALSE(pace.is_due(0, midday + 24h));
    CHECK_FALSE(pace.is_due(3, midday + 10s));
    CHECK(pace.is_due(4, midday + 10s));
    CHECK(pace.is_due(1, midday + 1min));
    for (int i = 0; i < 10; ++i) pace.done(3, false, midday);
    CHECK_FALSE(pace.is_due(3, midday + 24h / 2));
    CHECK(pace.is_due(4, midday + 10s));
    CHECK(pace.is_due(1, midday - 1h));  // by a clock that was set back
    pace.done(4, true, midday);
    CHECK(pace.is_due(1, midday + 1min));
}

TEST_CASE("records of readings are distinguished from all other events") {
    std::set<std::string_view> records;
    for (const Event& event : golden_events())
        if (records_reading(stored_leaf(event))) records.insert(type_name(event.body));
    Event stated = golden_events()[9];
    stated.body = DeliveriesStated{};
    if (records_reading(stored_leaf(stated))) records.insert(type_name(stated.body));
    CHECK(records == std::set<std::string_view>{"DeliveriesStated", "HistoryRead", "KeysUsed",
                                                "FeedSealed", "RequestAnswered",
                                                "StreamHeadsSealed"});
    Event event = golden_events()[9];
    auto& used = get<KeysUsed>(event.body);
    REQUIRE(used.rows.size() > 1);
    CHECK_FALSE(records_reading(stored_leaf(event)));
    for (UseRow& row : used.rows) row.scope = "events:read";
    CHECK(records_reading(stored_leaf(event)));
    CHECK_FALSE(records_reading("junk"));
}

}  // namespace keyledger
