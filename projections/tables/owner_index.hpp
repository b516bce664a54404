#pragma once
// Finds the keys of one owner without reading those of all others.

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

class KeyEntry;
struct WorkspaceEntry;

enum class KeyOrder : std::uint8_t { oldest, newest };  // which come first

// Knows nothing of a workspace until `read_on` is called for it, and costs nothing until then. Any
// thread that holds a ReadGuard; the lock is never held while keys are read.
class OwnerIndex {
public:
    // Reads up to `keys_max` more of the workspace's keys. True once it has read all that there
    // are.
    bool read_on(const WorkspaceEntry& workspace, std::size_t keys_max);

    // Where in WorkspaceEntry::keys the keys stand that have this owner, as far as they were read.
    // Some may have had it earlier, or never: compare. `owner` is tidied() and not empty, since
    // keys without an owner are not in the index. Returns the first `count`: from `position` on or,
    // with KeyOrder::newest, those before it, in descending order.
    std::vector<std::size_t> places(const WorkspaceEntry& workspace, std::string_view owner,
                                    KeyOrder order, std::size_t position, std::size_t count) const;

    // The ledger thread, once the tables show that the key has another owner.
    void note_change(const KeyEntry& key);

private:
    // Of one part of all hashes: hash << 32 | place, sorted.
    using Bucket = std::vector<std::uint64_t>;

    void insert(std::uint64_t hash, std::size_t place);

    mutable std::mutex mutex_;
    std::map<std::size_t, std::size_t> read_;  // how many keys, by WorkspaceEntry::number
    std::vector<Bucket> buckets_;              // none before the first read_on
};

}}  // namespace keyledger::projections
