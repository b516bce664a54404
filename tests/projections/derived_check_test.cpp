#include "projections/replay/derived_check.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/log/usage_counts.hpp"
#include "ledger/values/ledger_format.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/use_list.hpp"
#include "projections/indexes/use_tail.hpp"
#include "projections/replay/snapshot.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <random>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

// With a snapshot in the middle, and rows of a part of the uses.
struct Ledger {
    Ledger() : history(test_seed()) {
        history.steps(100);
        REQUIRE(write_use_rows(history.log, history.tables.use_tail()).has_value());
        SnapshotWriter writer(history.tables);
        while (const auto row = writer.next()) REQUIRE(history.log.put({*row}).has_value());
        history.steps(50);
        // A step writes the rows of all uses now and then, the last one too.
        while (history.tables.use_tail().size() == 0) history.steps(1);
    }
    std::optional<std::string> wrong() { return wrong_with_derived(history.log); }

    RandomHistory history;
};

}  // namespace

TEST_CASE("rows that a ledger wrote as it went are those that its events make") {
    INFO("KEYLEDGER_TEST_SEED=" << test_seed());
    Ledger ledger;
    CHECK_FALSE(ledger.wrong());
    REQUIRE(write_use_rows(ledger.history.log, ledger.history.tables.use_tail()).has_value());
    CHECK_FALSE(ledger.wrong());
    // What time has ended may be gone.
    ledger.history.clock.advance(std::chrono::days(100));
    ledger.history.steps(20);
    CHECK_FALSE(ledger.wrong());
}

TEST_CASE("a row that is gone, changed or added is found, whichever family it is of") {
    INFO("KEYLEDGER_TEST_SEED=" << test_seed());
    for (const Family family : derived_families) {
        Ledger ledger;
        MemoryLog& log = ledger.history.log;
        const auto rows = rows_of(log, family);
        REQUIRE_FALSE(rows.empty());
        const auto& [key, value] = rows[rows.size() / 2];
        CAPTURE(to_hex(key));
        REQUIRE(log.erase(family, key, key + '\0').has_value());
        CHECK(ledger.wrong());
        std::string other = value;
        if (family == Family::usage) {
            UsageCounts counts = *decode_usage_counts(value);
            counts.by_outcome[0] += 1;
            other = encode(counts);
        } else {
            other.back() ^= 1;
        }
        REQUIRE(log.put({{family, key, other}}).has_value());
        CHECK(ledger.wrong());
        REQUIRE(log.erase(family, key, key + '\0').has_value());
        REQUIRE(log.put({{family, key, value}}).has_value());
        CHECK_FALSE(ledger.wrong());
        REQUIRE(log.put({{family, key + "x", value}}).has_value());
        CHECK(ledger.wrong());
    }
}

TEST_CASE("lists of uses match the events, wherever they begin and end") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    RandomHistory history(seed);
    history.steps(50);
    // The first uses get a row each, as in a ledger that began before there were lists.
    REQUIRE(history.log.put({stated_format(use_lists_format - 1)}).has_value());
    REQUIRE(write_use_rows(history.log, history.tables.use_tail()).has_value());
    REQUIRE(history.log.put({stated_format(ledger_format_oldest_written)}).has_value());
    for (int part = 0; part < 10; ++part) {
        history.steps(draw<std::size_t>(engine, 1, 30));
        REQUIRE(write_use_rows(history.log, history.tables.use_tail()).has_value());
    }
    CHECK_FALSE(wrong_with_derived(history.log));
    const auto rows = rows_of(history.log, Family::history);
    const auto list = std::ranges::find_if(rows, [](const auto& row) {
        const auto seqs = listed_uses(row.first, row.second);
        return seqs && seqs->size() > 1;
    });
    REQUIRE(list != rows.end());
    const auto& [key, value] = *list;
    // Without its oldest use.
    REQUIRE(
        history.log.put({{Family::history, key, value.substr(0, value.size() - 1)}}).has_value());
    CHECK(wrong_with_derived(history.log));
    REQUIRE(history.log.put({{Family::history, key, value}}).has_value());
    CHECK_FALSE(wrong_with_derived(history.log));
}

TEST_CASE("a snapshot that was made to say something else is found") {
    RandomHistory history(1);
    history.commit({asked(new_key(1, "w0")), asked(new_key(2, "w0"))});
    history.commit({asked(RevokeKey{key_id(1)})});
    RandomHistory liar(1);  // there it was the other one
    liar.commit({asked(new_key(1, "w0")), asked(new_key(2, "w0"))});
    liar.commit({asked(RevokeKey{key_id(2)})});
    SnapshotWriter writer(liar.tables);
    while (const auto row = writer.next()) REQUIRE(history.log.put({*row}).has_value());
    CHECK(wrong_with_derived(history.log));
    REQUIRE(history.log.clear(Family::snapshots).has_value());
    CHECK_FALSE(wrong_with_derived(history.log));
}

}  // namespace keyledger
