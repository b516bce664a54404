#include "projections/indexes/event_index.hpp"

#include "ledger/log/expiry.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/replay/derived_check.hpp"
#include "projections/tables/index_feed.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <set>
#include <thread>

namespace keyledger::event_index_test {
namespace {

// Made-up events: three in each millisecond, one check in each, and a term for some multiples.
struct Numbers {
    static constexpr std::array<std::uint32_t, 3> divisors{1, 97, 5000};

    Numbers() { index.open(log, 0); }
    void add_until(std::uint64_t end) {
        for (std::uint64_t seq = index.end(); seq < end; ++seq) {
            IndexEntry entry{seq, Timestamp(Duration(1 + seq / 3)), {}, {}, {{.count = 1}}};
            for (const std::uint32_t divisor : divisors)
                if (seq % divisor == 0) entry.terms.push_back({.workspace = divisor});
            index.add(entry);
        }
    }
    bool store() {
        return index.store_segment(
            [&](const std::vector<Row>& rows) { return log.put(rows).has_value(); });
    }
    std::optional<std::uint64_t> checks() const {
        const auto sums = index.usage(0, BucketWidth::day, {}, Timestamp(Duration(1)), 0);
        return sums ? std::optional(sums->at({}).by_outcome[0]) : std::nullopt;
    }

    MemoryLog log;
    EventIndex index;
};

}  // namespace

TEST_CASE("the index finds events and times, whether they are stored, in memory or still to come") {
    INFO("KEYLEDGER_TEST_SEED=" << test_seed());
    std::mt19937_64 engine(test_seed());
    constexpr std::uint64_t end = 3 * events_per_segment + 100;
    const std::uint32_t divisor = GENERATE(from_range(Numbers::divisors));
    Numbers numbers;
    numbers.add_until(end);
    do {
        IndexCursor cursor(numbers.index);
        cursor.add({.workspace = divisor});
        for (int round = 0; round < 50; ++round) {
            const std::uint64_t from = engine() % 4 * events_per_segment + engine() % 3 * 60;
            const SeqRange range{from, from + engine() % 3 * events_per_segment + engine() % 3};
            std::optional<std::uint64_t> first, last;
            for (std::uint64_t seq = range.from; seq < range.until; ++seq) {
                if (seq < end && seq % divisor != 0) continue;
                first = first.value_or(seq);
                last = seq;
            }
            REQUIRE(cursor.first_in(range) == first);
            REQUIRE(cursor.last_in(range) == last);
            const std::uint64_t time = from / 3 + engine() % 2;
            const auto bound = numbers.index.first_after(Timestamp(Duration(time)));
            REQUIRE(bound.seq == std::min(3 * time, end));
            REQUIRE(bound.is_found == (3 * time < end));
        }
    } while (numbers.store());
}

TEST_CASE("a segment counts once while it is being stored") {
    constexpr std::uint64_t end = 6 * events_per_segment;
    Numbers numbers;
    numbers.add_until(end);
    CHECK_FALSE(numbers.index.store_segment([](const std::vector<Row>&) { return false; }));
    numbers.index.store_segment([&](const std::vector<Row>& rows) {
        REQUIRE(numbers.log.put(rows).has_value());
        CHECK(numbers.checks() == end);
        return true;
    });
    const std::jthread storing([&] {
        while (numbers.store()) continue;
    });
    for (int round = 0; round < 1000; ++round) REQUIRE(numbers.checks().value_or(end) == end);
}

TEST_CASE("a list expires when a rule has removed its whole segment") {
    const auto expired = [](const EventBody& body, const RowTimes& times) {
        return is_expired(Family::index, list_row_key({class_of(body)}, 0), "", times);
    };
    constexpr std::uint64_t end = events_per_segment;
    CHECK(expired(KeysUsed{}, {.uses_from = end}));
    CHECK(expired(QuotaLeased{}, {.uses_from = end}));
    CHECK(expired(QuotaRecounted{}, {.uses_from = end}));
    CHECK(expired(HistoryRead{}, {.reads_from = end}));
    CHECK_FALSE(expired(KeysUsed{}, {.uses_from = end - 1, .reads_from = end}));
    CHECK_FALSE(expired(HistoryRead{}, {.uses_from = end, .reads_from = end - 1}));
    CHECK_FALSE(expired(KeyRevoked{}, {.uses_from = end, .reads_from = end}));
}

TEST_CASE("a changed row of the event index is found, whatever its kind") {
    INFO("KEYLEDGER_TEST_SEED=" << test_seed());
    RandomHistory live(test_seed());
    while (live.log.next_seq() < events_per_segment) live.step();
    EventIndex& index = live.tables.event_index();
    index.open(live.log, 0);
    IndexFeed feed(live.log, live.tables, index);
    while (feed.catch_up(live.log.next_seq())) continue;
    REQUIRE(index.store_segment([&](const auto& rows) { return live.log.put(rows).has_value(); }));
    CHECK(stored_index_end(live.log) == events_per_segment);
    CHECK_FALSE(wrong_with_derived(live.log));
    std::set<char> kinds;
    for (const auto& [key, value] : rows_of(live.log, Family::index)) {
        if (!kinds.insert(key.front()).second) continue;
        CAPTURE(to_hex(key));
        std::string changed = value;
        changed.back() ^= 1;
        REQUIRE(live.log.put({{Family::index, key, changed}}).has_value());
        CHECK(wrong_with_derived(live.log).value_or("").starts_with("the event index"));
        REQUIRE(live.log.put({{Family::index, key, value}}).has_value());
    }
    CHECK(kinds.size() >= 5);
}

}  // namespace keyledger::event_index_test
