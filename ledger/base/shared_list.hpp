#pragma once
// An optional, immutable list whose copies share their memory.

#include <cstddef>
#include <memory>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

// Different threads may use different copies.
template <class Item>
class SharedList {
public:
    SharedList() = default;
    explicit SharedList(std::vector<Item> items)
        : items_(std::make_shared<const std::vector<Item>>(std::move(items))) {}

    explicit operator bool() const { return items_ != nullptr; }
    const std::vector<Item>* get() const { return items_.get(); }
    std::span<const Item> all() const { return items_ ? *items_ : std::span<const Item>(); }

    // Assigns a list that many threads copy. This copy, and those made from it, go by a reference
    // count of this thread's own, so that the threads don't contend for one.
    void share(const SharedList& other) {
        if (items_ != other.items_) items_ = other ? counted_here(other.items_) : nullptr;
    }

    friend bool operator==(const SharedList& one, const SharedList& other) {
        return one.items_ == other.items_ || (one && other && *one.items_ == *other.items_);
    }

private:
    using Pointer = std::shared_ptr<const std::vector<Item>>;

    [[gnu::noinline]] static Pointer counted_here(const Pointer& items) {
        constexpr std::size_t lists_max = 256;
        thread_local std::unordered_map<const void*, Pointer> known;
        if (known.size() > lists_max) known.clear();
        Pointer& own = known[items.get()];
        if (!own) own = Pointer(std::make_shared<Pointer>(items), items.get());
        return own;
    }

    Pointer items_;
};

}}  // namespace keyledger::ledger
