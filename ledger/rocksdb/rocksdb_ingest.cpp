#include "ledger/rocksdb/rocksdb_ingest.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/base/workers.hpp"
#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/options.h>
#include <rocksdb/sst_file_writer.h>

#include <algorithm>
#include <cassert>
#include <filesystem>
#include <map>
#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view ingest_prefix = "ingest-";

// One that a kill has left may be the same file as one of the database's, by another name.
void remove_ingest_files(const std::string& directory) {
    std::error_code error, ignored;
    for (std::filesystem::directory_iterator file(directory, error), end; !error && file != end;
         file.increment(error)) {
        if (file->path().filename().string().starts_with(ingest_prefix))
            std::filesystem::remove(file->path(), ignored);
    }
}

// One file for each family that a part has rows for. After the first failure nothing more is
// written.
class FamilyFiles {
public:
    FamilyFiles(rocksdb::DB& database, const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                std::string path_prefix)
        : database_(database), columns_(columns), path_prefix_(std::move(path_prefix)) {}

    void add(Family family, std::string_view key, std::string_view value) {
        if (!status_.ok()) return;
        if (!writer_ || family != family_) begin(family);
        if (!status_.ok()) return;
        status_ = family == Family::usage ? writer_->Merge(key, value) : writer_->Put(key, value);
    }

    rocksdb::Status finish() {
        end();
        return status_;
    }

    const std::map<Family, std::string>& paths() const { return paths_; }

private:
    void begin(Family family) {
        assert(!writer_ || family_ < family);
        end();
        if (!status_.ok()) return;
        family_ = family;
        rocksdb::ColumnFamilyHandle* const column =
            columns_[static_cast<std::size_t>(column_of(family))];
        const std::string& path = paths_[family] = path_prefix_ + column->GetName() + ".sst";
        const rocksdb::Options options = database_.GetOptions(column);
        writer_ =
            std::make_unique<rocksdb::SstFileWriter>(rocksdb::EnvOptions(options), options, column);
        status_ = writer_->Open(path);
    }

    void end() {
        if (!writer_ || !status_.ok()) return;
        status_ = writer_->Finish();
        writer_.reset();
    }

    rocksdb::DB& database_;
    const std::vector<rocksdb::ColumnFamilyHandle*>& columns_;
    const std::string path_prefix_;
    Family family_{};
    std::unique_ptr<rocksdb::SstFileWriter> writer_;
    std::map<Family, std::string> paths_;
    rocksdb::Status status_;
};

// All files become the database's, or none does.
rocksdb::Status take_in(rocksdb::DB& database,
                        const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                        const std::vector<std::map<Family, std::string>>& parts) {
    std::map<Family, std::vector<std::string>> by_family;
    for (const auto& paths : parts)
        for (const auto& [family, path] : paths) by_family[family].push_back(path);
    std::vector<rocksdb::IngestExternalFileArg> files;
    for (auto& [family, paths] : by_family) {
        rocksdb::IngestExternalFileArg& file = files.emplace_back();
        file.column_family = columns[static_cast<std::size_t>(column_of(family))];
        file.external_files = std::move(paths);
        file.options.move_files = true;
    }
    return files.empty() ? rocksdb::Status() : database.IngestExternalFiles(files);
}

}  // namespace

std::optional<LogFault> ingest_rows(rocksdb::DB& database,
                                    const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                                    const std::string& directory,
                                    std::span<const EventLog::RowSource> parts) {
    remove_ingest_files(directory);
    std::vector<rocksdb::Status> statuses(parts.size());
    std::vector<std::map<Family, std::string>> paths(parts.size());
    for_each_part(parts.size(), [&](std::size_t part) {
        const std::string name = std::string(ingest_prefix) + std::to_string(part) + "-";
        FamilyFiles files(database, columns, directory + "/" + name);
        constexpr std::size_t rows_per_turn = 64;
        std::size_t count = 0;
        parts[part]([&](Family family, std::string_view key, std::string_view value) {
            if (++count % rows_per_turn == 0) give_way();
            files.add(family, key, value);
        });
        statuses[part] = files.finish();
        paths[part] = files.paths();
    });
    const auto failed = std::ranges::find_if_not(statuses, &rocksdb::Status::ok);
    const rocksdb::Status status =
        failed != statuses.end() ? *failed : take_in(database, columns, paths);
    if (status.ok()) return std::nullopt;
    return fault_of("ingest into", directory, status);
}

}}  // namespace keyledger::ledger
