#pragma once
// What is written to the log at once, as RocksDB takes it.

#include "ledger/log/event_log.hpp"
#include "ledger/rocksdb/rocksdb_leaves.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

namespace rocksdb {
class ColumnFamilyHandle;
class WriteBatch;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

class RocksdbWrites {
public:
    // `columns` are in the order of Column, and outlive it.
    explicit RocksdbWrites(const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                           std::size_t bytes = 0);
    ~RocksdbWrites();
    RocksdbWrites(const RocksdbWrites&) = delete;
    RocksdbWrites& operator=(const RocksdbWrites&) = delete;

    // Events from `first_seq` on.
    void add(std::uint64_t first_seq, const std::vector<StoredEvent>& events,
             RocksdbLeaves& leaves);
    // What takes the place of an event that is there.
    void replace(const ReplacedEvent& replaced);
    // First ranges go, then rows are written.
    void change(const std::vector<RowRange>& erased, const std::vector<Row>& written);
    void add(const Row& row);

    rocksdb::WriteBatch& all() { return *writes_; }

private:
    void erase(const RowRange& range);
    rocksdb::ColumnFamilyHandle* column(Column which) const {
        return columns_[static_cast<std::size_t>(which)];
    }

    const std::vector<rocksdb::ColumnFamilyHandle*>& columns_;
    const std::unique_ptr<rocksdb::WriteBatch> writes_;
};

}}  // namespace keyledger::ledger
