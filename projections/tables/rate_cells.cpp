#include "projections/tables/rate_cells.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {
namespace {

std::size_t first_rate_slot(const KeyEntry* key) {
    return reinterpret_cast<std::uintptr_t>(key) * 0x9e37'79b9'7f4a'7c15 >> 32;
}

void append_rate_counts(RateCounts& counts, const auto* node) {
    if (!node) return;
    for (std::size_t i = 0; i < node->cells.size(); ++i) {
        const std::uint64_t counter = node->counters[i], bits = node->cells[i].bits();
        if (counter != 0 && bits != 0) counts.emplace_back(counter, bits);
    }
    for (const auto& below : node->below) append_rate_counts(counts, below.load());
}

}  // namespace

RateCells::Node* RateCells::Shard::find(const KeyEntry* key) const {
    const Slots* table = slots.load();
    if (!table) return nullptr;
    for (std::size_t i = first_rate_slot(key);; ++i) {
        const Slot& slot = (*table)[i & (table->size() - 1)];
        const KeyEntry* found = slot.key.load();
        if (!found) return nullptr;
        if (found == key) return slot.root;
    }
}

RateCells::Node* RateCells::Shard::add(const KeyEntry* key) {
    const auto place = [this](const KeyEntry* holder, Node* root) {
        Slots& table = tables.front();
        std::size_t i = first_rate_slot(holder) & (table.size() - 1);
        while (table[i].key.load()) i = (i + 1) & (table.size() - 1);
        table[i].root = root;
        table[i].key.store(holder, std::memory_order_release);
        return root;
    };
    if (tables.empty() || 2 * count == tables.front().size()) {
        tables.emplace_front(std::max<std::size_t>(4 * count, 16));
        if (const Slots* old = slots.load())
            for (const Slot& slot : *old)
                if (slot.root) place(slot.key, slot.root);
        slots = &tables.front();
    }
    count += 1;
    return place(key, make_node());
}

RateCell& RateCells::cell(const KeyEntry& key, std::uint64_t counter) {
    Shard& shard = shards_[shard_of(key)];
    Node* node = shard.find(&key);
    if (!node) {
        const std::scoped_lock lock(shard.mutex);
        node = shard.find(&key);
        if (!node) node = shard.add(&key);
    }
    for (std::uint64_t path = counter;; path >>= 1) {
        for (std::size_t i = 0; i < node->cells.size(); ++i) {
            if (std::uint64_t held = node->counters[i]; held == 0)
                node->counters[i].compare_exchange_strong(held, counter);
            if (node->counters[i] == counter) return node->cells[i];
        }
        std::atomic<Node*>& below = node->below[path & 1];
        if (!below.load()) {
            const std::scoped_lock lock(shard.mutex);
            if (!below.load()) below = shard.make_node();
        }
        node = below;
    }
}

RateCounts RateCells::counts_of(const KeyEntry& key) const {
    RateCounts counts;
    append_rate_counts(counts, shards_[shard_of(key)].find(&key));
    return counts;
}

void RateCells::fetch_slot_ahead(const KeyEntry& key) const {
    if (const Slots* table = shards_[shard_of(key)].slots.load())
        __builtin_prefetch(&(*table)[first_rate_slot(&key) & (table->size() - 1)]);
}

void RateCells::fetch_cells_ahead(const KeyEntry& key) const {
    __builtin_prefetch(shards_[shard_of(key)].find(&key));
}

}}  // namespace keyledger::projections
