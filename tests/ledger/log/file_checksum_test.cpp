#include "ledger/log/file_checksum.hpp"

#include <catch2/catch.hpp>
#include <rocksdb/file_checksum.h>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace keyledger {
namespace {

std::string checksum(rocksdb::FileChecksumGenFactory& factory, std::string_view first,
                     std::string_view second) {
    const auto generator = factory.CreateFileChecksumGenerator({});
    REQUIRE(generator);
    generator->Update(first.data(), first.size());
    generator->Update(second.data(), second.size());
    generator->Finalize();
    return generator->GetChecksum();
}

}  // namespace

TEST_CASE("a file's checksum is the one that RocksDB makes") {
    const auto ours = file_checksums(), theirs = rocksdb::GetFileChecksumGenCrc32cFactory();
    std::string bytes;
    for (std::size_t size = 0; size < 300; ++size) {
        for (const std::size_t cut : {std::size_t{0}, size / 3, size}) {
            const std::string_view first(bytes.data(), cut);
            const std::string_view second(bytes.data() + cut, size - cut);
            CHECK(checksum(*ours, first, second) == checksum(*theirs, first, second));
        }
        bytes += static_cast<char>(size * 37 + size / 7);
    }
    // RFC 3720, B.4: 32 bytes of zeroes.
    CHECK(checksum(*ours, std::string(32, '\0'), "") == "\x8a\x91\x36\xaa");
}

TEST_CASE("a file's checksum has the name under which RocksDB looks for it") {
    const auto ours = file_checksums();
    rocksdb::FileChecksumGenContext context;
    context.requested_checksum_func_name =
        rocksdb::GetFileChecksumGenCrc32cFactory()->CreateFileChecksumGenerator({})->Name();
    const auto generator = ours->CreateFileChecksumGenerator(context);
    REQUIRE(generator);
    CHECK(generator->Name() == context.requested_checksum_func_name);
    context.requested_checksum_func_name = "another";
    CHECK_FALSE(ours->CreateFileChecksumGenerator(context));
}

}  // namespace keyledger
