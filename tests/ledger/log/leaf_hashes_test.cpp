#include "ledger/log/leaf_hashes.hpp"

#include "ledger/log/memory_log.hpp"
#include "ledger/stored/removed_event.hpp"
#include "tests/support/stored_events.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdint>

namespace keyledger {

TEST_CASE("leaf hashes are read in batches, up to the end of the range or of the log") {
    constexpr std::uint64_t events = 200;
    const std::uint64_t until = GENERATE(4U, 67U, 200U, 201U);
    LogBatch batch = batch_of(0, events);
    batch.events[9].leaf = removed_form({}, leaf_hash(batch.events[9].leaf));
    MemoryLog log;
    REQUIRE_FALSE(log.append(batch));
    std::uint64_t seq = 3;
    const auto cursor = log.scan(seq);
    LeafHashes read;
    while (seq < until && !read.is_cut_short) {
        read = read_leaf_hashes(*cursor, {seq, until});
        for (const Digest& hash : read.hashes) {
            REQUIRE((hash == stored_leaf_hash(batch.events.at(seq++).leaf)));
        }
    }
    CHECK(seq == std::min(until, events));
    CHECK(read.is_cut_short == (until > events));
}

}  // namespace keyledger
