// A large flush of uses gives the same ledger, byte for byte, on the leader and on a follower.

#include "replication/cluster/passed_command.hpp"
#include "replication/commit/applier.hpp"
#include "replication/commit/batch_builder.hpp"
#include "replication/raft/entry_codec.hpp"
#include "replication/sequencer/use_batcher.hpp"
#include "tests/support/given.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/rocksdb_directory.hpp"
#include "tests/support/test_clock.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger::large_flush_test {
namespace {

constexpr std::uint32_t flushed_keys = 600;
constexpr std::size_t flushed_rows = 12'288;

struct FlushedLedger {
    TemporaryDirectory directory;
    std::unique_ptr<RocksdbLog> log = open_log(directory.file("log"), Mode::create);
    Tables tables;
    AppliedSignal signal{tables};
    Applier applier{*log, tables, signal};
    TestClock clock{noon};
    SeededRandom seeded{1};
    BatchBuilder builder;

    explicit FlushedLedger(Random* random = nullptr)
        : builder(*log, tables, clock, random ? *random : seeded) {
        builder.clear();
        add(RaiseFormat{});
        add(CreateWorkspace{document("acme")});
        ImportKeys import{.workspace = "acme", .keys = {}};
        for (std::uint32_t i = 1; i <= flushed_keys; ++i) import.keys.push_back(new_key(i));
        add(import);
        add(RecordStart{{.node = 1, .boot = 1, .version = "test"}});
        commit();
    }

    void add(const Command& command) { REQUIRE(builder.add(asked(command)).has_value()); }

    void commit() {
        REQUIRE(log->append(builder.batch()).has_value());
        applier.show(builder.events());
        builder.clear();
    }

    std::vector<std::string> leaves() const {
        std::vector<std::string> all;
        const auto cursor = log->scan(0);
        while (const auto item = cursor->next()) all.emplace_back(item->leaf);
        REQUIRE(cursor->status().has_value());
        return all;
    }

    std::vector<std::string> index_rows() {
        REQUIRE(write_use_rows(*log, tables.use_tail()).has_value());
        REQUIRE(tables.use_tail().size() == 0);
        std::vector<std::string> all{std::to_string(use_rows_end(*log))};
        for (const Family family : {Family::history, Family::usage}) {
            log->rows(family, "", std::string(64, '\xff'),
                      [&](std::string_view key, std::string_view value) {
                          all.push_back(std::string(key) + "=" + std::string(value));
                          return true;
                      });
        }
        return all;
    }
};

// Unsorted. A third of the rows are of one key, so that they span many events.
RecordUses random_flush(std::mt19937_64& engine, std::uint64_t number,
                        std::size_t rows = flushed_rows) {
    RecordUses uses{{.node = 1, .boot = 1, .number = number}, std::vector<UseRow>(rows)};
    const std::uint32_t busy_key = draw(engine, 1U, flushed_keys);
    for (UseRow& row : uses.rows) {
        row.key = key_id(draw(engine, 0, 2) == 0 ? busy_key : draw(engine, 1U, flushed_keys));
        row.secret_version = 1;
        row.outcome = draw(engine, 0, 9) == 0 ? Outcome::insufficient_scope : Outcome::valid;
        row.scope = std::string(draw(engine, 0U, 40U), 's');
        row.count = row.spent = draw(engine, 1U, 5U);
        row.first = row.last = noon - std::chrono::seconds(draw(engine, 0, 100));
    }
    return uses;
}

// Flushes and changes of keys in one batch, so that each must see what came before it.
void add_mixed_batch(FlushedLedger& ledger, std::uint64_t seed) {
    std::mt19937_64 engine(seed);
    ledger.add(random_flush(engine, 1));
    for (std::uint32_t i = 1; i <= 20; ++i) ledger.add(SuspendKey{.key = key_id(i)});
    ledger.add(random_flush(engine, 2, 10));
    // More than the pending view searches.
    for (std::uint64_t number = 3; number < 8; ++number)
        ledger.add(random_flush(engine, number, 400));
    for (std::uint32_t i = 10; i <= 30; ++i) ledger.add(RevokeKey{.key = key_id(i)});
}

// Follows each key's chain from the events alone.
void require_whole_chains(const FlushedLedger& ledger) {
    std::map<KeyId, KeyUse> expected;
    Digest head{};
    const auto cursor = ledger.log->scan(0);
    std::size_t wrong_rows = 0;
    while (const auto item = cursor->next()) {
        const Event event = decode(item->leaf, item->personal).value();
        if (const KeyId* key = key_of(event.body)) expected[*key].last_seq = event.envelope.seq;
        if (event.envelope.stream.kind != StreamKind::uses) continue;
        REQUIRE(event.envelope.previous == std::exchange(head, leaf_hash(item->leaf)));
        const std::vector<UseRow>& rows = get<KeysUsed>(event.body).rows;
        for (const UseRow& row : rows) {
            KeyUse& use = expected[row.key];
            use.total += row.count;
            wrong_rows += row.total != use.total || row.prev_seq != use.last_seq;
        }
        for (const UseRow& row : rows) expected[row.key].last_seq = event.envelope.seq;
    }
    REQUIRE(wrong_rows == 0);
    for (const auto& [key, use] : expected) {
        REQUIRE(ledger.tables.find_key(key)->use().total == use.total);
        REQUIRE(ledger.tables.find_key(key)->use().last_seq == use.last_seq);
    }
}

}  // namespace

TEST_CASE("a follower writes the same events, tables and index rows as the leader") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    FlushedLedger leader, follower;
    add_mixed_batch(leader, seed);
    const std::string entry = encode_entry({}, leader.builder.batch().events, EntryLeaves::packed);
    leader.commit();
    REQUIRE_FALSE(follower.builder.growing().append_received(decode_entry_events(entry).value()));
    follower.commit();
    CHECK((follower.leaves() == leader.leaves()));
    CHECK(follower.tables.digest() == leader.tables.digest());
    CHECK((follower.tables.base() == leader.tables.base()));
    CHECK((follower.index_rows() == leader.index_rows()));
    require_whole_chains(leader);
}

TEST_CASE("the events of a large command share no id and no salt") {
    constexpr std::uint32_t count = 500;
    FlushedLedger ledger;
    ImportKeys import{.workspace = "acme", .keys = {}};
    for (std::uint32_t i = 1; i <= count; ++i) import.keys.push_back(new_key(flushed_keys + i));
    Submission submission = asked(import);
    submission.reason = "the same for all";
    REQUIRE(ledger.builder.add(submission).has_value());
    std::set<Uuid> ids;
    std::set<Digest> commitments;
    for (const SealedEvent& sealed : ledger.builder.events()) {
        ids.insert(sealed.event.envelope.id);
        commitments.insert(sealed.event.envelope.reason.commitment);
    }
    CHECK(ids.size() == count);
    CHECK(commitments.size() == count);
}

TEST_CASE("a large flush keeps its addresses on the way to the leader and into the ledger") {
    std::mt19937_64 engine(1);
    RecordUses uses = random_flush(engine, 1);
    for (UseRow& row : uses.rows) row.address = "192.0.2.1";
    const auto passed = decode_passed(encode_passed(asked(uses), system_random()));
    REQUIRE(passed);
    FlushedLedger ledger(&system_random());
    ledger.add(passed->command);
    std::size_t addresses = 0;
    for (const StoredEvent& stored : ledger.builder.batch().events) {
        const Event event = decode(stored.leaf, stored.personal).value();
        for (const UseRow& row : get<KeysUsed>(event.body).rows)
            addresses += row.address.value == "192.0.2.1";
    }
    CHECK(addresses == flushed_rows);
    ledger.commit();
    require_whole_chains(ledger);
}

TEST_CASE("a follower names the first event of a large flush that doesn't fit") {
    std::mt19937_64 engine(1);
    FlushedLedger leader, follower;
    leader.add(random_flush(engine, 1));
    std::vector<StoredEvent> events = leader.builder.batch().events;
    events[20].leaf.resize(8);
    events[30].leaf.resize(8);
    const std::string seq = std::to_string(follower.tables.next_seq() + 20);
    CHECK(follower.builder.growing().append_received(events) == "event seq=" + seq + " is damaged");
}

TEST_CASE("a follower refuses a flush that names a key it doesn't have") {
    std::mt19937_64 engine(1);
    FlushedLedger leader, follower;
    // The same number of events on both, so that the flush fits in every other way.
    leader.add(new_key(flushed_keys + 1));
    follower.add(new_key(flushed_keys + 2));
    leader.commit();
    follower.commit();
    RecordUses uses = random_flush(engine, 1, GENERATE(std::size_t{1}, flushed_rows));
    uses.rows.front().key = key_id(flushed_keys + 1);
    leader.add(uses);
    const auto wrong = follower.builder.growing().append_received(leader.builder.batch().events);
    CHECK_THAT(wrong.value(), Catch::EndsWith("counts checks of a key that does not exist"));
}

TEST_CASE("a follower accepts a flush that names a key from the same batch") {
    std::mt19937_64 engine(1);
    FlushedLedger leader, follower;
    leader.add(new_key(flushed_keys + 1));
    RecordUses uses = random_flush(engine, 1, 100);
    uses.rows.front().key = key_id(flushed_keys + 1);
    leader.add(uses);
    REQUIRE_FALSE(follower.builder.growing().append_received(leader.builder.batch().events));
    leader.commit();
    follower.commit();
    CHECK(follower.tables.digest() == leader.tables.digest());
}

TEST_CASE("the checks of several threads are folded into sorted rows") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    const FlushedLedger ledger;
    std::mt19937_64 engine(seed);
    UseBatcher batcher(4, UsageDetail::folded);
    for (std::size_t i = 0; i < 2 * flushed_rows; ++i) {
        const std::string scope = "s" + std::to_string(draw(engine, 0, 20));
        CountedUse use;
        use.key = ledger.tables.find_key(key_id(draw(engine, 1U, flushed_keys)));
        use.scope = scope;
        use.time = noon + std::chrono::milliseconds(i);
        batcher.count(draw(engine, 1U, 3U), use);  // the first thread stays idle
    }
    const std::vector<UseRow> rows = batcher.take();
    CHECK(std::ranges::is_sorted(rows, {}, &UseRow::key));
    std::size_t checks = 0;
    for (const UseRow& row : rows) checks += row.count;
    CHECK(checks == 2 * flushed_rows);
}

}  // namespace keyledger::large_flush_test
