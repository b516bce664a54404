// Three months of a ledger under a retention rule, on a real disk: it stops growing, and all that
// is left can be verified.

#include "ledger/log/tree_rows.hpp"
#include "projections/history/history.hpp"
#include "projections/integrity/verify.hpp"
#include "projections/replay/derived_check.hpp"
#include "projections/replay/replay.hpp"
#include "replication/commit/batch_builder.hpp"
#include "replication/retention/details_remover.hpp"
#include "replication/retention/retention_plan.hpp"
#include "replication/retention/summary_parts.hpp"
#include "tests/support/given.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/rocksdb_directory.hpp"
#include "tests/support/test_clock.hpp"

#include <catch2/catch.hpp>

#include <filesystem>

namespace keyledger::quarter_test {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;

constexpr std::uint32_t keys = 20;
const auto flush_every = budget(60min, 15min);
constexpr std::uint64_t node = 7;

// What the ledger thread, the keeper and the indexer do, on one thread and by a clock of its own.
class Quarter {
public:
    Quarter() {
        const std::string version = version_with_format("1", ledger_format_newest);
        commit({asked(RecordStart{{.node = node, .boot = 1, .version = version}}),
                asked(RaiseFormat{}), asked(CreateWorkspace{document("acme")})});
        for (std::uint32_t number = 1; number <= keys; ++number) commit({asked(new_key(number))});
        commit({asked(SetRetention{{.uses = days(7), .reads = days(30), .needs_archive = false}})});
    }

    void live_a_day() {
        for (auto time = 0min; time < 24h; time += flush_every) {
            clock.advance(flush_every);
            use_all_keys();
        }
        REQUIRE(write_use_rows(*log, tables.use_tail()).has_value());
        keep_rule();
    }

    // After all that expires has gone.
    std::uintmax_t bytes() {
        for (const Family family : {Family::history, Family::usage, Family::idempotency})
            REQUIRE(log->compact(family).has_value());
        std::uintmax_t sum = 0;
        for (const std::string& file : files_in(directory.file("db"), ".sst"))
            sum += std::filesystem::file_size(file);
        return sum;
    }

    TemporaryDirectory directory;
    std::unique_ptr<RocksdbLog> log = open_log(directory.file("db"), Mode::create);
    Tables tables;
    TestClock clock{midnight_of(dawn)};
    std::uint64_t checks = 0;

private:
    void commit(const std::vector<Submission>& submissions) {
        builder_.clear();
        for (const Submission& submission : submissions)
            REQUIRE(builder_.add(submission).has_value());
        LogBatch batch = builder_.batch();
        batch.durability = Durability::deferred;  // nobody pulls the plug
        REQUIRE(log->append(batch).has_value());
        for (const SealedEvent& sealed : builder_.events()) tables.apply(sealed.event, sealed.leaf);
        tables.publish();
        log->set_ledger_time(tables.ledger_time());
        const auto uses = tables.retention()->removal(Details::uses);
        log->set_details_from(uses.before, uses.until);
    }

    void use_all_keys() {
        RecordUses uses{.flush = {.node = node, .boot = 1, .number = ++flushes_}, .rows = {}};
        for (std::uint32_t number = 1; number <= keys; ++number) {
            UseRow row;
            row.key = key_id(number);
            row.secret_version = 1;
            row.scope = "leads:read";
            row.count = 50 + static_cast<std::uint32_t>((flushes_ * number) % 101);
            row.first = clock.now() - flush_every + Duration(number);
            row.last = clock.now() - Duration(flushes_ * number % 1000);
            checks += row.count;
            uses.rows.push_back(row);
        }
        commit({asked(uses)});
    }

    void keep_rule() {
        const SummaryParts parts(*log, tables);
        while (is_summary_due(*tables.retention(), clock.now()))
            commit({asked(parts.next(*tables.retention(), clock.now()))});
        clock.advance(second_thoughts);
        const History history(*log, tables.use_tail());
        const EventTimes events{.newest = tables.ledger_time(),
                                .first_from =
                                    [&](Timestamp time) {
                                        const auto last =
                                            history.seq_at(time - Duration(1), tables.applied());
                                        return last ? *last + 1 : 0;
                                    },
                                .time_of = {}};
        const auto removed = due_removal(*tables.retention(), Details::uses, clock.now(), events);
        if (removed) commit({asked(RemoveDetails{*removed})});
        DetailsRemover remover(*log, tables, [](const auto& work) { REQUIRE(work().has_value()); });
        while (remover.step()) {
        }
        REQUIRE(remover.status().has_value());
    }

    SeededRandom random_{1};
    BatchBuilder builder_{*log, tables, clock, random_};
    std::uint64_t flushes_ = 0;
};

}  // namespace

TEST_CASE("with a rule of a week, a ledger of three months is hardly larger than one of a month") {
    Quarter quarter;
    std::uintmax_t after_month = 0;
    for (int day = 1; day <= 90; ++day) {
        quarter.live_a_day();
        if (day == 30) after_month = quarter.bytes();
    }
    const std::uintmax_t after_quarter = quarter.bytes();
    INFO("after a month " << after_month << " bytes, after three " << after_quarter);
    // What grows for ever: the tree, the places of removed events, and summaries.
    CHECK(after_quarter < after_month * 2);
    CHECK(quarter.tables.summary_mismatches() == 0);

    std::uint64_t total = 0, by_day = 0;
    const History history(*quarter.log, quarter.tables.use_tail());
    for (const KeyEntry& entry : quarter.tables.keys()) {
        total += entry.use().total;
        for (const auto& [day, counts] :
             history.usage(entry.id, BucketWidth::day, {}, quarter.clock.now() + days(1), 1000))
            for (const std::uint64_t count : counts.by_outcome) by_day += count;
    }
    CHECK(total == quarter.checks);
    CHECK(by_day == quarter.checks);

    const Verification found = verify_log(*quarter.log, {});
    CHECK((found.wrong ? to_text(*found.wrong) : "") == "");
    CHECK(wrong_with_derived(*quarter.log).value_or("") == "");
}

}  // namespace keyledger::quarter_test
