#include "ledger/rocksdb/rocksdb_files.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/log/file_checksum.hpp"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/file_checksum.h>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t threads_max = 4;
constexpr std::size_t bytes_at_once = std::size_t{1} * 1024 * 1024;

rocksdb::Status read_into(rocksdb::FileChecksumGenerator& checksum, rocksdb::Env& disk,
                          const std::string& path) {
    std::unique_ptr<rocksdb::SequentialFile> file;
    rocksdb::Status status = disk.NewSequentialFile(path, &file, rocksdb::EnvOptions());
    std::string room(bytes_at_once, '\0');
    while (status.ok()) {
        rocksdb::Slice read;
        status = file->Read(room.size(), &read, room.data());
        if (read.empty()) break;
        checksum.Update(read.data(), read.size());
    }
    checksum.Finalize();
    return status;
}

rocksdb::Status check_file(rocksdb::Env& disk, const rocksdb::LiveFileMetaData& file) {
    if (file.file_checksum == rocksdb::kUnknownFileChecksum) return {};
    const std::string path = file.directory + "/" + file.relative_filename;
    rocksdb::FileChecksumGenContext wanted;
    wanted.file_name = path;
    wanted.requested_checksum_func_name = file.file_checksum_func_name;
    const auto checksum = file_checksums()->CreateFileChecksumGenerator(wanted);
    if (!checksum) return rocksdb::Status::Corruption(path, "has an unknown type of checksum");
    if (rocksdb::Status status = read_into(*checksum, disk, path); !status.ok()) return status;
    if (checksum->GetChecksum() == file.file_checksum) return {};
    return rocksdb::Status::Corruption(path, "file checksum mismatch");
}

// RocksDB 9 has no argument here, and does what `false` asks an older one for.
void allow_file_deletions(auto& database) {
    if constexpr (requires { database.EnableFileDeletions(false); })
        (void)database.EnableFileDeletions(false);
    else
        (void)database.EnableFileDeletions();
}

// RocksDB deletes a file of level 0 only if it is the oldest. Without DeleteFile, the files stay
// until they are compacted.
rocksdb::Status delete_level_zero(auto& database) {
    rocksdb::Status status;
    if constexpr (requires { database.DeleteFile(""); }) {
        rocksdb::ColumnFamilyMetaData column;
        database.GetColumnFamilyMetaData(&column);
        const auto& files = column.levels.front().files;
        for (auto file = files.rbegin(); status.ok() && file != files.rend(); ++file)
            status = database.DeleteFile(file->name);
    }
    return status;
}

// Of what stood in the files when it was made; they stay until it goes.
class FilesKept {
public:
    explicit FilesKept(rocksdb::DB& database) : database_(database) {
        (void)database_.DisableFileDeletions();  // refused where it only reads, and deletes nothing
        database_.GetLiveFilesMetaData(&files_);
    }
    ~FilesKept() { allow_file_deletions(database_); }
    FilesKept(const FilesKept&) = delete;
    FilesKept& operator=(const FilesKept&) = delete;

    const std::vector<rocksdb::LiveFileMetaData>& files() const { return files_; }

private:
    rocksdb::DB& database_;
    std::vector<rocksdb::LiveFileMetaData> files_;
};

}  // namespace

rocksdb::Status check_all_files(rocksdb::DB& database, std::span<const Family> left_out) {
    const FilesKept kept(database);
    std::vector<rocksdb::LiveFileMetaData> files = kept.files();
    std::erase_if(files, [&](const rocksdb::LiveFileMetaData& file) {
        return std::ranges::find(left_out, file.column_family_name, name_of) != left_out.end();
    });
    std::vector<rocksdb::Status> found(files.size());
    std::atomic<std::size_t> next{0};
    const auto check = [&] {
        for (std::size_t i = next++; i < files.size(); i = next++)
            found[i] = check_file(*database.GetEnv(), files[i]);
    };
    const std::size_t cores = std::max(std::thread::hardware_concurrency(), 1U);
    std::vector<std::thread> others(std::min({cores, threads_max, files.size() + 1}) - 1);
    for (std::thread& other : others) other = std::thread(check);
    check();
    for (std::thread& other : others) other.join();
    const auto bad = std::ranges::find_if(found, [](const auto& status) { return !status.ok(); });
    return bad == found.end() ? rocksdb::Status() : *bad;
}

std::map<std::string, std::uint32_t> checksums_of_files(rocksdb::DB& database) {
    const FilesKept kept(database);
    std::map<std::string, std::uint32_t> checksums;
    for (const rocksdb::LiveFileMetaData& file : kept.files()) {
        if (file.file_checksum_func_name == crc32c_checksum_name)
            checksums[file.relative_filename] = load_u32(file.file_checksum);
    }
    return checksums;
}

// It looks through the whole directory when files may be deleted again.
void delete_unneeded_files(rocksdb::DB& database) {
    const FilesKept kept(database);
}

// The range tombstone is in the file that goes last, so a crash leaves all rows or none.
rocksdb::Status clear_default_column(rocksdb::DB& database) {
    rocksdb::ColumnFamilyHandle* const column = database.DefaultColumnFamily();
    rocksdb::Status status = database.DeleteRange(synced_write(), column, "", "\xff");
    if (status.ok()) status = database.Flush(rocksdb::FlushOptions(), column);
    if (status.ok()) status = database.PauseBackgroundWork();
    if (!status.ok()) return status;
    status = rocksdb::DeleteFilesInRange(&database, column, nullptr, nullptr);
    if (status.ok()) status = delete_level_zero(database);
    (void)database.ContinueBackgroundWork();
    return status.ok() ? database.EnableAutoCompaction({column}) : status;
}

}}  // namespace keyledger::ledger
