// Values that are deleted from a log, and from all its files.

#include "ledger/rocksdb/rocksdb_log.hpp"
#include "tests/support/rocksdb_directory.hpp"
#include "tests/support/stored_events.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace keyledger { namespace {

constexpr std::string_view address = "ada@example.com";

// Small blocks are not compressed.
std::size_t files_with_address(const std::string& directory) {
    std::size_t count = 0;
    for (const std::string& file : files_in(directory, ""))
        if (contents_of(file).find(address) != std::string::npos) ++count;
    return count;
}

std::unique_ptr<RocksdbLog> log_with_address(const std::string& path) {
    auto log = open_log(path, Mode::create);
    const std::string value(address);
    LogBatch batch;
    batch.events = {{stored_event(0).leaf, "another"},
                    {stored_event(1).leaf, value},
                    {stored_event(2).leaf, ""},
                    {stored_event(3).leaf, "third"}};
    batch.rows = {{Family::raft, "entry", value}, {Family::snapshots, "chunk", value}};
    REQUIRE(log->append(batch).has_value());
    return log;
}

void delete_address(EventLog& log) {
    REQUIRE(log.replace({{1, {"", "left"}}}, {}).has_value());
    REQUIRE(log.erase(Family::raft, "e", "f").has_value());
    REQUIRE(log.erase(Family::snapshots, "c", "d").has_value());
}

TEST_CASE("what is purged is in no file any more") {
    const TemporaryDirectory directory;
    const std::string path = directory.file("log");
    const auto log = log_with_address(path);
    if (GENERATE(false, true)) REQUIRE(log->write_out().has_value());
    delete_address(*log);
    CHECK(files_with_address(path) > 0);
    REQUIRE(*log->purge());
    CHECK(log->outdated_files().empty());
    CHECK(files_with_address(path) == 0);
    const auto left = log->read(1);
    REQUIRE(left);
    CHECK(left->leaf == stored_event(1).leaf);
    CHECK(left->personal == "left");
}

TEST_CASE("a file that somebody reads stays until then, and is named") {
    const TemporaryDirectory directory;
    const std::string path = directory.file("log");
    const auto log = log_with_address(path);
    REQUIRE(log->write_out().has_value());
    std::unique_ptr<EventCursor> reader = log->scan(0);
    REQUIRE(reader->next());
    delete_address(*log);
    REQUIRE(*log->purge());
    CHECK_FALSE(log->outdated_files().empty());
    CHECK(files_with_address(path) > 0);
    reader.reset();
    CHECK(log->outdated_files().empty());
    CHECK(files_with_address(path) == 0);
}

// As after a restore, or a crash soon after the start.
TEST_CASE("an empty write-ahead log of an earlier run goes too") {
    const TemporaryDirectory directory;
    const std::string path = directory.file("log");
    REQUIRE(log_with_address(path)->write_out().has_value());
    const auto log = open_log(path, Mode::existing);
    delete_address(*log);
    REQUIRE(*log->purge());
    CHECK(log->outdated_files().empty());
    CHECK(files_with_address(path) == 0);
}

TEST_CASE("the next event with values is found") {
    const TemporaryDirectory directory;
    const auto log = log_with_address(directory.file("log"));
    CHECK(log->next_personal(0) == 0);
    CHECK(log->next_personal(2) == 3);
    REQUIRE(log->replace({{3, {"", ""}}}, {}).has_value());
    CHECK_FALSE(log->next_personal(2));
}

}}  // namespace keyledger
