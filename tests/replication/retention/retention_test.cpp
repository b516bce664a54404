// Details go, and nothing else: random ledgers, live and made again from what is left.

#include "ledger/stored/removed_event.hpp"
#include "projections/history/history.hpp"
#include "projections/integrity/verify.hpp"
#include "projections/replay/derived_check.hpp"
#include "projections/replay/replay.hpp"
#include "projections/replay/snapshot.hpp"
#include "projections/usage/usage_index.hpp"
#include "replication/retention/details_remover.hpp"
#include "replication/retention/retention_keeper.hpp"
#include "replication/retention/retention_plan.hpp"
#include "replication/retention/summary_parts.hpp"
#include "tests/support/forwarding_log.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/running_sequencer.hpp"
#include "tests/support/unreadable_log.hpp"

#include <catch2/catch.hpp>

#include <future>

namespace keyledger {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;

class KeptHistory {
public:
    explicit KeptHistory(std::uint64_t seed) : live(seed) {}

    void set_rule(Duration kept) {
        live.commit({asked(SetRetention{{.uses = kept, .reads = kept, .needs_archive = false}})});
    }

    // As many parts as it takes; other commands come between them.
    void summarize(bool with_others = false) {
        REQUIRE(write_use_rows(live.log, live.tables.use_tail()).has_value());
        const SummaryParts parts(live.log, live.tables);
        do {
            const auto state = live.tables.retention();
            live.commit({asked(parts.next(*state, live.clock.now()))});
            if (with_others && live.tables.retention()->open_summary) live.steps(3);
        } while (live.tables.retention()->open_summary);
    }

    // All details before today; gives the first event whose details are kept.
    std::uint64_t remove() {
        const Timestamp before = midnight_of(live.clock.now() - days(1));
        const History history(live.log, live.tables.use_tail());
        const auto last = history.seq_at(before - Duration(1), live.tables.applied());
        const std::uint64_t until = last ? *last + 1 : 0;
        live.commit(
            {asked(RemoveDetails{{.details = Details::uses, .until = until, .before = before}})});
        const auto retention = live.tables.retention();
        live.log.set_details_from(before, until);
        // Each step by a node that was killed after the one before.
        for (bool has_more = true; has_more;) {
            DetailsRemover remover(live.log, live.tables, [](const auto& work) {
                const auto written = work();
                REQUIRE(written.has_value());
            });
            has_more = remover.step();
            REQUIRE(remover.status().has_value());
        }
        return until;
    }

    RandomHistory live;
};

std::size_t removed_events(const EventLog& log) {
    std::size_t removed = 0;
    const auto cursor = log.scan(0);
    while (const auto item = cursor->next()) removed += is_removed(item->leaf) ? 1U : 0U;
    return removed;
}

void check_made_again(const RandomHistory& live) {
    MemoryLog bare;
    copy_events(live.log, bare, live.log.next_seq());
    Tables rebuilt;
    const RestoreResult result = restore(bare, rebuilt, Rebuild::always);
    CHECK(problem_of(result).value_or("") == "");
    CHECK(difference(const_cast<Tables&>(live.tables), rebuilt) == "");
    CHECK(rebuilt.summary_mismatches() == 0);
}

std::string flaw_of(const EventLog& log) {
    const Verification found = verify_log(log, {});
    return found.wrong ? to_text(*found.wrong) : "";
}

class WatchedLog final : public ForwardingLog {
public:
    using ForwardingLog::ForwardingLog;

    void rows(Family family, std::string_view from, std::string_view until,
              const std::function<bool(std::string_view, std::string_view)>& visit) const override {
        if (family == Family::usage) before_usage();
        ForwardingLog::rows(family, from, until, visit);
    }
    Result<bool, LogFault> compact_events(std::uint64_t, std::uint64_t) override {
        ++compactions;
        return true;
    }

    std::function<void()> before_usage = [] {};
    int compactions = 0;
};

}  // namespace

TEST_CASE("rows of uses that are written during a summary neither change it nor restart it") {
    KeptHistory ledger(1);
    RandomHistory& live = ledger.live;
    live.steps(200);
    while (live.tables.use_tail().size() == 0) live.step();
    ledger.set_rule(days(1));
    live.clock.advance(days(1));
    WatchedLog log(live.log);
    const SummaryParts parts(log, live.tables);
    std::size_t reads = 0;
    log.before_usage = [&] { ++reads; };
    const SummarizeUsage quiet = parts.next(*live.tables.retention(), live.clock.now());
    REQUIRE(quiet.part.rows.size() > 2);

    const std::size_t quiet_reads = std::exchange(reads, 0);
    log.before_usage = [&] {
        if (++reads == quiet_reads / 2)
            REQUIRE(write_use_rows(live.log, live.tables.use_tail()).has_value());
    };
    CHECK(parts.next(*live.tables.retention(), live.clock.now()).part == quiet.part);
    CHECK(reads > quiet_reads);
    CHECK(reads < quiet_reads * 3 / 2);
}

TEST_CASE("files are rewritten only if details were removed from them") {
    RandomHistory live(1);
    WatchedLog log(live.log);
    DetailsRemover remover(log, live.tables, [](const auto& work) { REQUIRE(work().has_value()); });
    const auto remove_all = [&] {
        const DetailsRemoved all{
            .details = Details::uses, .until = log.next_seq(), .before = live.clock.now()};
        live.commit({asked(RemoveDetails{.removed = all, .is_done = true})});
        while (remover.step()) {
        }
        CHECK(DetailsRemover::uncompacted(log, Details::uses).from == all.until);
        return log.compactions;
    };
    CHECK(remove_all() == 0);
    live.steps(100);
    CHECK(remove_all() == 1);
}

TEST_CASE("many small events share a compaction, unless a restart has left their size unknown") {
    RandomHistory live(1);
    live.steps(100);
    constexpr std::uint64_t until = 75'000;
    const DetailsRemoved all{.details = Details::uses, .until = until, .before = live.clock.now()};
    live.commit({asked(RemoveDetails{.removed = all, .is_done = true})});
    LogBatch filler;
    filler.first_seq = live.log.next_seq();
    filler.events.assign(until, *live.log.read(0));
    REQUIRE(live.log.append(filler).has_value());

    WatchedLog log(live.log);
    const WriteBeside write = [](const auto& work) { REQUIRE(work().has_value()); };
    DetailsRemover first(log, live.tables, write), second(log, live.tables, write);
    while (DetailsRemover::removed_until(log, Details::uses) < until) REQUIRE(first.step());
    const bool restarts = GENERATE(false, true);
    while ((restarts ? second : first).step()) {
    }
    CHECK(log.compactions == (restarts ? 2 : 1));
    CHECK(DetailsRemover::uncompacted(log, Details::uses).from == until);
}

TEST_CASE("a summary that was prepared on an earlier day is not written") {
    KeptHistory ledger(test_seed());
    RandomHistory& live = ledger.live;
    live.steps(20);
    ledger.set_rule(days(1));
    const SummaryParts parts(live.log, live.tables);
    const SummarizeUsage late = parts.next(*live.tables.retention(), live.clock.now());
    live.clock.advance(days(1));
    const std::uint64_t before = live.log.next_seq();
    live.commit({asked(late)});
    CHECK(live.log.next_seq() == before);
    ledger.summarize();
    CHECK(live.tables.retention()->newest_summary);
}

TEST_CASE("without the details, replays come to the same keys, uses, quotas and rows") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    for (std::uint64_t round = 0; round < 8; ++round) {
        INFO("round " << round);
        KeptHistory ledger(seed + round);
        RandomHistory& live = ledger.live;
        live.steps(60);
        ledger.set_rule(days(1));
        ledger.summarize();
        live.clock.advance(days(1));
        live.steps(60);
        ledger.summarize(true);
        live.steps(20);
        live.clock.advance(days(1) + 1h);
        live.steps(30);
        ledger.summarize();
        live.steps(10);
        CHECK(live.tables.summary_mismatches() == 0);
        const std::string root = to_base64(view_of(verify_log(live.log, {}).head.root));

        const std::uint64_t until = ledger.remove();
        REQUIRE(until > 0);
        CHECK(removed_events(live.log) > 0);
        const auto cursor = live.log.scan(0);
        for (std::uint64_t seq = 0; seq < until; ++seq) {
            const auto item = cursor->next();
            const auto event = decode(item->leaf, item->personal);
            REQUIRE(event);
            CHECK_FALSE(holds_alternative<KeysUsed>(event->body));
        }

        CHECK(flaw_of(live.log) == "");
        check_made_again(live);
        REQUIRE(write_use_rows(live.log, live.tables.use_tail()).has_value());
        CHECK(wrong_with_derived(live.log).value_or("") == "");

        // It goes on: uses, another summary, and another removal.
        live.steps(40);
        ledger.summarize();
        live.clock.advance(days(1));
        live.steps(20);
        ledger.remove();
        CHECK(flaw_of(live.log) == "");
        check_made_again(live);
        CHECK(root != to_base64(view_of(verify_log(live.log, {}).head.root)));
    }
}

TEST_CASE("a past moment and the days of removed uses are told from summaries") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    KeptHistory ledger(seed);
    RandomHistory& live = ledger.live;
    live.steps(80);
    // A summary of a day that is not over does not state it yet.
    ledger.set_rule(days(1));
    ledger.summarize();
    live.clock.advance(days(1));
    live.steps(5);
    ledger.summarize();
    const std::uint64_t then = live.log.next_seq() - 1;
    REQUIRE(write_use_rows(live.log, live.tables.use_tail()).has_value());
    const History history(live.log, live.tables.use_tail());
    std::map<KeyId, KeyUse> uses;
    std::map<KeyId, std::vector<std::pair<Timestamp, UsageCounts>>> by_day;
    const Timestamp today = midnight_of(live.clock.now());
    for (const KeyId& key : live.keys) {
        if (!live.tables.find_key(key)) continue;
        uses[key] = live.tables.find_key(key)->use();
        by_day[key] = history.usage(key, BucketWidth::day, {}, today, 1000);
    }
    live.clock.advance(days(2));
    live.steps(5);
    ledger.summarize();
    REQUIRE(ledger.remove() > 0);
    for (const auto& [key, use] : uses) {
        INFO(to_text(key));
        CHECK(history.usage(key, BucketWidth::day, {}, today, 1000) == by_day.at(key));
        const auto past = history.key_at(key, then);
        REQUIRE(past);
        CHECK(past->use.total == use.total);
        CHECK(past->use.last_used_at == use.last_used_at);
    }
}

TEST_CASE("a summary states uses that have no rows yet") {
    KeptHistory ledger(4);
    RandomHistory& live = ledger.live;
    ledger.set_rule(days(1));
    live.commit({asked(new_key(1, "w0"))});
    live.commit({asked(use_of(digest_of(1)))});
    live.clock.advance(days(1));
    const SummaryParts parts(live.log, live.tables);
    const auto stated = [&] {
        return parts.next(*live.tables.retention(), live.clock.now()).part.rows.at(0).days;
    };
    const std::vector<DayOfUse> before = stated();
    REQUIRE(before.size() == 1);
    CHECK(before[0].count == 1);
    REQUIRE(write_use_rows(live.log, live.tables.use_tail()).has_value());
    CHECK(stated() == before);
}

TEST_CASE("a summary of keys that many nodes have leased is cut into parts that fit") {
    constexpr std::uint32_t keys = 200;
    constexpr std::uint64_t first_node = 101, nodes = 8;
    KeptHistory ledger(5);
    RandomHistory& live = ledger.live;
    const std::string version = version_with_format("1", ledger_format_newest);
    for (std::uint64_t node = first_node; node < first_node + nodes; ++node)
        live.commit({asked(RecordStart{{.node = node, .boot = 1, .version = version}})});
    for (std::uint32_t number = 1; number <= keys; ++number) {
        CreateKey key = new_key(number, "w0");
        key.settings.quota = QuotaLimit{.limit = 100'000, .window = {}, .lease = true};
        live.commit({asked(key)});
        for (std::uint64_t node = first_node; node < first_node + nodes; ++node)
            live.commit({asked(LeaseQuota{key.key, {.node = node, .boot = 1, .number = 1}, 10})});
    }
    ledger.set_rule(days(1));
    const std::uint64_t first = live.log.next_seq();
    ledger.summarize();

    const History history(live.log, live.tables.use_tail());
    std::size_t leases = 0;
    for (std::uint64_t seq = first; seq < live.log.next_seq(); ++seq) {
        const PastEvent part = *history.event(seq);
        for (const StatedUse& row : get<UsageSummarized>(part.event.body).rows)
            leases += row.leases.size();
    }
    CHECK(live.log.next_seq() - first > 1);
    CHECK(leases == keys * nodes);
}

TEST_CASE("a node that has counted otherwise than a summary says deletes nothing") {
    KeptHistory ledger(3);
    RandomHistory& live = ledger.live;
    live.steps(80);
    ledger.set_rule(days(1));
    live.clock.advance(days(2));
    live.steps(5);
    // Another node's summary, as a fault would have it.
    const KeyId key = live.keys.front();
    MemoryLog other;
    copy_events(live.log, other, live.log.next_seq());
    Tables tables;
    REQUIRE_FALSE(problem_of(restore(other, tables, Rebuild::always)));
    Event event;
    event.envelope.seq = tables.next_seq();
    event.envelope.time = tables.ledger_time();
    event.body = UsageSummarized{.first = 0,
                                 .next = 0,
                                 .rows = {{.key = key,
                                           .use = {.total = 1'000'000, .last_used_at = {}},
                                           .leases = {},
                                           .secrets = {},
                                           .days = {}}},
                                 .runs = {}};
    tables.apply(event, {});
    CHECK(tables.summary_mismatches() == 1);
    event.envelope.seq = tables.next_seq();
    event.body = DetailsRemoved{.details = Details::uses, .until = 50, .before = live.clock.now()};
    tables.apply(event, {});
    DetailsRemover remover(other, tables, [](const auto&) { FAIL("nothing is to be written"); });
    CHECK_FALSE(remover.step());
    CHECK(removed_events(other) == 0);

    Tables restarted;
    restarted.load_base(tables.base());
    CHECK(restarted.summary_mismatches() == 1);
}

TEST_CASE("no summary is written from usage that can't be read") {
    KeptHistory ledger(1);
    RandomHistory& live = ledger.live;
    live.commit({asked(new_key(1, "w0")), asked(use_of(digest_of(1), 7))});
    REQUIRE(write_use_rows(live.log, live.tables.use_tail()).has_value());
    ledger.set_rule(days(30));
    live.clock.advance(days(1));
    UnreadableLog log(live.log, Family::usage);
    RunningSequencer node(log, live.clock);
    REQUIRE(node.run_until([&] { return node.started; }));
    const bool is_damaged = GENERATE(false, true);
    if (is_damaged) log.damage();

    UsageIndex usage(log, node.tables);
    RetentionKeeper keeper(
        log, node.tables, usage, *node.sequencer, live.clock, [] { return true; }, {}, {},
        [](const LogFault& fault) { throw EndOfProcess(fault.what); });
    keeper.start();
    const auto has_summary = [&] { return node.tables.retention()->newest_summary.has_value(); };
    CHECK(node.run_until([&] { return log.has_failed() || has_summary(); }));
    // The keeper's last step may wait for the sequencer, which runs on this thread.
    const auto stopped = std::async(std::launch::async, [&] { keeper.stop(); });
    REQUIRE(node.run_until([&] { return stopped.wait_for(0s) == std::future_status::ready; }));
    CHECK(has_summary() == !is_damaged);
}

TEST_CASE("details stay if it can't be read which of them the open statements need") {
    KeptHistory ledger(1);
    RandomHistory& live = ledger.live;
    ledger.set_rule(days(1));
    live.commit({asked(SetCustomer{.workspace = "w0", .owner = "ada"})});
    live.clock.advance(days(3));
    UnreadableLog log(live.log, Family::access);
    log.damage();
    SeededRandom random(1);
    BatchBuilder builder(log, live.tables, live.clock, random);
    builder.clear();
    const DetailsRemoved all{
        .details = Details::uses, .until = log.next_seq(), .before = dawn + days(1)};
    CHECK_FALSE(builder.add(asked(RemoveDetails{.removed = all})).has_value());
    CHECK(builder.events().empty());
}

}  // namespace keyledger
