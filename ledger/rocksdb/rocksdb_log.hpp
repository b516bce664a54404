#pragma once
// The event log on RocksDB: one database in a directory of its own, a column family for each kind
// of row.
//
// What it notices: a flipped bit in what is read, a file that is missing or cut, an event that is
// missing or in the wrong place, a format that it does not know. What it can't: a write-ahead log
// that was deleted or cut at the end of a record, if no later part of it had reached another file.
// Only what stands outside of it can tell (checkpoint_file.hpp).

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace rocksdb {
class Env;
}

namespace keyledger { inline namespace ledger {

struct OpenOptions {
    enum class Mode : std::uint8_t {
        create,     // the directory is made, or is empty
        existing,   // the directory holds a ledger
        read_only,  // the same; changes no file and takes no lock
    };

    // What to do where the write-ahead log is damaged.
    enum class Damage : std::uint8_t {
        refuse,       // but let a last record go that a crash left unfinished
        stop_before,  // open what was written before the damage; the rest is gone then
        leave_out,    // for reading alone: what was written behind it too, though it has holes
    };

    std::string directory;  // the one above it exists
    Mode mode = Mode::existing;
    Damage damage = Damage::refuse;
    // Called for each read that failed, on the thread that read, so at several at a time. The read
    // then finds nothing: it never gives wrong data.
    std::function<void(const LogFault&)> on_read_fault;
    // Of events, in memory until they are written to a file in order.
    std::size_t write_buffer_bytes = std::size_t{64} * 1024 * 1024;
    // Of the write-ahead log. With less, files are written more often, and need less room at once.
    std::uint64_t write_ahead_bytes_max = std::uint64_t{512} * 1024 * 1024;
    std::size_t block_cache_bytes = std::size_t{64} * 1024 * 1024;
    // What `clear` will be asked for: until then nothing reads its files, which may be damaged.
    std::vector<Family> to_clear{};
    // For tests that make the disk fail; null is the machine's own.
    std::shared_ptr<rocksdb::Env> env;
};

// What is free on the disk, and what of it background work has to leave.
struct DiskBytes {
    std::uint64_t free_bytes = 0, kept_bytes = 0;
    bool is_low = false;  // writes don't wait for compactions that may not fit
};

// `append`, `put`, `erase`, `change`, `clear` and `compact` are called by one thread at a time; a
// fault of one of them is final, and each later call gives it again. That of a deferred write may
// show only in a later call. Cursors must be gone before
// the log is.
class RocksdbLog final : public EventLog {
public:
    // The log, or why it can't be opened; then nothing was changed, but for what RocksDB's own
    // recovery writes.
    static Result<std::unique_ptr<RocksdbLog>, LogFault> open(OpenOptions options);

    ~RocksdbLog() override;

    Result<void, LogFault> append(const LogBatch& batch) override;
    std::uint64_t next_seq() const override;
    std::optional<StoredEvent> read(std::uint64_t seq) const override;
    std::optional<UsesOfKey> read_uses(std::uint64_t seq, const KeyId& key,
                                       std::uint64_t created) const override;
    std::unique_ptr<EventCursor> scan(std::uint64_t seq) const override;
    std::optional<std::string> row(Family family, std::string_view key) const override;
    void rows(Family family, std::string_view from, std::string_view until,
              const std::function<bool(std::string_view key, std::string_view value)>& visit)
        const override;
    void rows_backward(Family family, std::string_view from, std::string_view until,
                       const std::function<bool(std::string_view key, std::string_view value)>&
                           visit) const override;
    Result<void, LogFault> put(const std::vector<Row>& rows) override;
    Result<void, LogFault> ingest(const std::function<void(const RowSink& sink)>& rows) override;
    Result<void, LogFault> put_beside(
        const std::function<void(const RowSink& sink)>& rows) override;
    std::unique_ptr<Ingestion> begin_ingestion() override;
    Result<void, LogFault> delete_files(Family family, std::string_view first,
                                        std::string_view last) override;
    Result<void, LogFault> erase(Family family, std::string_view from,
                                 std::string_view until) override;
    Result<void, LogFault> change(const RowChanges& changes, Durability durability) override;
    Result<void, LogFault> clear(Family family) override;
    void set_ledger_time(Timestamp time) override;
    void set_details_from(Timestamp time, std::uint64_t seq) override;
    void set_reads_from(std::uint64_t seq) override;
    Result<void, LogFault> replace(const std::vector<ReplacedEvent>& events,
                                   const std::vector<Row>& rows) override;
    Result<bool, LogFault> compact_events(std::uint64_t from, std::uint64_t until) override;
    std::optional<std::uint64_t> next_personal(std::uint64_t seq) const override;
    bool each_personal(std::uint64_t from, const PersonalVisit& visit) const override;
    Result<bool, LogFault> purge() override;
    std::vector<std::string> outdated_files() const override;

    // To be called again and again, by one thread at a time, and not during `clear`.
    void set_room(const DiskBytes& room);

    // Writes all that is in memory to files in order, and drops the family's expired rows now.
    // Waits for the disk.
    Result<void, LogFault> compact(Family family);

    // Reads all files that hold rows in order, but for those of `left_out`, and compares them with
    // their checksums. Any thread; takes as long as the disk does.
    Result<void, LogFault> check_files(std::span<const Family> left_out = {}) const;
    // The CRC-32C that was kept of each of them, by its name.
    std::map<std::string, std::uint32_t> file_checksums() const;

    // Writes all that is in memory to files in order. Any thread; waits for the disk. A fault of it
    // is one of the next write too.
    Result<void, LogFault> write_out() const;
    // For frequent backups. It only begins a new write-ahead file, unless those have become many or
    // large. Writing tables each time would leave tiny ones, and make compactions rewrite big ones.
    Result<void, LogFault> write_out_sparingly() const;
    // Makes `directory`, which is not there, with the log's files as they are at one moment: a log
    // that can be opened, with all that was durable when the call began. Files that never change
    // are hard links where the file system allows that, the others are copied; so it is quick after
    // `write_out`. Any thread, one at a time. A crash may leave `directory` + ".tmp".
    Result<void, LogFault> copy_files(const std::string& directory) const;

private:
    struct State;

    explicit RocksdbLog(std::unique_ptr<State> state);

    std::unique_ptr<State> state_;
};

}}  // namespace keyledger::ledger
