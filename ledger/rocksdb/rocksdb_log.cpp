#include "ledger/rocksdb/rocksdb_log.hpp"

#include "ledger/log/directory.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/rocksdb/rocksdb_compact.hpp"
#include "ledger/rocksdb/rocksdb_copy.hpp"
#include "ledger/rocksdb/rocksdb_files.hpp"
#include "ledger/rocksdb/rocksdb_ingest.hpp"
#include "ledger/rocksdb/rocksdb_leaves.hpp"
#include "ledger/rocksdb/rocksdb_notes.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"
#include "ledger/rocksdb/rocksdb_room.hpp"
#include "ledger/rocksdb/rocksdb_scan.hpp"
#include "ledger/rocksdb/rocksdb_wal.hpp"
#include "ledger/rocksdb/rocksdb_writes.hpp"
#include "ledger/values/ledger_format.hpp"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/write_batch.h>

#include <atomic>
#include <cassert>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

using Handles = std::vector<rocksdb::ColumnFamilyHandle*>;

rocksdb::WriteOptions write_of(Durability durability) {
    return durability == Durability::synced ? synced_write() : unsynced_write();
}

}  // namespace

struct RocksdbLog::State {
    OpenOptions options;
    std::shared_ptr<LedgerTime> ledger_time = std::make_shared<LedgerTime>();
    std::unique_ptr<rocksdb::Env> env;  // null if it only reads
    std::unique_ptr<rocksdb::DB> database;
    std::vector<rocksdb::ColumnFamilyDescriptor> families;
    Handles columns;  // of them, in the order of Column
    KnownKeys known_keys;
    std::atomic<std::uint64_t> next_seq{0};  // published after the write
    Result<void, LogFault> write_status;     // of the thread that writes
    bool is_low = false;                     // of the thread that watches the disk

    ~State() {
        for (rocksdb::ColumnFamilyHandle* column : columns)
            if (column) (void)database->DestroyColumnFamilyHandle(column);
    }

    rocksdb::ColumnFamilyHandle* column(Column which) const {
        return columns[static_cast<std::size_t>(which)];
    }
    rocksdb::ColumnFamilyHandle* column(Family family) const { return column(column_of(family)); }

    Result<void, LogFault> open_database();
    Result<void, LogFault> make_new();
    Result<void, LogFault> recover();

    Result<void, LogFault> write(RocksdbWrites& writes, const rocksdb::WriteOptions& how,
                                 std::string_view operation);
    // Keeps the first fault for good.
    Result<void, LogFault> outcome(const rocksdb::Status& status, std::string_view operation);

    void report(const rocksdb::Status& status) const {
        report(read_fault(options.directory, status));
    }
    void report(const LogFault& fault) const {
        if (options.on_read_fault) options.on_read_fault(fault);
    }
};

Result<std::unique_ptr<RocksdbLog>, LogFault> RocksdbLog::open(OpenOptions options) {
    auto state = std::make_unique<State>();
    state->options = std::move(options);
    TRY(state->open_database());
    const bool creates = state->options.mode == OpenOptions::Mode::create;
    TRY(creates ? state->make_new() : state->recover());
    return std::unique_ptr<RocksdbLog>(new RocksdbLog(std::move(state)));
}

RocksdbLog::RocksdbLog(std::unique_ptr<State> state) : state_(std::move(state)) {}

RocksdbLog::~RocksdbLog() = default;

Result<void, LogFault> RocksdbLog::State::open_database() {
    rocksdb::DBOptions settings = database_options(options);
    if (options.mode == OpenOptions::Mode::create) {
        TRY(check_unused(options.directory));
    } else if (const auto current = options.directory + "/CURRENT";
               !settings.env->FileExists(current).ok()) {
        return LogFault{"open " + options.directory + ": missing file " + current +
                        ": this is not a ledger, or it is damaged"};
    }
    const auto notes = std::make_shared<RecoveryNotes>();
    settings.info_log = info_log(options, notes);
    if (options.mode != OpenOptions::Mode::read_only) {
        env = writing_logs_behind(*settings.env, options.directory);
        settings.env = env.get();
    }
    make_background_threads(settings);
    families = column_families(options, ledger_time);
    std::vector<rocksdb::ColumnFamilyDescriptor> opened_as = families;
    for (const Family family : options.to_clear)
        opened_as[static_cast<std::size_t>(column_of(family))].options.disable_auto_compactions =
            true;
    rocksdb::DB* opened = nullptr;
    const rocksdb::Status status =
        options.mode == OpenOptions::Mode::read_only
            ? rocksdb::DB::OpenForReadOnly(settings, options.directory, opened_as, &columns,
                                           &opened)
            : rocksdb::DB::Open(settings, options.directory, opened_as, &columns, &opened);
    database.reset(opened);
    if (!status.ok()) return open_fault(options.directory, status, *notes);
    // Only now does this process hold the lock.
    if (env) remove_ingest_files(options.directory);
    return {};
}

Result<void, LogFault> RocksdbLog::State::make_new() {
    std::string count;
    append_u64(count, 0);
    RocksdbWrites writes(columns);
    writes.add(stated_format(ledger_format_oldest));
    writes.add({Family::meta, std::string(next_seq_row), count});
    TRY(write(writes, synced_write(), "create"));
    // Into a file of its own, so that the directory is known for a ledger without its write-ahead
    // log.
    const rocksdb::Status status = database->Flush(rocksdb::FlushOptions(), column(Column::meta));
    TRY(outcome(status, "create"));
    return sync_entry_of(options.directory);
}

Result<void, LogFault> RocksdbLog::State::recover() {
    if (options.damage == OpenOptions::Damage::leave_out) {
        next_seq = seq_behind_last(*database, column(Column::events));
        return {};
    }
    next_seq = TRY(check_events(*database, columns));
    return {};
}

Result<void, LogFault> RocksdbLog::State::write(RocksdbWrites& writes,
                                                const rocksdb::WriteOptions& how,
                                                std::string_view operation) {
    TRY(write_status);
    count_nothing();
    return outcome(database->Write(how, &writes.all()), operation);
}

Result<void, LogFault> RocksdbLog::State::outcome(const rocksdb::Status& status,
                                                  std::string_view operation) {
    if (!status.ok() && write_status) write_status = fault_of(operation, options.directory, status);
    return write_status;
}

Result<void, LogFault> RocksdbLog::append(const LogBatch& batch) {
    assert(batch.first_seq == next_seq());
    std::size_t bytes = 0;
    for (const StoredEvent& event : batch.events)
        bytes += event.leaf.size() + event.personal.size() + 64;
    for (const Row& row : batch.rows) bytes += row.key.size() + row.value.size() + 32;

    RocksdbWrites writes(state_->columns, bytes);
    RocksdbLeaves leaves(*state_->database, state_->columns, state_->known_keys);
    writes.add(batch.first_seq, batch.events, leaves);
    writes.change(batch.erased, batch.rows);
    const std::uint64_t next = batch.first_seq + batch.events.size();
    std::string count;
    append_u64(count, next);
    writes.add({Family::meta, std::string(next_seq_row), count});

    TRY(state_->write(writes, write_of(batch.durability), "append to"));
    state_->next_seq.store(next, std::memory_order_release);
    return {};
}

std::uint64_t RocksdbLog::next_seq() const {
    return state_->next_seq.load(std::memory_order_acquire);
}

std::optional<StoredEvent> RocksdbLog::read(std::uint64_t seq) const {
    if (seq >= next_seq()) return std::nullopt;
    auto found = read_event(*state_->database, state_->columns, state_->known_keys, seq);
    if (found) return std::move(*found);
    state_->report(found.error());
    return std::nullopt;
}

std::optional<UsesOfKey> RocksdbLog::read_uses(std::uint64_t seq, const KeyId& key,
                                               std::uint64_t created) const {
    if (seq >= next_seq()) return std::nullopt;
    rocksdb::PinnableSlice stored;
    const rocksdb::Status status = state_->database->Get(
        rocksdb::ReadOptions(), state_->column(Column::events), key_of_seq(seq), &stored);
    if (status.ok())
        if (auto uses = uses_of_key(stored.ToStringView(), key, created)) return uses;
    return EventLog::read_uses(seq, key, created);  // reports the fault, if there is one
}

std::unique_ptr<EventCursor> RocksdbLog::scan(std::uint64_t seq) const {
    return scan_events(*state_->database, state_->columns, state_->known_keys,
                       {.from = seq, .until = next_seq()}, state_->options.on_read_fault);
}

std::optional<std::string> RocksdbLog::row(Family family, std::string_view key) const {
    std::string value;
    rocksdb::ReadOptions options;
    // A start reads each chunk once. Caching it would keep a second copy of the keys in memory.
    options.fill_cache = family != Family::snapshots;
    const rocksdb::Status status =
        state_->database->Get(options, state_->column(family), key, &value);
    if (status.ok()) return value;
    if (!status.IsNotFound()) state_->report(status);
    return std::nullopt;
}

void RocksdbLog::rows(
    Family family, std::string_view from, std::string_view until,
    const std::function<bool(std::string_view key, std::string_view value)>& visit) const {
    const rocksdb::Status status = visit_rows(*state_->database, state_->column(family),
                                              {family, from, until, RowOrder::forward}, visit);
    if (!status.ok()) state_->report(status);
}

void RocksdbLog::rows_backward(
    Family family, std::string_view from, std::string_view until,
    const std::function<bool(std::string_view key, std::string_view value)>& visit) const {
    const rocksdb::Status status = visit_rows(*state_->database, state_->column(family),
                                              {family, from, until, RowOrder::backward}, visit);
    if (!status.ok()) state_->report(status);
}

Result<void, LogFault> RocksdbLog::put(const std::vector<Row>& rows) {
    RocksdbWrites writes(state_->columns);
    writes.change({}, rows);
    return state_->write(writes, unsynced_write(), "write to");
}

Result<void, LogFault> RocksdbLog::ingest(const std::function<void(const RowSink& sink)>& rows) {
    const std::unique_ptr<Ingestion> ingestion = begin_ingestion();
    rows([&](Family family, std::string_view key, std::string_view value) {
        ingestion->add(family, key, value);
    });
    return ingestion->finish();
}

Result<void, LogFault> RocksdbLog::put_beside(
    const std::function<void(const RowSink& sink)>& rows) {
    RocksdbWrites writes(state_->columns);
    rows([&](Family family, std::string_view key, std::string_view value) {
        writes.add({family, std::string(key), std::string(value)});
    });
    rocksdb::DB& database = *state_->database;
    rocksdb::Status status = database.Write(unsynced_write(), &writes.all());
    // RocksDB delays all writes once three full buffers wait for the disk, so this one waits first.
    for (rocksdb::ColumnFamilyHandle* const column : state_->columns) {
        std::uint64_t full = 0;
        database.GetIntProperty(column, rocksdb::DB::Properties::kNumImmutableMemTable, &full);
        if (status.ok() && full >= 2) status = database.Flush(rocksdb::FlushOptions(), column);
    }
    if (status.ok()) return {};
    return fault_of("write to", state_->options.directory, status);
}

std::unique_ptr<Ingestion> RocksdbLog::begin_ingestion() {
    return ingestion_into(*state_->database, state_->columns, state_->options.directory);
}

Result<void, LogFault> RocksdbLog::erase(Family family, std::string_view from,
                                         std::string_view until) {
    if (!state_->write_status || from >= until) return state_->write_status;
    RocksdbWrites writes(state_->columns);
    writes.change({{family, std::string(from), std::string(until)}}, {});
    return state_->write(writes, unsynced_write(), "erase from");
}

Result<void, LogFault> RocksdbLog::delete_files(Family family, std::string_view first,
                                                std::string_view last) {
    const rocksdb::Slice begin(first), end(last);
    const rocksdb::Status status =
        rocksdb::DeleteFilesInRange(state_->database.get(), state_->column(family), &begin, &end);
    if (status.ok()) return {};
    return fault_of("erase from", state_->options.directory, status);
}

Result<void, LogFault> RocksdbLog::change(const RowChanges& changes, Durability durability) {
    // A synced write would keep all other writes waiting (see sync_log.hpp).
    if (changes.erased.empty() && changes.written.empty() && durability == Durability::synced) {
        const rocksdb::Status status = state_->database->SyncWAL();
        if (status.ok()) return {};
        return fault_of("write to", state_->options.directory, status);
    }
    RocksdbWrites writes(state_->columns);
    writes.change(changes.erased, changes.written);
    return state_->write(writes, write_of(durability), "write to");
}

// Nothing of it is read, since it may be damaged. What was written before is on the disk before it
// is gone: it may say that it will be.
Result<void, LogFault> RocksdbLog::clear(Family family) {
    assert(family != Family::meta && family != Family::raft);
    RocksdbWrites nothing(state_->columns);
    TRY(state_->write(nothing, synced_write(), "clear"));
    const auto place = static_cast<std::size_t>(column_of(family));
    rocksdb::DB& database = *state_->database;
    if (family == Family::index) return state_->outcome(clear_default_column(database), "clear");
    rocksdb::ColumnFamilyHandle*& column = state_->columns[place];
    const rocksdb::ColumnFamilyDescriptor made_as = state_->families[place];
    TRY(state_->outcome(database.DropColumnFamily(column), "clear"));
    (void)database.DestroyColumnFamilyHandle(column);
    column = nullptr;
    return state_->outcome(database.CreateColumnFamily(made_as.options, made_as.name, &column),
                           "clear");
}

void RocksdbLog::set_ledger_time(Timestamp time) {
    state_->ledger_time->set_now(time);
}

void RocksdbLog::set_details_from(Timestamp time, std::uint64_t seq) {
    state_->ledger_time->set_details_from(time, seq);
}

void RocksdbLog::set_reads_from(std::uint64_t seq) {
    state_->ledger_time->set_reads_from(seq);
}

Result<void, LogFault> RocksdbLog::replace(const std::vector<ReplacedEvent>& events,
                                           const std::vector<Row>& rows) {
    RocksdbWrites writes(state_->columns);
    for (const ReplacedEvent& replaced : events) writes.replace(replaced);
    writes.change({}, rows);
    return state_->write(writes, unsynced_write(), "replace events in");
}

Result<bool, LogFault> RocksdbLog::compact_events(std::uint64_t from, std::uint64_t until) {
    return compact_columns(*state_->database, state_->columns, {.from = from, .until = until});
}

std::optional<std::uint64_t> RocksdbLog::next_personal(std::uint64_t seq) const {
    const std::unique_ptr<rocksdb::Iterator> found(
        state_->database->NewIterator(scan_options(), state_->column(Column::personal)));
    found->Seek(key_of_seq(seq));
    if (found->Valid()) return load_u64(found->key().ToStringView());
    if (!found->status().ok()) state_->report(found->status());
    return std::nullopt;
}

bool RocksdbLog::each_personal(std::uint64_t from, const PersonalVisit& visit) const {
    rocksdb::ReadOptions options = scan_options();
    options.fill_cache = false;
    const std::unique_ptr<rocksdb::Iterator> found(
        state_->database->NewIterator(options, state_->column(Column::personal)));
    for (found->Seek(key_of_seq(from)); found->Valid(); found->Next())
        if (!visit(load_u64(found->key().ToStringView()), found->value().ToStringView())) break;
    if (!found->status().ok()) state_->report(found->status());
    return found->status().ok();
}

Result<bool, LogFault> RocksdbLog::purge() {
    return purge_files(*state_->database, state_->columns);
}

std::vector<std::string> RocksdbLog::outdated_files() const {
    return ledger::outdated_files(*state_->database);
}

void RocksdbLog::set_room(const DiskBytes& room) {
    limit_compactions(*state_->database, room);
    if (std::exchange(state_->is_low, room.is_low) != room.is_low)
        let_writes_wait(*state_->database, state_->columns, !room.is_low);
}

Result<void, LogFault> RocksdbLog::compact(Family family) {
    TRY(state_->write_status);
    const rocksdb::Status flushed =
        state_->database->Flush(rocksdb::FlushOptions(), state_->columns);
    TRY(state_->outcome(flushed, "compact"));
    rocksdb::CompactRangeOptions all;
    all.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
    const rocksdb::Status status =
        state_->database->CompactRange(all, state_->column(family), nullptr, nullptr);
    return state_->outcome(status, "compact");
}

Result<void, LogFault> RocksdbLog::check_files(std::span<const Family> left_out) const {
    // Of whole files: a block's own checksum leaves out what lies between blocks.
    const rocksdb::Status status = check_all_files(*state_->database, left_out);
    if (status.ok()) return {};
    return fault_of("check", state_->options.directory, status);
}

std::map<std::string, std::uint32_t> RocksdbLog::file_checksums() const {
    return checksums_of_files(*state_->database);
}

Result<void, LogFault> RocksdbLog::write_out() const {
    return write_out_files(*state_->database, state_->columns);
}

Result<void, LogFault> RocksdbLog::write_out_sparingly() const {
    constexpr std::size_t files_max = 100;
    constexpr std::uint64_t bytes_max = std::uint64_t{32} * 1024 * 1024;
    rocksdb::VectorLogPtr files;
    if (!state_->database->GetSortedWalFiles(files).ok()) return write_out();
    std::uint64_t bytes = 0;
    for (const auto& file : files) bytes += file->SizeFileBytes();
    // Flushing any family ends the write-ahead file, and this one is tiny.
    std::vector flushed{state_->columns[static_cast<std::size_t>(Column::meta)]};
    if (files.size() > files_max || bytes > bytes_max) flushed = state_->columns;
    TRY(write_out_files(*state_->database, flushed));
    let_compactions_finish(*state_->database);
    return {};
}

Result<void, LogFault> RocksdbLog::copy_files(const std::string& directory) const {
    const auto sync = [this]() -> Result<void, LogFault> {
        const rocksdb::Status status = state_->database->SyncWAL();
        if (status.ok()) return {};
        return fault_of("copy", state_->options.directory, status);
    };
    TRY(sync());  // the newest writes may not be in their file yet
    TRY(copy_database(*state_->database, directory));
    // What was copied and not synced yet: a copy must hold nothing that a crash takes from here.
    return sync();
}

}}  // namespace keyledger::ledger
