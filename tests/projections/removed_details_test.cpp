// Verification of ledgers whose old checks were removed, and of what somebody would hide that way.

#include "ledger/stored/removed_event.hpp"
#include "projections/integrity/verify.hpp"
#include "tests/support/altered_log.hpp"
#include "tests/support/given.hpp"
#include "tests/support/pruned_history.hpp"
#include "tests/support/verified_both_ways.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

std::string wrong_with(const EventLog& log) {
    const Verification found = verified_both_ways(log);
    return found.wrong ? to_text(*found.wrong) : "";
}

// A ledger of which the first bundles have no uses any more, with seals before and after.
struct Pruned : PrunedHistory {
    explicit Pruned(std::uint64_t seed) : PrunedHistory(seed) {
        while (history.log.next_seq() < 600) steps(20);
        summarize();
        steps(5);
        seal();
        REQUIRE(remove());
        steps(5);
        seal();
    }
    std::uint64_t until() const { return history.tables.retention()->removal(Details::uses).until; }
};

// What would stand in the place of an event that is there.
StoredEvent place_of(const EventLog& log, std::uint64_t seq, StreamKind stream) {
    const StoredEvent stored = *log.read(seq);
    Envelope envelope = decode(stored.leaf, stored.personal)->envelope;
    envelope.stream = {stream, {}};
    return {removed_form(envelope, stored_leaf_hash(stored.leaf)), {}};
}

template <class Fact>
std::vector<std::uint64_t> seqs_of(const EventLog& log, std::uint64_t from = 0) {
    std::vector<std::uint64_t> seqs;
    for (std::uint64_t seq = from; seq < log.next_seq(); ++seq) {
        const StoredEvent stored = *log.read(seq);
        if (holds_alternative<Fact>(decode(stored.leaf, stored.personal)->body))
            seqs.push_back(seq);
    }
    return seqs;
}

// As if the key had been checked more often before the event `from`.
void add_to_total(Event& event, const KeyId& key, std::uint64_t from, std::uint64_t more) {
    if (event.envelope.seq < from) return;
    if (auto* used = get_if<KeysUsed>(&event.body)) {
        for (UseRow& row : used->rows) row.total += row.key == key ? more : 0;
    }
    if (auto* summarized = get_if<UsageSummarized>(&event.body)) {
        for (StatedUse& row : summarized->rows) row.use.total += row.key == key ? more : 0;
    }
}

StreamHeadsSealed seal_of(const StreamTip& only_key, std::uint64_t at_seq) {
    StreamHeads heads;
    heads.change({&only_key, 1});
    return {.root = heads.root(), .keys = heads.keys(), .at_seq = at_seq};
}

}  // namespace

TEST_CASE("a ledger verifies whenever its checks were summarized and removed") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    PrunedHistory ledger(seed);
    for (int i = 0; i < 30; ++i) {
        ledger.steps(draw<std::size_t>(engine, 5, 40));
        if (draw(engine, 0, 2) == 0) ledger.summarize();
        if (draw(engine, 0, 2) == 0) ledger.remove();
        REQUIRE(wrong_with(ledger.history.log) == "");
    }
    ledger.steps(200);
    ledger.summarize();
    REQUIRE(ledger.remove());
    CHECK(wrong_with(ledger.history.log) == "");
}

TEST_CASE("an outdated seal is compared with its own state, also after checks were removed") {
    Pruned ledger(test_seed());
    const EventLog& log = ledger.history.log;
    const auto early = get<StreamHeadsSealed>(decode(log.read(ledger.seal_seq)->leaf, {})->body);
    ledger.steps(20);
    ledger.seal();
    ledger.seal();
    const auto with_last_seal = [&](const StreamHeadsSealed& seal) {
        const auto change = [&](Event& event) {
            if (event.envelope.seq == ledger.seal_seq) event.body = seal;
        };
        return verified_both_ways(*forged(log, change));
    };
    const Verification found = with_last_seal(early);
    CHECK_FALSE(found.wrong);
    CHECK(found.outdated_seals.size() == 1);
    StreamHeadsSealed wrong = early;
    wrong.root[0] ^= 1;
    CHECK(with_last_seal(wrong).wrong.value_or(Flaw{}).seq == ledger.seal_seq);
}

TEST_CASE("a broken link to a key's event from before a seal is found") {
    PrunedHistory ledger(test_seed());
    MemoryLog& log = ledger.history.log;
    while (log.next_seq() < 300) ledger.steps(20);
    ledger.seal();
    const std::uint64_t from = log.next_seq();
    while (seqs_of<KeyChanged>(log, from).size() < 5) ledger.steps(20);
    for (const std::uint64_t seq : seqs_of<KeyChanged>(log, from)) {
        StoredEvent event = *log.read(seq);
        LeafLinks links;
        REQUIRE(read_links(event.leaf, links));
        event.leaf.at(event.leaf.find(view_of(links.previous))) ^= 1;
        CHECK(wrong_with(AlteredLog(log, seq, event)).ends_with("previous event of its stream"));
    }
}

TEST_CASE("verification says what was removed, and by which event") {
    const Pruned ledger(test_seed());
    const EventLog& log = ledger.history.log;
    const Verification found = verified_both_ways(log);
    REQUIRE_FALSE(found.wrong);
    const Removal& uses = found.removals[0];
    CHECK(uses.events == seqs_of<EventRemoved>(log).size());
    CHECK(uses.until == ledger.until());
    CHECK(uses.before == ledger.history.tables.retention()->removal(Details::uses).before);
    CHECK(uses.seq == seqs_of<DetailsRemoved>(log).back());
    CHECK(found.removals[1].events == 0);
}

TEST_CASE("a ledger verifies where only some of the events are deleted yet") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    Pruned ledger(seed);
    MemoryLog& log = ledger.history.log;
    // From the end, as a node deletes them; then anywhere, as a node has them that got its events
    // at different times.
    for (int i = 0; i < 5; ++i) {
        REQUIRE(log.replace({ledger.deleted.back()}, {}).has_value());
        ledger.deleted.pop_back();
        REQUIRE(wrong_with(log) == "");
    }
    for (int i = 0; i < 20; ++i) {
        const auto any = draw<std::size_t>(engine, 0, ledger.deleted.size() - 1);
        REQUIRE(log.replace({ledger.deleted[any]}, {}).has_value());
        REQUIRE(wrong_with(log) == "");
    }
}

TEST_CASE("a removed event that no event explains is found") {
    Pruned ledger(test_seed());
    MemoryLog& log = ledger.history.log;
    const std::uint64_t use = seqs_of<KeysUsed>(log, ledger.until()).front();
    CHECK(wrong_with(AlteredLog(log, use, place_of(log, use, StreamKind::uses))) ==
          "event seq=" + std::to_string(use) + " was removed, but no DetailsRemoved event says so");
    // Events that no rule removes, passed off as others.
    for (const std::uint64_t seq :
         {std::uint64_t{0}, seqs_of<KeyCreated>(log).front(), seqs_of<KeyChanged>(log).front()}) {
        for (const StreamKind stream : {StreamKind::uses, StreamKind::audit, StreamKind::ledger}) {
            CAPTURE(seq, static_cast<int>(stream));
            CHECK(wrong_with(AlteredLog(log, seq, place_of(log, seq, stream))) != "");
        }
    }
}

TEST_CASE("uses that were removed before a summary stated them are found") {
    PrunedHistory ledger(test_seed());
    RandomHistory& history = ledger.history;
    while (history.log.next_seq() < 600) ledger.steps(20);
    history.clock.advance(49h);
    const DetailsRemoved removed{
        .details = Details::uses, .until = 512, .before = history.clock.now() - 24h};
    history.commit({asked(RemoveDetails{removed})});
    REQUIRE(wrong_with(history.log) == "");
    ledger.delete_uses(removed.until);
    CHECK(wrong_with(history.log).find("before a summary stated its checks") != std::string::npos);
}

TEST_CASE("a changed byte of a removed event is found") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    Pruned ledger(seed);
    MemoryLog& log = ledger.history.log;
    // But for its time, which may be any between those of the events around it.
    constexpr std::size_t time_at = 24, leaf_at = 32;
    for (int i = 0; i < 40; ++i) {
        const auto any = draw<std::size_t>(engine, 0, ledger.deleted.size() - 1);
        const std::uint64_t seq = ledger.deleted[any].seq;
        StoredEvent event = *log.read(seq);
        const auto at = draw<std::size_t>(engine, 0, event.leaf.size() - 1);
        if (at >= time_at && at < leaf_at) continue;
        CAPTURE(seq, at);
        event.leaf[at] = static_cast<char>(event.leaf[at] ^ 1 << draw(engine, 0, 7));
        CHECK(wrong_with(AlteredLog(log, seq, event)) != "");
    }
}

TEST_CASE("who can sign can't change the total of a key whose uses were removed") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const Pruned ledger(seed);
    const EventLog& log = ledger.history.log;
    REQUIRE(wrong_with(*forged(log, [](Event&) {})) == "");
    for (int i = 0; i < 20; ++i) {
        const StreamTip tip =
            ledger.heads->tip(draw<std::uint64_t>(engine, 0, ledger.heads->keys() - 1));
        if (tip.total == 0) continue;
        const std::uint64_t more = draw(engine, 0, 1) == 0 ? 1 : ~std::uint64_t{0};
        CAPTURE(to_text(tip.key), tip.total, more);
        const auto other =
            forged(log, [&](Event& event) { add_to_total(event, tip.key, ledger.until(), more); });
        CHECK(wrong_with(*other) != "");
    }
}

TEST_CASE("a summary can't change a total that a seal before it covers") {
    PrunedHistory ledger(1);
    RandomHistory& history = ledger.history;
    history.commit({asked(new_key(1, "w0"))});
    const KeyId key = key_id(1);
    const auto tip = [&] {
        const KeyUse use = history.tables.find_key(key)->use();
        return StreamTip{.key = key, .revision = 1, .last_seq = use.last_seq, .total = use.total};
    };
    const auto seal = [&] {
        history.commit({asked(SealStreamHeads{seal_of(tip(), history.log.next_seq() - 1)})});
    };
    UseRow row;
    row.key = key;
    row.secret_version = row.count = 1;
    row.first = row.last = history.clock.now();
    for (std::uint64_t flush = 1; history.log.next_seq() < 250; ++flush) {
        const FlushTag tag{.node = 7, .boot = 1, .number = flush};
        history.commit({asked(RecordUses{.flush = tag, .rows = {row}})});
    }
    while (history.log.next_seq() < 260) seal();
    ledger.summarize();
    seal();
    REQUIRE(ledger.remove());
    REQUIRE(wrong_with(history.log) == "");

    const std::uint64_t summary = seqs_of<UsageSummarized>(history.log).front();
    StreamTip lie = tip();
    lie.total += 5;
    // All seals from `from` on fit what the summary says.
    const auto with_lie = [&](std::uint64_t from) {
        return forged(history.log, [&, from](Event& event) {
            add_to_total(event, key, summary, 5);
            auto* sealed = get_if<StreamHeadsSealed>(&event.body);
            if (sealed && event.envelope.seq >= from) *sealed = seal_of(lie, sealed->at_seq);
        });
    };
    CHECK(wrong_with(*with_lie(summary)).find("seals key histories") != std::string::npos);
    // Only an archive tells where nothing that was signed since says otherwise.
    CHECK(wrong_with(*with_lie(0)) == "");
}

}  // namespace keyledger
