#include "ledger/rocksdb/rocksdb_writes.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/rocksdb/rocksdb_check.hpp"

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <cassert>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t long_leaf_bytes = 8192;

}  // namespace

RocksdbWrites::RocksdbWrites(const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                             std::size_t bytes)
    : columns_(columns),
      writes_(std::make_unique<rocksdb::WriteBatch>(bytes, 0, protection_bytes_per_key, 0)) {}

RocksdbWrites::~RocksdbWrites() = default;

// Refused are only rows of more than 4 GiB, here and below.
void RocksdbWrites::add(std::uint64_t first_seq, const std::vector<StoredEvent>& events,
                        RocksdbLeaves& leaves) {
    std::uint64_t seq = first_seq;
    for (const StoredEvent& event : events) {
        if (event.leaf.size() > long_leaf_bytes) give_way();  // uses, which take long to pack
        const std::string key = key_of_seq(seq++);
        rocksdb::Status status =
            writes_->Put(column(Column::events), key, leaves.to_store(event.leaf));
        if (status.ok() && !event.personal.empty())
            status = writes_->Put(column(Column::personal), key, event.personal);
        assert(status.ok());
    }
}

void RocksdbWrites::replace(const ReplacedEvent& replaced) {
    const auto& [seq, event] = replaced;
    const std::string key = key_of_seq(seq);
    rocksdb::Status status;
    if (!event.leaf.empty()) status = writes_->Put(column(Column::events), key, event.leaf);
    if (status.ok())
        status = event.personal.empty()
                     ? writes_->Delete(column(Column::personal), key)
                     : writes_->Put(column(Column::personal), key, event.personal);
    assert(status.ok());
}

void RocksdbWrites::change(const std::vector<RowRange>& erased, const std::vector<Row>& written) {
    for (const RowRange& range : erased) erase(range);
    for (const Row& row : written) {
        assert(row.family != Family::meta || !row.key.starts_with(own_rows) ||
               row.key == log_format_row);
        add(row);
    }
}

void RocksdbWrites::add(const Row& row) {
    rocksdb::ColumnFamilyHandle* const family = column(column_of(row.family));
    const rocksdb::Status status = row.family == Family::usage
                                       ? writes_->Merge(family, row.key, row.value)
                                       : writes_->Put(family, row.key, row.value);
    assert(status.ok());
}

// A range must not begin with a row that has a place of its own to be searched from. One of a
// single row needs no range tombstone.
void RocksdbWrites::erase(const RowRange& range) {
    if (range.from >= range.until) return;
    assert(has_erased_ranges(range.family) || range.until == range.from + '\0');
    rocksdb::ColumnFamilyHandle* const family = column(column_of(range.family));
    std::string from = range.from;
    rocksdb::Status status;
    while (status.ok() && from < range.until &&
           (is_named_row(from) || range.until == from + '\0')) {
        status = writes_->Delete(family, from);
        from += '\0';
    }
    if (status.ok() && from < range.until) status = writes_->DeleteRange(family, from, range.until);
    assert(status.ok());
}

}}  // namespace keyledger::ledger
