#include "replication/commit/batch_builder.hpp"

#include "ledger/log/memory_log.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/event_codec.hpp"
#include "tests/support/given.hpp"
#include "tests/support/old_events.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <map>
#include <set>

namespace keyledger::batch_builder_test {

namespace {

using namespace std::chrono_literals;

struct Fixture {
    MemoryLog log;
    Tables tables;
    TestClock clock{noon};
    SeededRandom random{1};
    BatchBuilder builder{log, tables, clock, random};

    Fixture() {
        builder.clear();
        append_drafts(builder.growing(), {made_in_format_6("acme")}, clock.now());
        commit();
    }
    void commit() {
        REQUIRE(log.append(builder.batch()).has_value());
        for (const SealedEvent& sealed : builder.events()) {
            tables.apply(sealed.event, sealed.leaf);
        }
        tables.publish();
        builder.clear();
    }
};

ImportKeys import_of(std::uint32_t first, std::uint32_t count) {
    ImportKeys import{.workspace = "acme", .keys = {}};
    for (std::uint32_t i = 0; i < count; ++i) import.keys.push_back(new_key(first + i));
    return import;
}

}  // namespace

TEST_CASE("each event goes on where its stream ended, in the batch and before it") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory history(seed);
    history.steps(100);
    std::map<std::pair<StreamKind, KeyId>, StreamHead> heads;
    Timestamp before{};
    std::uint64_t seq = 0, left_of_command = 0;
    const auto cursor = history.log.scan(0);
    while (const auto item = cursor->next()) {
        const Envelope envelope = decode(item->leaf, item->personal)->envelope;
        REQUIRE(envelope.seq == seq++);
        REQUIRE(envelope.time >= before);
        before = envelope.time;
        StreamHead& head = heads[{envelope.stream.kind, envelope.stream.key}];
        REQUIRE(envelope.stream_revision == head.revision + 1);
        REQUIRE(envelope.previous == head.leaf);
        head = {envelope.stream_revision, leaf_hash(item->leaf)};
        // The first event of a command counts them all.
        REQUIRE((envelope.command_events > 0) == (left_of_command == 0));
        if (envelope.command_events > 0) left_of_command = envelope.command_events;
        if (envelope.idempotency) REQUIRE(envelope.command_events > 0);
        --left_of_command;
    }
    CHECK(left_of_command == 0);
}

TEST_CASE("events state the circumstances of their command") {
    Fixture given;
    Submission submission = asked(import_of(1, 3));
    submission.actor = {.kind = ActorKind::admin_key, .id = key_id(9), .address = "192.0.2.1"};
    submission.request_id = "request 1";
    submission.reason = "because";
    submission.idempotency = Idempotency{digest_of(5), digest_of(6)};
    const Result<Receipt> receipt = given.builder.add(submission);
    REQUIRE(receipt.has_value());
    CHECK(receipt->first_seq == 1);
    CHECK(receipt->events == 3);
    CHECK(receipt->seq == 3);
    CHECK(receipt->time == noon);
    CHECK_FALSE(receipt->replayed);
    REQUIRE(given.builder.events().size() == 3);
    for (std::size_t i = 0; i < 3; ++i) {
        const SealedEvent& sealed = given.builder.events()[i];
        const StoredEvent& stored = given.builder.batch().events[i];
        CHECK(decode(stored.leaf, stored.personal) == sealed.event);
        CHECK(leaf_hash(stored.leaf) == sealed.leaf);
        const Envelope& envelope = sealed.event.envelope;
        CHECK(envelope.actor == submission.actor);
        CHECK(envelope.request_id == "request 1");
        CHECK(envelope.reason.value == "because");
        CHECK(envelope.workspace == "acme");
        CHECK(envelope.command_events == (i == 0 ? 3 : 0));
        CHECK(envelope.idempotency == (i == 0 ? submission.idempotency : std::nullopt));
    }
}

TEST_CASE("a refused command adds nothing, and one with nothing to do names the newest event") {
    Fixture given;
    REQUIRE(given.builder.add(asked(new_key(1))).has_value());
    const std::size_t bytes = given.builder.bytes();
    const std::size_t rows = given.builder.batch().rows.size();
    // Its first key would be right.
    ImportKeys import = import_of(2, 2);
    import.keys[1].digest = digest_of(1);
    const Result<Receipt> refused = given.builder.add(asked(import));
    REQUIRE(refused.has_error());
    CHECK(refused.error().refusal == Refusal::digest_taken);
    const Result<Receipt> nothing = given.builder.add(asked(ResumeKey{key_id(1)}));
    REQUIRE(nothing.has_value());
    CHECK(nothing->events == 0);
    CHECK(nothing->seq == 1);
    CHECK(given.builder.events().size() == 1);
    CHECK(given.builder.batch().rows.size() == rows);
    CHECK(given.builder.bytes() == bytes);
    given.commit();
    CHECK_FALSE(given.tables.find_key(key_id(2)));
}

TEST_CASE("commands are decided on those before them in the batch") {
    Fixture given;
    CreateKey limited = new_key(1);
    limited.settings.quota = QuotaLimit{.limit = 5, .window = {}};
    REQUIRE(given.builder.add(asked(limited)).has_value());
    const auto outcome = [&](std::uint64_t cost) {
        return given.builder.add(asked(use_of(digest_of(1), cost)))->use.outcome;
    };
    CHECK(outcome(3) == Outcome::valid);
    CHECK(outcome(3) == Outcome::quota_exceeded);
    CHECK(outcome(2) == Outcome::valid);
    CHECK(outcome(1) == Outcome::quota_exceeded);
    REQUIRE(given.builder.add(asked(SuspendKey{key_id(1)})).has_value());
    CHECK(outcome(0) == Outcome::suspended);
    CHECK(given.builder.events().size() == 4);
    given.commit();
    CHECK(given.tables.find_key(key_id(1))->use().quota_spent == 5);
}

TEST_CASE("an import draws its IDs and salts in few calls, and uses none twice") {
    struct CountingRandom final : Random {
        void fill(std::span<std::uint8_t> bytes) override {
            calls += 1;
            system_random().fill(bytes);
        }
        std::size_t calls = 0;
    } random;
    constexpr std::uint32_t count = 200;
    Fixture given;
    BatchBuilder builder(given.log, given.tables, given.clock, random);
    builder.clear();
    ImportKeys import = import_of(1, count);
    for (CreateKey& key : import.keys) key.settings.name = "same";
    REQUIRE(builder.add(asked(import)).has_value());
    CHECK(random.calls < count / 20);
    std::set<Uuid> ids;
    std::set<Digest> commitments;
    for (const SealedEvent& sealed : builder.events()) {
        ids.insert(sealed.event.envelope.id);
        commitments.insert(get<KeyCreated>(sealed.event.body).settings.name.commitment);
    }
    CHECK(ids.size() == count);
    CHECK(commitments.size() == count);
}

TEST_CASE("imported keys are sealed like single ones, and later commands of the batch see them") {
    Fixture given;
    const std::uint32_t count = GENERATE(1U, 64U, 65U, 200U);
    Submission import = asked(import_of(1, count));
    import.reason = "moved";
    import.idempotency = Idempotency{.slot = digest_of(1), .request = digest_of(2)};
    REQUIRE(given.builder.add(import).has_value());
    CHECK_FALSE(given.builder.add(asked(new_key(count))).has_value());  // its digest is taken
    REQUIRE(given.builder.add(asked(SuspendKey{key_id(count)})).has_value());
    const std::vector<SealedEvent>& events = given.builder.events();
    REQUIRE(events.size() == count + 1);
    for (std::uint32_t i = 0; i < count; ++i) {
        const StoredEvent& stored = given.builder.batch().events[i];
        const Envelope& envelope = events[i].event.envelope;
        REQUIRE(decode(stored.leaf, stored.personal) == events[i].event);
        REQUIRE(events[i].leaf == leaf_hash(stored.leaf));
        REQUIRE(envelope.seq == 1 + i);
        REQUIRE(envelope.reason.value == "moved");
        REQUIRE(envelope.idempotency.has_value() == (i == 0));
        REQUIRE(envelope.command_events == (i == 0 ? count : 0));
    }
    CHECK(events.back().event.envelope.previous == events[count - 1].leaf);
    given.commit();
    CHECK(TreeWriter::open(given.log).has_value());
}

TEST_CASE("uses that follow each other are one event, which each of their answers names") {
    Fixture given;
    for (std::uint32_t i = 1; i <= 2; ++i) {
        CreateKey limited = new_key(i);
        limited.settings.quota = QuotaLimit{.limit = 5, .window = {}};
        REQUIRE(given.builder.add(asked(limited)).has_value());
    }
    given.commit();
    const auto use = [&](std::uint32_t key, std::uint64_t cost) {
        given.clock.advance(1s);
        return *given.builder.add_use(asked(use_of(digest_of(key), cost)));
    };
    const Receipt first = use(1, 2);
    CHECK(first.first_seq == 3);
    CHECK(first.events == 1);
    CHECK(first.seq == 3);
    CHECK(use(2, 5).use.remaining(Limit::quota) == 0);
    const Receipt last = use(1, 3);
    CHECK(last.use.remaining(Limit::quota) == 0);
    CHECK(last.seq == 3);
    const Receipt denied = use(1, 1);
    CHECK(denied.use.outcome == Outcome::quota_exceeded);
    CHECK(denied.events == 0);
    // Who is told so must see what it was for.
    CHECK(denied.seq == 3);
    CHECK(given.builder.events().empty());

    // What else is asked for comes behind it, and what follows that is another event.
    REQUIRE(given.builder.add(asked(RevokeKey{key_id(2)})).has_value());
    CHECK(use(2, 0).use.outcome == Outcome::revoked);
    CHECK(use(1, 0).seq == 5);
    given.builder.end_uses();
    const std::vector<SealedEvent> events = given.builder.events();
    REQUIRE(events.size() == 3);
    const auto& used = get<KeysUsed>(events[0].event.body);
    REQUIRE(used.rows.size() == 3);
    CHECK(events[0].event.envelope.time == noon + 3s);
    CHECK(used.rows[0].last == noon + 1s);
    const auto chained = [&](const UseRow& row, std::uint32_t key, std::uint64_t total,
                             std::uint64_t before) {
        return row.key == key_id(key) && row.total == total && row.prev_seq == before;
    };
    CHECK(chained(used.rows[0], 1, 1, 1));
    CHECK(chained(used.rows[1], 2, 1, 2));
    CHECK(chained(used.rows[2], 1, 2, 1));
    CHECK(chained(get<KeysUsed>(events[2].event.body).rows[0], 1, 3, 3));
    given.commit();
    CHECK(given.tables.find_key(key_id(1))->use().quota_spent == 5);
    CHECK(given.tables.find_key(key_id(1))->use().last_seq == 5);
}

TEST_CASE("uses that are too many for one event go on in the next") {
    Fixture given;
    REQUIRE(given.builder.add(asked(new_key(1))).has_value());
    constexpr std::uint64_t uses = 1000;
    for (std::uint64_t i = 0; i < uses; ++i) {
        const Receipt receipt = *given.builder.add_use(asked(use_of(digest_of(1))));
        REQUIRE(receipt.seq == receipt.first_seq);
    }
    given.builder.end_uses();
    const std::vector<SealedEvent> events = given.builder.events();
    REQUIRE(events.size() > 2);
    std::uint64_t total = 0;
    for (std::size_t i = 1; i < events.size(); ++i) {
        CHECK(given.builder.batch().events[i].leaf.size() <= leaf_bytes_max);
        for (const UseRow& row : get<KeysUsed>(events[i].event.body).rows) {
            REQUIRE(row.total == ++total);
            REQUIRE(row.prev_seq == i);
        }
    }
    CHECK(total == uses);
}

// Nothing but the events' number tells uses that share one from those that have one each.
TEST_CASE("shared events make the same tables") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    Fixture shared, single;
    for (Fixture* given : {&shared, &single}) {
        CreateKey limited = new_key(1);
        limited.settings.quota = QuotaLimit{.limit = 200, .window = 1min};
        limited.settings.rate_limit = RateLimit{.limit = 20, .window = 10s};
        REQUIRE(given->builder.add(asked(limited)).has_value());
        given->commit();
        std::mt19937_64 engine(seed);
        for (int i = 0; i < 300; ++i) {
            given->clock.advance(std::chrono::milliseconds(draw(engine, -100, 1000)));
            const Submission check = asked(use_of(digest_of(1), draw<std::uint64_t>(engine, 0, 9)));
            BatchBuilder& builder = given->builder;
            const auto receipt = given == &shared ? builder.add_use(check) : builder.add(check);
            REQUIRE(receipt.has_value());
            if (draw(engine, 0, 9) > 0) continue;
            builder.end_uses();
            given->commit();
        }
        given->builder.end_uses();
        given->commit();
    }
    KeyUse left = shared.tables.find_key(key_id(1))->use();
    const KeyUse right = single.tables.find_key(key_id(1))->use();
    CHECK(shared.log.next_seq() < single.log.next_seq());
    left.last_seq = right.last_seq;
    CHECK(left == right);
}

TEST_CASE("a batch that is dropped leaves nothing behind, and the next begins at the same place") {
    Fixture given;
    Submission keyed = asked(import_of(1, 300));
    keyed.idempotency = Idempotency{digest_of(5), digest_of(6)};
    REQUIRE(given.builder.add(keyed).has_value());
    CHECK(given.builder.bytes() > 0);
    given.builder.clear();
    CHECK(given.builder.events().empty());
    CHECK(given.builder.batch().events.empty());
    CHECK(given.builder.bytes() == 0);
    const Result<Receipt> again = given.builder.add(keyed);
    REQUIRE(again.has_value());
    CHECK_FALSE(again->replayed);
    CHECK(again->first_seq == 1);
    given.commit();
    REQUIRE(given.builder.add(asked(new_key(1000))).has_value());
    given.commit();
    CHECK(TreeWriter::open(given.log)->size() == given.log.next_seq());
}

TEST_CASE("the tree beside the events is the one of their leaves") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory history(seed);
    history.steps(100);
    CompactRange expected;
    const auto cursor = history.log.scan(0);
    while (const auto item = cursor->next()) expected.append(leaf_hash(item->leaf));
    const auto tree = TreeWriter::open(history.log);
    REQUIRE(tree);
    CHECK(tree->head().root == expected.root());
}

TEST_CASE("a use that is committed before its answer names the start that counted it") {
    Fixture given;
    given.tables.set_own_run({7, 3});
    REQUIRE(given.builder.add(asked(new_key(1))).has_value());
    REQUIRE(given.builder.add(asked(use_of(digest_of(1)))).has_value());
    const auto& used = get<KeysUsed>(given.builder.events()[1].event.body);
    CHECK(used.flush == FlushTag{.node = 7, .boot = 3, .number = 0});
}

}  // namespace keyledger::batch_builder_test
