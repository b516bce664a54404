// A disk that fails under a log.

#include "ledger/log/sync_log.hpp"
#include "tests/support/failing_disk.hpp"
#include "tests/support/rocksdb_directory.hpp"
#include "tests/support/stored_events.hpp"

#include <catch2/catch.hpp>
#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <memory>
#include <vector>

namespace keyledger {

namespace {

struct Fixture {
    TemporaryDirectory directory;
    std::shared_ptr<FailingDisk> disk = std::make_shared<FailingDisk>();
    std::vector<std::string> read_faults;
    std::size_t write_buffer_bytes = OpenOptions().write_buffer_bytes;

    std::unique_ptr<RocksdbLog> open(Mode mode) {
        OpenOptions options;
        options.directory = directory.file("log");
        options.mode = mode;
        options.env = failing_env(disk);
        options.write_buffer_bytes = write_buffer_bytes;
        options.on_read_fault = [this](const LogFault& fault) {
            read_faults.push_back(fault.what);
        };
        return open_log(std::move(options));
    }
};

bool says(const Result<void, LogFault>& outcome, std::string_view words) {
    return !outcome && outcome.error().what.find(words) != std::string::npos;
}

}  // namespace

TEST_CASE("a failed write or sync is a fault, and so is all that is written after it") {
    Fixture fixture;
    auto log = fixture.open(Mode::create);
    REQUIRE(log->append(batch_of(0, 5)).has_value());

    const bool syncs = GENERATE(true, false);
    const char* words = syncs ? "does not sync" : "disk is full";
    (syncs ? fixture.disk->syncs : fixture.disk->writes) = true;
    CHECK(says(log->append(batch_of(5, 3)), words));
    CHECK(log->next_seq() == 5);

    // Not tried again, though the disk is well.
    (syncs ? fixture.disk->syncs : fixture.disk->writes) = false;
    CHECK(says(log->append(batch_of(5, 3)), words));
    CHECK(says(log->put({{Family::history, "a", "1"}}), words));
    CHECK(says(log->erase(Family::history, "a", "b"), words));
    CHECK(says(log->clear(Family::history), words));
    CHECK(says(log->compact(Family::history), words));
    CHECK(log->next_seq() == 5);
    CHECK(is_same(log->read(4).value_or(StoredEvent{}), stored_event(4)));

    // What was acknowledged is there; what was not may be, as a whole.
    log.reset();
    log = fixture.open(Mode::existing);
    CHECK((log->next_seq() == 5 || log->next_seq() == 8));
    for (std::uint64_t seq = 0; seq < log->next_seq(); ++seq)
        CHECK(is_same(log->read(seq).value_or(StoredEvent{}), stored_event(seq)));
    REQUIRE(log->append(batch_of(log->next_seq(), 1)).has_value());
}

TEST_CASE("a write-ahead log is synced before anything stands in the next one") {
    Fixture fixture;
    fixture.write_buffer_bytes = 64 * 1024;
    const auto log = fixture.open(Mode::create);
    std::uint64_t next = 0;
    const auto append = [&](std::uint64_t events) {
        LogBatch batch = batch_of(next, events);
        batch.durability = Durability::deferred;
        REQUIRE(log->append(batch).has_value());
        next += events;
    };
    const int begun = fixture.disk->logs;
    while (fixture.disk->logs < begun + 5) append(100);
    REQUIRE(sync_log(*log).has_value());
    CHECK_FALSE(fixture.disk->out_of_order);
}

TEST_CASE("writes go on while the write-ahead log is blocked, also into the next one") {
    Fixture fixture;
    fixture.write_buffer_bytes = 64 * 1024;
    auto log = fixture.open(Mode::create);
    fixture.disk->is_log_blocked = true;
    LogBatch batch = batch_of(0, 400, 200);  // more than a buffer holds
    batch.durability = Durability::deferred;
    CHECK(log->append(batch).has_value());
    CHECK(log->put({{Family::history, "a", "1"}}).has_value());
    CHECK(log->read(399));
    fixture.disk->is_log_blocked = false;
    fixture.disk->is_log_blocked.notify_all();
    log.reset();
    log = fixture.open(Mode::existing);
    CHECK(log->next_seq() == 400);
    CHECK(log->row(Family::history, "a") == "1");
    CHECK_FALSE(fixture.disk->out_of_order);
}

TEST_CASE("a large ingestion arrives whole or leaves no file, and its files can be deleted") {
    Fixture fixture;
    const auto log = fixture.open(Mode::create);
    const std::string directory = fixture.directory.file("log"), chunk(1 << 20, 'x');
    const std::size_t files = files_in(directory, ".sst").size();
    for (const bool finishes : {false, true}) {
        auto ingestion = log->begin_ingestion();
        for (char key = 'a'; key < 'k'; ++key) ingestion->add(Family::snapshots, {&key, 1}, chunk);
        CHECK_FALSE(log->row(Family::snapshots, "a"));
        if (finishes) REQUIRE(ingestion->finish().has_value());
        ingestion.reset();
        CHECK((files_in(directory, ".sst").size() > files + 1) == finishes);
        CHECK(files_in(directory, "-snapshots.sst").empty());
    }
    CHECK(log->row(Family::snapshots, "j") == chunk);
    REQUIRE(log->delete_files(Family::snapshots, "a", "j").has_value());
    CHECK_FALSE(log->row(Family::snapshots, "j"));
    CHECK(files_in(directory, ".sst").size() == files);
}

TEST_CASE("rows that can't be taken in leave nothing behind, and are a fault") {
    Fixture fixture;
    auto log = fixture.open(Mode::create);
    REQUIRE(log->append(batch_of(0, 5)).has_value());
    const auto rows = [](const EventLog::RowSink& sink) {
        sink(Family::history, "a", "1");
        sink(Family::meta, "m", "1");
    };
    const bool syncs = GENERATE(true, false);
    (syncs ? fixture.disk->syncs : fixture.disk->writes) = true;
    CHECK(says(log->ingest(rows), syncs ? "does not sync" : "disk is full"));
    (syncs ? fixture.disk->syncs : fixture.disk->writes) = false;
    CHECK_FALSE(log->row(Family::history, "a"));
    CHECK_FALSE(log->row(Family::meta, "m"));

    // What the call that failed left in the directory is in nobody's way.
    log.reset();
    log = fixture.open(Mode::existing);
    REQUIRE(log->ingest(rows).has_value());
    log.reset();
    log = fixture.open(Mode::existing);
    CHECK(log->row(Family::history, "a") == "1");
    CHECK(log->row(Family::meta, "m") == "1");
    CHECK(log->next_seq() == 5);
}

TEST_CASE("rows are not written over those that a kill has left under a second name") {
    Fixture fixture;
    auto log = fixture.open(Mode::create);
    const auto take_in = [&log](const std::string& value) {
        return log->ingest(
            [&](const EventLog::RowSink& sink) { sink(Family::history, "a", value); });
    };
    REQUIRE(take_in("first").has_value());
    // As it is between the moment when the file is the database's and the one when its own name
    // goes.
    const std::filesystem::path directory = fixture.directory.file("log");
    std::vector<std::filesystem::path> files;
    for (const auto& entry : std::filesystem::directory_iterator(directory))
        if (entry.path().extension() == ".sst") files.push_back(entry.path());
    REQUIRE_FALSE(files.empty());
    for (const auto& file : files) {
        // Older versions use the first name.
        for (const char* name : {"ingest-history.sst", "ingest-0-history.sst"})
            std::filesystem::create_hard_link(file, directory / name);
        log.reset();
        log = fixture.open(Mode::existing);
        CHECK(files_in(fixture.directory.file("log"), "-history.sst").empty());
        REQUIRE(take_in("second").has_value());
    }
    log.reset();
    log = fixture.open(Mode::existing);
    CHECK(log->check_files().has_value());
    CHECK(log->row(Family::history, "a") == "second");
    CHECK(log->compact(Family::history).has_value());
}

TEST_CASE("a family whose file is damaged can be cleared, and filled again") {
    Fixture fixture;
    auto log = fixture.open(Mode::create);
    REQUIRE(log->append(batch_of(0, 5)).has_value());
    // Too short to be compressed.
    REQUIRE(log->ingest([](const EventLog::RowSink& sink) {
                   sink(Family::history, "a", "this very row");
               })
                .has_value());
    log.reset();
    std::filesystem::path file;
    for (const auto& entry : std::filesystem::directory_iterator(fixture.directory.file("log"))) {
        const std::string bytes = contents_of(entry.path());
        if (entry.path().extension() == ".sst" && bytes.find("this very row") != std::string::npos)
            file = entry.path();
    }
    REQUIRE_FALSE(file.empty());
    std::fstream(file, std::ios::in | std::ios::out | std::ios::binary).write("?", 1);

    log = fixture.open(Mode::existing);
    const std::array left_out{Family::history};
    CHECK(says(log->check_files(), file.filename().string()));
    CHECK(log->check_files(left_out).has_value());
    REQUIRE(log->clear(Family::history).has_value());
    CHECK(log->check_files().has_value());
    CHECK_FALSE(log->row(Family::history, "a"));
    REQUIRE(log->put({{Family::history, "b", "2"}}).has_value());
    REQUIRE(log->append(batch_of(5, 1)).has_value());
    log.reset();
    log = fixture.open(Mode::existing);
    CHECK(log->next_seq() == 6);
    CHECK_FALSE(log->row(Family::history, "a"));
    CHECK(log->row(Family::history, "b") == "2");
}

TEST_CASE("a crash in the middle of clearing leaves an empty family, and all else") {
    Fixture fixture;
    REQUIRE(fixture.open(Mode::create)->append(batch_of(0, 5)).has_value());
    // As it is between the moment when the family is gone and the one when there is a new one.
    const std::string path = fixture.directory.file("log");
    std::vector<std::string> names;
    REQUIRE(rocksdb::DB::ListColumnFamilies({}, path, &names).ok());
    std::vector<rocksdb::ColumnFamilyDescriptor> families;
    for (const std::string& name : names)
        families.emplace_back(name, rocksdb::ColumnFamilyOptions());
    std::vector<rocksdb::ColumnFamilyHandle*> handles;
    rocksdb::DB* opened = nullptr;
    REQUIRE(rocksdb::DB::Open({}, path, families, &handles, &opened).ok());
    const std::unique_ptr<rocksdb::DB> database(opened);
    for (rocksdb::ColumnFamilyHandle* handle : handles) {
        if (handle->GetName() == "streams") REQUIRE(database->DropColumnFamily(handle).ok());
        REQUIRE(database->DestroyColumnFamilyHandle(handle).ok());
    }
    REQUIRE(database->Close().ok());

    const auto log = fixture.open(Mode::existing);
    CHECK(log->next_seq() == 5);
    CHECK(is_same(log->read(4).value_or(StoredEvent{}), stored_event(4)));
    std::string key;
    append_u64(key, 4);
    CHECK_FALSE(log->row(Family::streams, key));
    REQUIRE(log->append(batch_of(5, 1)).has_value());
}

TEST_CASE("a put that fails is a fault of the next sync, and of each later append") {
    Fixture fixture;
    const auto log = fixture.open(Mode::create);
    fixture.disk->writes = true;
    REQUIRE(log->put({{Family::history, "a", "1"}}).has_value());  // it is only queued
    CHECK(says(sync_log(*log), "disk is full"));
    fixture.disk->writes = false;
    CHECK(says(log->append(batch_of(0, 1)), "disk is full"));
}

TEST_CASE("a log that can't be made is a fault") {
    Fixture fixture;
    fixture.disk->syncs = true;
    OpenOptions options;
    options.directory = fixture.directory.file("log");
    options.mode = Mode::create;
    options.env = failing_env(fixture.disk);
    const auto opened = RocksdbLog::open(options);
    REQUIRE(opened.has_error());
    CHECK(says(opened.error(), "does not sync"));
    // What it left is neither a ledger nor made into one.
    CHECK_FALSE(why_not_opened(options.directory).empty());
    CHECK_FALSE(why_not_opened(options.directory, Mode::create).empty());
}

TEST_CASE("a read that fails is reported, and finds nothing") {
    Fixture fixture;
    REQUIRE(fixture.open(Mode::create)->append(batch_of(0, 30)).has_value());
    {
        const auto log = fixture.open(Mode::existing);
        REQUIRE(log->compact(Family::streams).has_value());
    }
    const auto log = fixture.open(Mode::existing);
    fixture.disk->reads = true;
    std::string key;
    append_u64(key, 7);
    CHECK_FALSE(log->row(Family::streams, key));
    REQUIRE(fixture.read_faults.size() == 1);
    CHECK(fixture.read_faults[0].find("does not read") != std::string::npos);
    int visits = 0;
    const auto count = [&](std::string_view, std::string_view) { return ++visits > 0; };
    log->rows(Family::streams, "", "\xff", count);
    log->rows_backward(Family::streams, "", "\xff", count);
    CHECK(visits == 0);
    CHECK(fixture.read_faults.size() == 3);

    fixture.disk->reads = false;
    CHECK(log->row(Family::streams, key) == "row 7");
    CHECK(fixture.read_faults.size() == 3);
}

}  // namespace keyledger
