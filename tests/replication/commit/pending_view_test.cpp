#include "replication/commit/pending_view.hpp"

#include "ledger/decide/decide_nodes.hpp"
#include "ledger/stored/event_codec.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <set>
#include <string>

namespace keyledger {

namespace {

using namespace std::chrono_literals;

struct Applied {
    Event event;
    Digest leaf;
};

std::vector<Applied> applied_in(const EventLog& log) {
    std::vector<Applied> events;
    const auto cursor = log.scan(0);
    while (const auto item = cursor->next()) {
        events.push_back({*decode(item->leaf, item->personal), leaf_hash(item->leaf)});
    }
    return events;
}

// What decide can ask of the view is what the tables hold.
void check_equal(const PendingView& view, const Tables& tables, const RandomHistory& history) {
    REQUIRE(view.next_seq() == tables.next_seq());
    REQUIRE(view.ledger_time() == tables.ledger_time());
    for (const StreamKind kind : {StreamKind::ledger, StreamKind::uses, StreamKind::audit}) {
        REQUIRE(view.head({.kind = kind, .key = {}}) == tables.head(kind));
    }
    for (const KeyId& id : history.keys) {
        const KeyEntry* entry = tables.find_key(id);
        REQUIRE((view.key(id) != nullptr) == (entry != nullptr));
        if (!entry) continue;
        const KeyState state = entry->state();
        REQUIRE(*view.key(id) == state);
        REQUIRE(view.use(id) == entry->use());
        REQUIRE((view.quota_leases(id) == tables.quota_leases(id)));
        REQUIRE(view.head({.kind = StreamKind::key, .key = id}) ==
                StreamHead{state.revision, state.head});
        for (const Secret& secret : state.secrets) {
            const KeyState* found = view.key_of_digest(secret.digest);
            REQUIRE(found);
            REQUIRE(found->id == id);
        }
    }
    for (std::size_t i = 0; i < tables.workspaces().size(); ++i) {
        const WorkspaceEntry& workspace = tables.workspaces()[i];
        REQUIRE(view.workspace(workspace.slug));
        REQUIRE(*view.workspace(workspace.slug) == *workspace.state.load());
        std::vector<KeyState> visited;
        view.each_key(workspace.slug, [&](const KeyState& key) { visited.push_back(key); });
        REQUIRE(visited.size() == workspace.keys.size());
        for (std::size_t k = 0; k < visited.size(); ++k) {
            REQUIRE(visited[k] == workspace.keys[k]->state());
        }
    }
    for (const std::string owner : {"owner", ""}) {
        std::set<KeyId> owned, visited;
        for (const KeyEntry& entry : tables.keys())
            if (entry.state().settings.owner == owner) owned.insert(entry.id);
        for (const WorkspaceEntry& workspace : tables.workspaces())
            view.each_key_of_owner(workspace.slug, owner, [&](const KeyState& key) {
                REQUIRE(visited.insert(key.id).second);
                REQUIRE(key == tables.find_key(key.id)->state());
            });
        REQUIRE(visited == owned);
    }
    REQUIRE((view.ledger_state() == *tables.state()));
}

KeyRotated rotation(std::uint32_t key, std::uint32_t version, std::uint32_t digest) {
    return {.key = key_id(key),
            .version = version,
            .digest = digest_of(digest),
            .hint = "",
            .older_valid_until = noon};
}

}  // namespace

TEST_CASE("a batch in the making is seen as the tables will be once it is applied") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    RandomHistory history(seed);
    history.steps(60);
    const std::vector<Applied> events = applied_in(history.log);
    Tables before, after;
    PendingView view(history.log, before);
    for (std::size_t next = 0; next < events.size();) {
        view.clear();
        check_equal(view, before, history);
        const std::size_t batch = draw<std::size_t>(engine, 1, 12);
        const std::size_t end = std::min(events.size(), next + batch);
        for (std::size_t i = next; i < end; ++i) {
            view.apply(events[i].event, events[i].leaf);
            after.apply(events[i].event, events[i].leaf);
        }
        after.publish();
        check_equal(view, after, history);
        for (; next < end; ++next) before.apply(events[next].event, events[next].leaf);
        before.publish();
    }
}

TEST_CASE("what was pending is forgotten with its batch") {
    RandomHistory history(1);
    PendingView view(history.log, history.tables);
    const auto apply = [&](EventBody body, Stream stream) {
        Event event;
        event.body = std::move(body);
        event.envelope.seq = view.next_seq();
        event.envelope.stream = stream;
        event.envelope.workspace = "w0";
        event.envelope.time = noon;
        event.envelope.stream_revision = view.head(stream).revision + 1;
        view.apply(event, digest_of(500));
    };
    KeyCreated created;
    created.key = key_id(1);
    created.digest = digest_of(1);
    apply(created, {StreamKind::key, key_id(1)});
    apply(rotation(1, 2, 2), {StreamKind::key, key_id(1)});
    apply(WorkspaceCreated{document("w9")}, {StreamKind::ledger, {}});
    apply(LedgerStarted{9, 1, "1"}, {StreamKind::ledger, {}});
    apply(KeysUsed{.flush = {9, 1, 4}, .rows = {}}, {StreamKind::uses, {}});
    REQUIRE(view.key(key_id(1)));
    REQUIRE(view.key_of_digest(digest_of(2)));
    REQUIRE(view.workspace("w9"));
    REQUIRE(view.ledger_state().last_flush(9, 1) == 4);
    view.clear();
    CHECK_FALSE(view.key(key_id(1)));
    CHECK_FALSE(view.key_of_digest(digest_of(1)));
    CHECK_FALSE(view.key_of_digest(digest_of(2)));
    CHECK_FALSE(view.workspace("w9"));
    CHECK(view.ledger_state().last_flush(9, 1) == 0);
    std::size_t visited = 0;
    view.each_key("w0", [&](const KeyState&) { ++visited; });
    CHECK(visited == 0);
    RandomHistory untouched(1);
    check_equal(view, untouched.tables, untouched);
}

TEST_CASE("a secret that the batch makes a key forget does no harm") {
    RandomHistory history(1);
    history.commit({asked(new_key(1, "w0"))});
    std::vector<Submission> rotations;
    for (std::uint32_t i = 1; i < secrets_kept_max; ++i) {
        rotations.push_back(asked(
            RotateKey{.key = key_id(1), .digest = digest_of(1000 + i), .hint = "", .grace = 1h}));
    }
    history.commit(rotations);
    REQUIRE(history.tables.find_digest(digest_of(1)));
    // The first secret goes with the rotation, and is asked for in the same batch.
    history.commit(
        {asked(RotateKey{.key = key_id(1), .digest = digest_of(2000), .hint = "", .grace = 1h}),
         asked(use_of(digest_of(1))), asked(RevokeDigests{.digests = {digest_of(1)}})});
    CHECK_FALSE(history.tables.find_digest(digest_of(1)));
    CHECK(history.tables.find_digest(digest_of(2000)));
    CHECK_FALSE(history.tables.find_key(key_id(1))->state().revoked_at);
}

TEST_CASE(
    "a flush of a start before the newest comes too late, and one of a later start does not") {
    RandomHistory history(1);
    history.commit({asked(RecordStart{{9, 4, "1"}})});
    PendingView view(history.log, history.tables);
    CHECK(view.ledger_state().last_flush(9, 3) == std::numeric_limits<std::uint64_t>::max());
    CHECK(view.ledger_state().last_flush(9, 4) == 0);
    CHECK(view.ledger_state().last_flush(9, 5) == 0);
    CHECK(view.ledger_state().last_flush(10, 1) == 0);
}

TEST_CASE("the gap after a crash is the same wherever the batches end") {
    const auto gap_start = [](bool is_one_batch) {
        RandomHistory history(1);
        history.commit({asked(new_key(1, "w0")), asked(RecordStart{{9, 1, "1"}})});
        history.clock.advance(1h);
        UseRow row;
        row.key = key_id(1);
        row.secret_version = row.count = 1;
        row.first = row.last = history.clock.now();
        const Submission flush = asked(RecordUses{.flush = {9, 1, 1}, .rows = {row}});
        if (!is_one_batch) history.commit({flush});
        history.commit({flush, asked(RecordStart{{9, 2, "1"}})});
        const std::vector<Applied> events = applied_in(history.log);
        return row.first - get<UsageGap>(events[events.size() - 2].event.body).from;
    };
    CHECK(gap_start(false) == counted_late_max);
    CHECK(gap_start(true) == counted_late_max);
}

TEST_CASE("a place in a rate window is taken from the window that the checks count in") {
    RandomHistory history(1);
    history.commit({asked(new_key(1, "w0"))});
    PendingView view(history.log, history.tables);
    const RateLimit limit{.limit = 2, .window = 1s};
    CHECK(view.rate_taken({key_id(1)}, limit, noon) == 0);
    CHECK(history.tables.find_key(key_id(1))->rate.take(limit, noon));
    CHECK(view.take_rate({key_id(1)}, limit, noon, 1));
    CHECK(view.rate_taken({key_id(1)}, limit, noon) == limit.limit);
    CHECK_FALSE(view.take_rate({key_id(1)}, limit, noon, 1));
    CHECK(history.tables.find_key(key_id(1))->rate.remaining(limit, noon) == 0);
    CHECK(view.take_rate({key_id(1)}, limit, noon + 1s, 1));
}

}  // namespace keyledger
