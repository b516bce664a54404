#include "replication/retention/values_eraser.hpp"

#include "ledger/log/memory_log.hpp"
#include "tests/support/given.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { namespace {

CreateKey key_owned_by(std::uint32_t number, std::string owner) {
    CreateKey command = new_key(number);
    command.settings.owner = std::move(owner);
    return command;
}

UseRow use_from(std::uint32_t number, const char* address) {
    UseRow row;
    row.key = key_id(number);
    row.count = 1;
    row.address = address;
    row.first = row.last = noon;
    return row;
}

struct FilledLog {
    explicit FilledLog(const Clock& clock) { fill(log, clock); }
    MemoryLog log;
};

// A ledger in which ada's values have been erased from key 2, and are still beside its events.
struct ErasedLedger {
    ErasedLedger() {
        REQUIRE(running.run_until([&] { return running.started; }));
        Submission create = asked(key_owned_by(2, "ada"));
        create.reason = "ada asked";
        created = running.receipt_of(create).seq;
        other_created = running.receipt_of(asked(key_owned_by(3, "bob"))).seq;
        const FlushTag flush{.node = 8, .boot = 1, .number = 1};
        used = running
                   .receipt_of(asked(
                       RecordUses{flush, {use_from(3, "192.0.2.3"), use_from(2, "192.0.2.2")}}))
                   .seq;
        erased = erase("ada", key_id(2), created);
    }

    std::uint64_t erase(std::string owner, const KeyId& key, std::uint64_t from) {
        const ErasedKey time{.key = key, .from = from, .until = 0, .lost = 0b11};
        const EraseValues command{.owner = std::move(owner),
                                  .workspaces = {"acme"},
                                  .keys = {{.key = key, .revision = 1, .times = {time}}},
                                  .living = ErasedKeys::kept};
        return running.receipt_of(asked(command)).seq;
    }

    ErasureHelp help() {
        return {.write = [](const auto& work) { REQUIRE(work().has_value()); },
                .forget_entries = [this](std::uint64_t seq) { return seq > erased && leads; },
                .scrub_snapshots = [](const auto&, const auto& scrubbed) { scrubbed(); },
                .running_backup = [this] { return backup; }};
    }
    Event event(std::uint64_t seq) const {
        const auto stored = log.read(seq);
        return *decode(stored->leaf, stored->personal);
    }

    TestClock clock{noon};
    FilledLog filled{clock};
    MemoryLog& log = filled.log;
    RunningSequencer running{log, clock};
    std::uint64_t created = 0, other_created = 0, used = 0, erased = 0;
    bool leads = true;
    std::string backup;
};

bool is_lost(const Erasable& value) {
    return value.erased && value.value.empty();
}

TEST_CASE("what an owner's time with a key left behind is deleted, and nobody else's values") {
    ErasedLedger ledger;
    ValuesEraser eraser(ledger.log, ledger.running.tables, ledger.help());
    while (eraser.step()) {
    }
    CHECK(eraser.status().has_value());
    CHECK(ValuesEraser::erased_until(ledger.log) == ledger.erased + 1);

    const Event created = ledger.event(ledger.created);
    CHECK(is_lost(created.envelope.reason));
    CHECK(is_lost(get<KeyCreated>(created.body).settings.name));
    CHECK(is_lost(get<KeyCreated>(created.body).settings.owner));
    const Event other = ledger.event(ledger.other_created);
    CHECK(get<KeyCreated>(other.body).settings.owner == Erasable("bob"));
    const Event used = ledger.event(ledger.used);
    for (const UseRow& row : get<KeysUsed>(used.body).rows)
        CHECK(is_lost(row.address) == (row.key == key_id(2)));
}

TEST_CASE("an erasure that was cut short begins anew, and ends") {
    ErasedLedger ledger;
    for (int steps = 0; ValuesEraser::erased_until(ledger.log) == 0; ++steps) {
        REQUIRE(steps < 20);
        ValuesEraser eraser(ledger.log, ledger.running.tables, ledger.help());
        for (int step = 0; step < steps; ++step) eraser.step();
        CHECK(eraser.status().has_value());
    }
    CHECK(is_lost(ledger.event(ledger.created).envelope.reason));
}

TEST_CASE("an erasure is not finished while old entries may come, or a backup has links to files") {
    ErasedLedger ledger;
    ledger.leads = false;
    ledger.backup = "one";
    ValuesEraser eraser(ledger.log, ledger.running.tables, ledger.help());
    const auto run = [&] {
        while (eraser.step()) {
        }
        return ValuesEraser::erased_until(ledger.log);
    };
    CHECK(run() == 0);
    ledger.leads = true;
    CHECK(run() == 0);
    ledger.backup = "another";
    CHECK(run() == ledger.erased + 1);
}

TEST_CASE("an erasure that has to wait doesn't keep the values of the next one readable") {
    ErasedLedger ledger;
    ledger.backup = "of some hours";
    ValuesEraser eraser(ledger.log, ledger.running.tables, ledger.help());
    while (eraser.step()) {
    }
    const std::uint64_t second = ledger.erase("bob", key_id(3), ledger.other_created);
    while (eraser.step()) {
    }
    const Event other = ledger.event(ledger.other_created);
    CHECK(is_lost(get<KeyCreated>(other.body).settings.owner));
    CHECK(ValuesEraser::erased_until(ledger.log) == 0);

    ledger.backup.clear();
    while (eraser.step()) {
    }
    CHECK(ValuesEraser::erased_until(ledger.log) == second + 1);
}

TEST_CASE("erasures that come in a row share one pass") {
    ErasedLedger ledger;
    const std::uint64_t second = ledger.erase("bob", key_id(3), ledger.other_created);
    std::vector<std::set<KeyId>> passes;
    ErasureHelp help = ledger.help();
    help.scrub_snapshots = [&](const std::set<KeyId>& keys, const auto& scrubbed) {
        passes.push_back(keys);
        scrubbed();
    };
    ValuesEraser eraser(ledger.log, ledger.running.tables, help);
    const ValuesEraser::Moment began{};
    while (eraser.step(began)) {
    }
    CHECK(is_lost(ledger.event(ledger.created).envelope.reason));
    CHECK(passes.empty());
    while (eraser.step(began + std::chrono::seconds(2))) {
    }
    REQUIRE(passes.size() == 1);
    CHECK(passes.front() == std::set{key_id(2), key_id(3)});
    CHECK(ValuesEraser::erased_until(ledger.log) == second + 1);
}

TEST_CASE("addresses are erased from checks that a rule has removed, and this node still has") {
    ErasedLedger ledger;
    const DetailsRemoved removed{.details = Details::uses, .until = ledger.erased, .before = noon};
    ledger.running.receipt_of(asked(RemoveDetails{.removed = removed, .is_done = true}));
    ValuesEraser eraser(ledger.log, ledger.running.tables, ledger.help());
    while (eraser.step()) {
    }
    CHECK(ValuesEraser::erased_until(ledger.log) == ledger.erased + 1);
    const Event used = ledger.event(ledger.used);
    for (const UseRow& row : get<KeysUsed>(used.body).rows)
        CHECK(is_lost(row.address) == (row.key == key_id(2)));
}

}}  // namespace keyledger
