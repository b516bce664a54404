#pragma once
// The further rate windows of keys and customers. Few have any, so each is made on its first use.

#include "projections/tables/rate_cell.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <forward_list>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

class KeyEntry;

// Pairs of RateId::counter and RateCell::bits().
using RateCounts = std::vector<std::pair<std::uint64_t, std::uint64_t>>;

// Any thread may call it. Cells never move, and finding one takes no lock.
class RateCells {
public:
    // `counter` is not 0.
    RateCell& cell(const KeyEntry& key, std::uint64_t counter);
    RateCounts counts_of(const KeyEntry& key) const;
    // The second needs what the first has asked for.
    void fetch_slot_ahead(const KeyEntry& key) const;
    void fetch_cells_ahead(const KeyEntry& key) const;

private:
    // One cache line of a key's cells. Further ones form a tree, by the bits of their counters.
    struct alignas(64) Node {
        std::array<std::atomic<std::uint64_t>, 3> counters{};  // 0: free
        std::array<RateCell, 3> cells;
        std::array<std::atomic<Node*>, 2> below{};
    };
    struct Slot {
        std::atomic<const KeyEntry*> key{nullptr};
        Node* root = nullptr;  // set before `key`
    };
    using Slots = std::vector<Slot>;
    struct Shard {
        std::atomic<const Slots*> slots{nullptr};
        std::mutex mutex;  // guards the rest
        // Newest first. Readers may still be in older ones, which together are no larger.
        std::forward_list<Slots> tables;
        std::vector<std::unique_ptr<Node>> nodes;
        std::size_t count = 0;  // of keys

        Node* find(const KeyEntry* key) const;
        Node* add(const KeyEntry* key);
        Node* make_node() { return nodes.emplace_back(std::make_unique<Node>()).get(); }
    };

    std::size_t shard_of(const KeyEntry& key) const {
        return reinterpret_cast<std::uintptr_t>(&key) % shards_.size();
    }

    std::array<Shard, 251> shards_;
};

}}  // namespace keyledger::projections
