#pragma once
// The leaves of the column `events`. From ledger format 3 on, uses stand there packed
// (stored/packed_uses.hpp); all other events, and what was written before, as they are.
//
// A key's number is the seq of its KeyCreated, which is never removed and has the id in its leaf.
// So one that is damaged takes with it what is said of its key's uses.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/log/known_keys.hpp"
#include "ledger/stored/packed_uses.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
class Iterator;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// Lives on one thread, for a batch, an event or a scan: all that it was made with outlives it.
class RocksdbLeaves final : private KeyNumbers {
public:
    // `columns` are the handles in the order of Column.
    RocksdbLeaves(rocksdb::DB& database, const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                  KnownKeys& known);
    ~RocksdbLeaves() override;
    RocksdbLeaves(const RocksdbLeaves&) = delete;
    RocksdbLeaves& operator=(const RocksdbLeaves&) = delete;

    // What to store for the leaf of the next event. Lasts until the next call, and as `leaf` does.
    // By the thread that writes.
    std::string_view to_store(std::string_view leaf);

    // Puts the leaf that `stored` stands for in `leaf`; or says why there is none.
    Result<void, LogFault> unpack(std::uint64_t seq, std::string_view stored, std::string& leaf);

private:
    std::vector<std::optional<std::uint64_t>> numbers_of(std::span<const KeyId> keys) override;
    std::optional<std::vector<KeyId>> keys_of(std::span<const std::uint64_t> numbers) override;
    std::optional<std::uint64_t> number_of(const KeyId& key);

    bool may_pack();
    std::optional<KeyId> read_created(std::uint64_t seq);
    LogFault damage_of(std::uint64_t seq, const char* what) const;

    rocksdb::DB& database_;
    const std::vector<rocksdb::ColumnFamilyHandle*>& columns_;
    KnownKeys& known_;
    std::unique_ptr<rocksdb::Iterator> events_;  // once a key was not known
    std::string packed_;
    std::optional<bool> may_pack_;
    std::size_t look_ups_left_ = 0;  // for numbers, while an event is packed
    Result<void, LogFault> status_;  // with a creation that was to be read
};

}}  // namespace keyledger::ledger
