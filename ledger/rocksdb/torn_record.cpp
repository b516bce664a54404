#include "ledger/rocksdb/torn_record.hpp"

#include "ledger/base/crc.hpp"
#include "ledger/log/descriptor.hpp"

#include <fcntl.h>
#include <sys/types.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <ranges>
#include <string_view>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t sector_bytes = 512;

// RocksDB's format (db/log_format.h), in which no record crosses the end of a block:
//
//   record := masked crc32c of the last two parts:u32le  length:u16le  type:u8  bytes
constexpr std::size_t wal_block_bytes = 32'768, wal_header_bytes = 7;
constexpr std::size_t wal_length_at = 4, wal_type_at = 6;

std::uint32_t masked_wal_crc(std::string_view bytes) {
    constexpr int rotation = 15;
    constexpr std::uint32_t delta = 0xa282ead8;
    return std::rotr(crc32c(bytes), rotation) + delta;
}

std::uint32_t wal_number(std::string_view little_endian) {
    constexpr unsigned byte_bits = 8;
    std::uint32_t number = 0;
    for (const char byte : little_endian | std::views::reverse)
        number = (number << byte_bits) | static_cast<unsigned char>(byte);
    return number;
}

class WalReader {
public:
    struct Span {
        std::uint64_t begin = 0, end = 0;
    };

    WalReader(const std::string& file, std::uint64_t size)
        : file_(file, std::ios::binary), size_(size) {}

    // The first sector boundary from which on the file has only zeros; at most its size.
    std::uint64_t zeros_from() {
        std::uint64_t from = size_;
        while (from > 0) {
            const std::uint64_t sector = (from - 1) / sector_bytes * sector_bytes;
            if (read(sector, from - sector) != std::string(from - sector, '\0')) break;
            from = sector;
        }
        return from;
    }

    // Its end is as its header states it, or beyond the file if it can't be right.
    std::optional<Span> first_bad_record() {
        for (std::uint64_t start = 0; start < size_; start += wal_block_bytes) {
            const std::string block = read(start, wal_block_bytes);
            for (std::string_view rest = block; rest.size() >= wal_header_bytes;) {
                const std::uint64_t begin = start + block.size() - rest.size();
                const std::size_t bytes =
                    wal_header_bytes + wal_number(rest.substr(wal_length_at, 2));
                if (bytes > rest.size()) return Span{.begin = begin, .end = size_ + 1};
                if (masked_wal_crc(rest.substr(wal_type_at, bytes - wal_type_at)) !=
                    wal_number(rest.substr(0, wal_length_at)))
                    return Span{.begin = begin, .end = begin + bytes};
                rest.remove_prefix(bytes);
            }
            if (block.size() < std::min<std::uint64_t>(wal_block_bytes, size_ - start))
                return Span{.begin = start, .end = size_ + 1};
        }
        return {};
    }

private:
    std::string read(std::uint64_t offset, std::size_t bytes) {
        std::string found(bytes, '\0');
        file_.clear();
        file_.seekg(static_cast<std::streamoff>(offset));
        file_.read(found.data(), static_cast<std::streamsize>(bytes));
        found.resize(static_cast<std::size_t>(file_.gcount()));
        return found;
    }

    std::ifstream file_;
    std::uint64_t size_;
};

// Names and sizes of those that aren't empty, by their numbers.
auto write_ahead_logs(const std::string& directory) {
    std::map<std::uint64_t, std::pair<std::string, std::uint64_t>> logs;
    std::error_code error;
    for (std::filesystem::directory_iterator file(directory, error), end; !error && file != end;
         file.increment(error)) {
        const std::string name = file->path().filename().string();
        std::uint64_t number = 0;
        const char* const rest =
            std::from_chars(name.data(), std::to_address(name.end()), number).ptr;
        if (std::string_view(rest) != ".log") continue;
        std::error_code irregular;
        const std::uint64_t size = file->file_size(irregular);
        if (!irregular && size > 0) logs[number] = {file->path().string(), size};
    }
    return logs;
}

}  // namespace

std::optional<TornRecord> find_torn_record(const std::string& directory) {
    auto logs = write_ahead_logs(directory);
    if (logs.empty()) return {};
    const auto [file, size] = logs.extract(logs.rbegin()->first).mapped();
    WalReader newest(file, size);
    const std::uint64_t zeros = newest.zeros_from();
    if (zeros == size) return {};  // nearly always, so that a start reads only one sector here
    const auto bad = newest.first_bad_record();
    // A record that the file is too short for was never synced, and RocksDB drops it by itself.
    if (!bad || zeros >= bad->end || bad->end > size) return {};
    // An older log was durable before the next one existed (rocksdb_wal.hpp).
    for (const auto& [older, bytes] : logs | std::views::values)
        if (WalReader(older, bytes).first_bad_record()) return {};
    return TornRecord{.file = file, .offset = bad->begin};
}

Result<void, LogFault> cut_off_record(const TornRecord& torn) {
    const Descriptor file(torn.file, O_WRONLY | O_CLOEXEC | O_NOFOLLOW);
    if (file.is_open() && ::ftruncate(file.number(), static_cast<off_t>(torn.offset)) == 0 &&
        ::fsync(file.number()) == 0)
        return {};
    return errno_fault("shorten", torn.file);
}

}}  // namespace keyledger::ledger
