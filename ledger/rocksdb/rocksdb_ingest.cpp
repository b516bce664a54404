#include "ledger/rocksdb/rocksdb_ingest.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/options.h>
#include <rocksdb/sst_file_writer.h>

#include <atomic>
#include <cassert>
#include <filesystem>
#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view ingest_prefix = "ingest-";
// An erasure rewrites each file of a snapshot that holds an erased value.
constexpr std::uint64_t small_ingested_file_bytes = std::uint64_t{4} * 1024 * 1024;

// RocksDB would stop all commits while it flushes the rows in memory that overlap an ingested file.
// Flushing first leaves it only the rows that arrive meanwhile.
rocksdb::Status flush_overlapping(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* column,
                                  const rocksdb::ExternalSstFileInfo& file) {
    rocksdb::ReadOptions in_memory;
    in_memory.read_tier = rocksdb::kMemtableTier;
    std::unique_ptr<rocksdb::Iterator> row(database.NewIterator(in_memory, column));
    row->Seek(file.smallest_key);
    if (!row->Valid() || row->key().compare(file.largest_key) > 0) return row->status();
    row.reset();
    rocksdb::FlushOptions at_once;
    at_once.allow_write_stall = true;
    return database.Flush(at_once, column);
}

// After the first failure nothing more is written.
class FileIngestion final : public Ingestion {
public:
    FileIngestion(rocksdb::DB& database, const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                  std::string directory)
        : database_(database), columns_(columns), directory_(std::move(directory)) {}

    // Files that the database has taken no longer have these names.
    ~FileIngestion() override {
        writer_.reset();
        for (const rocksdb::IngestExternalFileArg& family : families_)
            for (const std::string& path : family.external_files)
                (void)database_.GetEnv()->DeleteFile(path);
    }

    void add(Family family, std::string_view key, std::string_view value) override {
        constexpr std::size_t rows_per_turn = 64;
        if (++rows_ % rows_per_turn == 0) give_way();
        const bool is_full = writer_ && has_small_files(column_of(family)) &&
                             writer_->FileSize() >= small_ingested_file_bytes;
        if (status_.ok() && (!writer_ || family != family_ || is_full)) begin_file(family);
        if (!status_.ok()) return;
        status_ = family == Family::usage ? writer_->Merge(key, value) : writer_->Put(key, value);
    }

    Result<void, LogFault> finish() override {
        end_file();
        for (const auto& [column, file] : files_)
            if (status_.ok()) status_ = flush_overlapping(database_, column, file);
        // The files must not outlive a crash that takes the events from which they were made.
        if (status_.ok() && !files_.empty()) status_ = database_.SyncWAL();
        if (status_.ok() && !files_.empty()) status_ = database_.IngestExternalFiles(families_);
        if (status_.ok()) return {};
        return fault_of("ingest into", directory_, status_);
    }

private:
    void begin_file(Family family) {
        assert(!writer_ || family_ <= family);
        end_file();
        if (!status_.ok()) return;
        rocksdb::ColumnFamilyHandle* const column =
            columns_[static_cast<std::size_t>(column_of(family))];
        if (families_.empty() || family != family_) {
            rocksdb::IngestExternalFileArg& added = families_.emplace_back();
            added.column_family = column;
            added.options.move_files = true;
            // Only RocksDB before 5.16 needs it, and commits would wait while each file is changed,
            // synced and read again for its checksum.
            added.options.write_global_seqno = false;
        }
        family_ = family;
        static std::atomic<std::uint64_t> files_begun{0};
        const std::string& path = families_.back().external_files.emplace_back(
            directory_ + "/" + std::string(ingest_prefix) + std::to_string(++files_begun) + "-" +
            column->GetName() + ".sst");
        const rocksdb::Options options = database_.GetOptions(column);
        writer_ =
            std::make_unique<rocksdb::SstFileWriter>(rocksdb::EnvOptions(options), options, column);
        status_ = writer_->Open(path);
    }

    void end_file() {
        if (!writer_ || !status_.ok()) return;
        files_.push_back({families_.back().column_family, {}});
        status_ = writer_->Finish(&files_.back().second);
        writer_.reset();
    }

    rocksdb::DB& database_;
    const std::vector<rocksdb::ColumnFamilyHandle*>& columns_;
    const std::string directory_;
    Family family_{};
    std::size_t rows_ = 0;
    std::unique_ptr<rocksdb::SstFileWriter> writer_;
    std::vector<rocksdb::IngestExternalFileArg> families_;
    std::vector<std::pair<rocksdb::ColumnFamilyHandle*, rocksdb::ExternalSstFileInfo>> files_;
    rocksdb::Status status_;
};

}  // namespace

std::unique_ptr<Ingestion> ingestion_into(rocksdb::DB& database,
                                          const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                          const std::string& directory) {
    return std::make_unique<FileIngestion>(database, columns, directory);
}

void remove_ingest_files(const std::string& directory) {
    std::error_code error, ignored;
    for (std::filesystem::directory_iterator file(directory, error), end; !error && file != end;
         file.increment(error)) {
        if (file->path().filename().string().starts_with(ingest_prefix))
            std::filesystem::remove(file->path(), ignored);
    }
}

}}  // namespace keyledger::ledger
