// A log whose uses are stored packed, beside events that are not.

#include "ledger/log/format_row.hpp"
#include "ledger/log/known_keys.hpp"
#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/values/ledger_format.hpp"
#include "tests/support/database_edit.hpp"
#include "tests/support/rocksdb_directory.hpp"
#include "tests/support/stored_events.hpp"
#include "tests/support/used_keys.hpp"

#include <catch2/catch.hpp>
#include <rocksdb/db.h>

#include <utility>

namespace keyledger {
namespace {

constexpr std::uint64_t created_keys = 10;

StoredEvent creation(const KeyId& key, std::uint64_t seq) {
    Event event;
    event.envelope.seq = seq;
    event.envelope.stream = {.kind = StreamKind::key, .key = key};
    KeyCreated created;
    created.key = key;
    event.body = std::move(created);
    SeededRandom salts(seq);
    return encode(event, salts);
}

// Ten keys, event 10 with their uses, then the ledger's format 3, and event 11 with uses again.
class LogOfUses {
public:
    LogOfUses() : path_(directory_.file("log")), keys_(draw_keys(engine_, created_keys)) {
        const auto log = open_log(path_, Mode::create);
        LogBatch batch;
        for (std::uint64_t seq = 0; seq < created_keys; ++seq) {
            events_.push_back(creation(keys_[seq], seq));
            std::string row(reinterpret_cast<const char*>(keys_[seq].uuid.data()), 16), value;
            append_u64(row, 1);
            append_u64(value, seq);
            batch.rows.push_back({Family::streams, row, value});
        }
        batch.events = events_;
        REQUIRE(log->append(batch).has_value());
        append_uses(*log, keys_);
        REQUIRE(log->put({stated_format(packed_uses_format)}).has_value());
        append_uses(*log, keys_);
    }

    void append_uses(EventLog& log, const std::vector<KeyId>& keys) {
        Event uses = uses_of(engine_, keys, events_.size());
        SeededRandom salts(1);
        const LogBatch batch{
            .first_seq = events_.size(), .events = {encode(uses, salts)}, .rows = {}};
        REQUIRE(log.append(batch).has_value());
        events_.push_back(batch.events.front());
    }

    void check_all(const EventLog& log) const {
        REQUIRE(log.next_seq() == events_.size());
        const auto cursor = log.scan(0);
        for (std::uint64_t seq = 0; seq < events_.size(); ++seq) {
            INFO("event " << seq);
            CHECK(is_same(log.read(seq).value_or(StoredEvent{}), events_[seq]));
            const auto item = cursor->next();
            REQUIRE(item);
            CHECK(item->leaf == events_[seq].leaf);
            for (std::uint64_t key = 0; key < created_keys; ++key)
                CHECK(log.read_uses(seq, keys_[key], key) ==
                      uses_of_key(item->leaf, keys_[key], key));
        }
        CHECK_FALSE(cursor->next());
        CHECK(cursor->status().has_value());
    }

    // What stands in the file for an event.
    std::string stored(std::uint64_t seq) const {
        std::string value;
        edit_database(path_, "events", [&](rocksdb::DB& database, auto& column) {
            REQUIRE(database.Get({}, &column, key_of_seq(seq), &value).ok());
        });
        return value;
    }

    const std::string& path() const { return path_; }
    const std::string& leaf(std::uint64_t seq) const { return events_[seq].leaf; }
    std::vector<KeyId> other_keys() { return draw_keys(engine_, created_keys); }

private:
    TemporaryDirectory directory_;
    std::string path_;
    std::mt19937_64 engine_{7};
    std::vector<KeyId> keys_;
    std::vector<StoredEvent> events_;
};

}  // namespace

TEST_CASE("uses are stored packed from format 3 on, and read as they were written") {
    LogOfUses uses;
    uses.check_all(*open_log(uses.path()));
    uses.check_all(*open_log(uses.path(), Mode::read_only));
    CHECK(uses.stored(10) == uses.leaf(10));
    REQUIRE(is_packed(uses.stored(11)));
    // With numbers: ids would take ten bytes more for each key.
    const auto with_ids = pack_uses(uses.leaf(11));
    REQUIRE(with_ids);
    CHECK(uses.stored(11).size() + 9 * created_keys < with_ids->size());
}

TEST_CASE("uses of keys that the rows don't tell of are stored with their ids") {
    LogOfUses uses;
    uses.append_uses(*open_log(uses.path()), uses.other_keys());
    uses.check_all(*open_log(uses.path()));
    CHECK(uses.stored(12) == pack_uses(uses.leaf(12)));
}

TEST_CASE("uses whose key has lost its creation are a fault that names it, never others") {
    LogOfUses uses;
    const bool is_missing = GENERATE(false, true);
    edit_database(uses.path(), "events", [&](rocksdb::DB& database, auto& column) {
        const std::string key = key_of_seq(3);
        const auto status = is_missing ? database.Delete({}, &column, key)
                                       : database.Put({}, &column, key, stored_event(3).leaf);
        REQUIRE(status.ok());
    });
    std::string said;
    OpenOptions options;
    options.directory = uses.path();
    options.mode = Mode::read_only;
    options.damage = OpenOptions::Damage::leave_out;
    options.on_read_fault = [&](const LogFault& fault) { said = fault.what; };
    const auto log = open_log(std::move(options));
    const std::string wrong = is_missing ? "event 3 is missing, so event 11 can't be read"
                                         : "event 3 is damaged, so event 11 can't be read";
    CHECK_FALSE(log->read(11));
    CHECK(said.find(wrong) != std::string::npos);
    const auto cursor = log->scan(10);
    REQUIRE(cursor->next());
    CHECK_FALSE(cursor->next());
    REQUIRE(cursor->status().has_error());
    CHECK(cursor->status().error().what.find(wrong) != std::string::npos);
}

TEST_CASE("packed uses that are damaged are a fault") {
    LogOfUses uses;
    std::string stored = uses.stored(11);
    stored.pop_back();
    edit_database(uses.path(), "events", [&](rocksdb::DB& database, auto& column) {
        REQUIRE(database.Put({}, &column, key_of_seq(11), stored).ok());
    });
    const auto log = open_log(uses.path());
    CHECK_FALSE(log->read(11));
    const auto cursor = log->scan(11);
    CHECK_FALSE(cursor->next());
    REQUIRE(cursor->status().has_error());
    CHECK(cursor->status().error().what.find("event 11 is damaged") != std::string::npos);
}

TEST_CASE("of more keys than there is room for, those asked for lately are known") {
    constexpr std::uint64_t asked = 1000, others = 2'000'000;
    RecentValues<std::uint64_t> values;
    for (std::uint64_t key = 0; key < asked; ++key) values.put(key, key + 1);
    std::uint64_t known = 0;
    for (std::uint64_t key = asked; key < others; ++key) {
        values.put(key, key + 1);
        if (key % 100 == 0) known += values.find(key / 100 % asked) == key / 100 % asked + 1;
    }
    CHECK(known == (others - 1) / 100 - (asked - 1) / 100);
    CHECK_FALSE(values.find(asked));
    values.put_if_room(others, 1);
    CHECK_FALSE(values.find(others));
}

TEST_CASE("keys that are looked up together get their own values, in their order") {
    constexpr std::uint64_t count = 300;
    RecentValues<std::uint64_t> values;
    std::vector<std::uint64_t> keys;
    std::vector<std::optional<std::uint64_t>> expected;
    for (std::uint64_t i = 0; i < count; ++i) {
        const std::uint64_t key = keys.emplace_back(i * 7 % (count - 1));
        expected.emplace_back();
        if (key % 3 == 0) continue;
        values.put(key, key + 1);
        expected.back() = key + 1;
    }
    CHECK(values.find_all(keys) == expected);
    CHECK(values.find_all({}).empty());
}

}  // namespace keyledger
