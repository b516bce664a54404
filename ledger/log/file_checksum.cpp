#include "ledger/log/file_checksum.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/crc.hpp"

#include <rocksdb/file_checksum.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {
namespace {

class Crc32c final : public rocksdb::FileChecksumGenerator {
public:
    void Update(const char* data, std::size_t size) override { crc_ = crc32c({data, size}, crc_); }
    void Finalize() override { append_u32(checksum_, crc_); }
    std::string GetChecksum() const override { return checksum_; }
    const char* Name() const override { return crc32c_checksum_name.data(); }

private:
    std::uint32_t crc_ = 0;
    std::string checksum_;
};

class Crc32cFactory final : public rocksdb::FileChecksumGenFactory {
public:
    // Null where a file has a checksum of another kind, which RocksDB says then.
    std::unique_ptr<rocksdb::FileChecksumGenerator> CreateFileChecksumGenerator(
        const rocksdb::FileChecksumGenContext& context) override {
        const std::string_view wanted = context.requested_checksum_func_name;
        if (!wanted.empty() && wanted != crc32c_checksum_name) return nullptr;
        return std::make_unique<Crc32c>();
    }
    const char* Name() const override { return "keyledger.Crc32c"; }
};

}  // namespace

std::shared_ptr<rocksdb::FileChecksumGenFactory> file_checksums() {
    if (has_quick_crc32c()) return std::make_shared<Crc32cFactory>();
    return rocksdb::GetFileChecksumGenCrc32cFactory();
}

}}  // namespace keyledger::ledger
