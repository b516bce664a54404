#include "ledger/rocksdb/rocksdb_leaves.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/rocksdb/rocksdb_check.hpp"
#include "ledger/rocksdb/rocksdb_options.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "ledger/values/ledger_format.hpp"

#include <rocksdb/db.h>

#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// A look into the log for a key's number takes some 20 microseconds. So an event has the numbers
// that are known and a few others, and the events after it have more.
constexpr std::size_t leaf_bytes_per_look_up = 4096;
// Keys are often created many at once, and used so: those behind one cost little more.
constexpr std::uint64_t created_together = 16;

}  // namespace

RocksdbLeaves::RocksdbLeaves(rocksdb::DB& database,
                             const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
                             KnownKeys& known)
    : database_(database), columns_(columns), known_(known) {}

RocksdbLeaves::~RocksdbLeaves() = default;

std::string_view RocksdbLeaves::to_store(std::string_view leaf) {
    if (!tells_of_uses(leaf) || !may_pack()) return leaf;
    look_ups_left_ = 1 + leaf.size() / leaf_bytes_per_look_up;
    auto packed = pack_uses(leaf, this);
    if (!packed) return leaf;
    packed_ = std::move(*packed);
    return packed_;
}

Result<void, LogFault> RocksdbLeaves::unpack(std::uint64_t seq, std::string_view stored,
                                             std::string& leaf) {
    status_ = {};
    if (auto unpacked = unpack_uses(stored, this)) {
        leaf = std::move(*unpacked);
        return {};
    }
    if (status_) return damage_of(seq, "is damaged");
    return LogFault{status_.error().what + ", so event " + std::to_string(seq) + " can't be read"};
}

// Of the batch: a format that comes with it counts from the next one on.
bool RocksdbLeaves::may_pack() {
    if (!may_pack_) {
        std::string format;
        const rocksdb::Status status =
            database_.Get(rocksdb::ReadOptions(), columns_[static_cast<std::size_t>(Column::meta)],
                          rocksdb::Slice(log_format_row), &format);
        may_pack_ = status.ok() && format.size() == 4 && load_u32(format) >= packed_uses_format;
    }
    return *may_pack_;
}

// The row in `streams` only says where to look: it can be made anew from the events, and they can't
// be read by it. A key that is created in the same batch has none yet.
std::optional<std::uint64_t> RocksdbLeaves::number_of(const KeyId& key) {
    if (const auto known = known_.creation_of(key)) return known;
    if (look_ups_left_ == 0) return {};
    --look_ups_left_;
    std::string row(reinterpret_cast<const char*>(key.uuid.data()), key.uuid.size()), value;
    append_u64(row, 1);  // the first revision
    const rocksdb::Status status = database_.Get(
        rocksdb::ReadOptions(), columns_[static_cast<std::size_t>(Column::streams)], row, &value);
    if (!status.ok() || value.size() != u64_bytes) return {};
    const std::uint64_t seq = load_u64(value);
    return read_created(seq) == key ? std::optional(seq) : std::nullopt;
}

// What was unknown at first may have been read with a neighbor since, so both ask again.
std::vector<std::optional<std::uint64_t>> RocksdbLeaves::numbers_of(std::span<const KeyId> keys) {
    std::vector<std::optional<std::uint64_t>> numbers = known_.creation_of_all(keys);
    for (std::size_t i = 0; i < keys.size(); ++i)
        if (!numbers[i]) numbers[i] = number_of(keys[i]);
    return numbers;
}

std::optional<std::vector<KeyId>> RocksdbLeaves::keys_of(std::span<const std::uint64_t> numbers) {
    std::vector<KeyId> keys;
    keys.reserve(numbers.size());
    for (std::optional<KeyId>& key : known_.created_by_all(numbers)) {
        const std::uint64_t number = numbers[keys.size()];
        if (!key) key = known_.created_by(number);
        if (!key) key = read_created(number);
        if (!key) return {};
        keys.push_back(*key);
    }
    return keys;
}

LogFault RocksdbLeaves::damage_of(std::uint64_t seq, const char* what) const {
    return {"read " + database_.GetName() + ": event " + std::to_string(seq) + " " + what};
}

std::optional<KeyId> RocksdbLeaves::read_created(std::uint64_t seq) {
    if (!events_)
        events_.reset(database_.NewIterator(scan_options(),
                                            columns_[static_cast<std::size_t>(Column::events)]));
    events_->Seek(key_of_seq(seq));
    if (!events_->Valid() || seq_at(*events_) != seq) {
        status_ = events_->status().ok() ? damage_of(seq, "is missing")
                                         : read_fault(database_.GetName(), events_->status());
        return {};
    }
    const auto key = created_key(events_->value().ToStringView());
    if (!key) {
        status_ = damage_of(seq, "is damaged");
        return {};
    }
    known_.add(seq, *key);
    for (std::uint64_t next = seq + 1; next < seq + created_together; ++next) {
        events_->Next();
        if (!events_->Valid() || seq_at(*events_) != next) break;
        const auto other = created_key(events_->value().ToStringView());
        if (!other) break;
        known_.add_if_room(next, *other);
    }
    return key;
}

}}  // namespace keyledger::ledger
