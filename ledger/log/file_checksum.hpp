#pragma once
// The checksum that RocksDB keeps of each whole file: CRC-32C, by the processor's instruction for
// it.

#include <memory>
#include <string_view>

namespace rocksdb {
class FileChecksumGenFactory;
}

namespace keyledger { inline namespace ledger {

// Under this name RocksDB keeps it with the file, as four bytes, big-endian.
inline constexpr std::string_view crc32c_checksum_name = "FileChecksumCrc32c";

// Makes what rocksdb::GetFileChecksumGenCrc32cFactory makes, under the same name, so that files of
// either are checked by the other. Debian builds RocksDB for processors of any age, and its own
// goes by tables: that was a quarter of all time spent on files. Where the processor has no such
// instruction, this is RocksDB's.
std::shared_ptr<rocksdb::FileChecksumGenFactory> file_checksums();

}}  // namespace keyledger::ledger
