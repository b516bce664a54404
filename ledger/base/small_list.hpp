#pragma once
// A list that holds its first few items itself, which saves an allocation and a cache miss.
// Unlike with a vector, a move invalidates pointers to the items and may not empty the source.

#include <algorithm>
#include <array>
#include <cstddef>
#include <initializer_list>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

template <class Item, std::size_t Few>
class SmallList {
public:
    using value_type = Item;

    SmallList() = default;
    SmallList(std::initializer_list<Item> items) : many_(items) {}
    SmallList(std::vector<Item> items) : many_(std::move(items)) {}

    std::size_t size() const { return many_.empty() ? count_ : many_.size(); }
    bool empty() const { return size() == 0; }
    Item* begin() { return many_.empty() ? few_.data() : many_.data(); }
    const Item* begin() const { return many_.empty() ? few_.data() : many_.data(); }
    Item* end() { return begin() + size(); }
    const Item* end() const { return begin() + size(); }
    Item& operator[](std::size_t place) { return begin()[place]; }
    const Item& operator[](std::size_t place) const { return begin()[place]; }

    Item& emplace_back() { return push_back({}); }
    template <class From = Item>
    Item& push_back(From&& item) {
        if (many_.empty() && count_ < Few) return few_[count_++] = std::forward<From>(item);
        Item added = std::forward<From>(item);  // it may be one of those that move
        return as_vector().emplace_back(std::move(added));
    }
    void clear() {
        count_ = 0;
        many_.clear();
    }
    // For any other change. It moves the items to the heap.
    std::vector<Item>& as_vector() {
        many_.reserve(2 * Few);
        for (std::size_t i = 0; i < std::min(count_, Few); ++i) many_.push_back(std::move(few_[i]));
        count_ = 0;
        return many_;
    }

    friend bool operator==(const SmallList& one, const SmallList& other) {
        return std::equal(one.begin(), one.end(), other.begin(), other.end());
    }

private:
    std::vector<Item> many_;  // has all items or none
    std::size_t count_ = 0;   // in `few_`
    std::array<Item, Few> few_{};
};

}}  // namespace keyledger::ledger
