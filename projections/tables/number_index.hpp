#pragma once
// A hash index that one thread fills and any number read without a lock.

#include "projections/tables/reclaimer.hpp"

#include <algorithm>
#include <atomic>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <utility>

namespace keyledger { inline namespace projections {

// From hashes to numbers, which are the caller's places in an array: eight bytes each, with open
// addressing. Nothing is ever taken out. `insert` is for the writer; `find` for any thread that
// holds a ReadGuard. The caller's hashes must spread well: their low 32 bits are used as they are.
class NumberIndex {
public:
    // At least four slots, so that one always stays free.
    explicit NumberIndex(Reclaimer& reclaimer, std::size_t slots = 1024)
        : reclaimer_(reclaimer), array_(new Array(slots)) {
        assert(slots >= 4);
        array_.load()->clear_more(slots);
    }
    ~NumberIndex() { delete array_.load(); }
    NumberIndex(const NumberIndex&) = delete;
    NumberIndex& operator=(const NumberIndex&) = delete;

    // What `look(number)` gives for the first number with that hash for which it gives anything but
    // null; null if there is none. It may be asked about numbers of other hashes, too.
    template <class Look>
    auto find(std::uint64_t hash, const Look& look) const -> decltype(look(0U)) {
        const Array& array = *array_.load();
        const auto wanted = static_cast<std::uint32_t>(hash);
        for (std::size_t i = array.first_for(wanted);; i = array.behind(i)) {
            const std::uint64_t slot = array.slots[i].load(std::memory_order_acquire);
            if (slot == 0) return nullptr;
            if (static_cast<std::uint32_t>(slot >> 32) != wanted) continue;
            if (const auto found = look(static_cast<std::uint32_t>(slot) - 1)) return found;
        }
    }

    // What the number stands for is whole by now.
    void insert(std::uint64_t hash, std::size_t number) {
        assert(number < std::numeric_limits<std::uint32_t>::max());
        if (const Array& full = *array_.load(std::memory_order_relaxed); full.room() <= count_) {
            if (!next_) begin_growth(full.count + full.count / 2);
            grow_on();
        }
        const std::uint64_t slot = hash << 32 | (number + 1);
        if (place(*array_.load(std::memory_order_relaxed), slot) < copied_) place(*next_, slot);
        ++count_;
    }

    // For the writer: room for so many in all, and an eighth more, so that it need not grow on the
    // way there, nor right behind.
    void reserve(std::size_t count) {
        const Array& array = *array_.load(std::memory_order_relaxed);
        if (count <= std::max(array.room(), count_)) return;
        begin_growth(count + count / 2);
        while (next_) grow_on();
    }

    // Asks for the memory where a hash is looked for, so that a later call needn't wait for it.
    void fetch_ahead(std::uint64_t hash) const {
        const Array& array = *array_.load();
        __builtin_prefetch(&array.slots[array.first_for(static_cast<std::uint32_t>(hash))]);
    }

    std::size_t size() const { return count_; }
    std::size_t bytes() const { return array_.load()->count * sizeof(Slot); }

private:
    // The hash's low half above, below it the number and one; 0 is nothing.
    using Slot = std::atomic<std::uint64_t>;
    struct Array {
        explicit Array(std::size_t size)
            : count(size), slots(std::allocator<Slot>().allocate(size)) {}
        ~Array() { std::allocator<Slot>().deallocate(slots, count); }
        Array(const Array&) = delete;
        Array& operator=(const Array&) = delete;

        // True once all slots are cleared, and the array can be used.
        bool clear_more(std::size_t slots_max) {
            const std::size_t more = std::min(slots_max, count - cleared);
            std::uninitialized_value_construct_n(slots + cleared, more);
            cleared += more;
            return cleared == count;
        }

        // Evenly over all slots, however many: what hash / 2^32 is of them.
        std::size_t first_for(std::uint32_t hash) const { return hash * count >> 32; }
        std::size_t behind(std::size_t slot) const { return slot + 1 == count ? 0 : slot + 1; }
        // How many numbers they are for: more would be far from where they are looked for.
        std::size_t room() const { return count - count / 4; }

        const std::size_t count;
        Slot* const slots;
        std::size_t cleared = 0;
    };

    static std::size_t place(Array& array, std::uint64_t slot) {
        std::size_t i = array.first_for(static_cast<std::uint32_t>(slot >> 32));
        while (array.slots[i].load(std::memory_order_relaxed) != 0) i = array.behind(i);
        array.slots[i].store(slot, std::memory_order_release);
        return i;
    }

    void begin_growth(std::size_t slots) {
        next_ = std::make_unique<Array>(slots);
        copied_ = 0;
    }

    // Clearing and filling a large array at once would hold up all commits, so each insert does a
    // little. Until the end, readers use the old array, which is complete and gets 2 % fuller.
    void grow_on() {
        constexpr std::size_t step_slots = 128;
        if (!next_->clear_more(step_slots)) return;
        const Array& old = *array_.load(std::memory_order_relaxed);
        const std::size_t end = std::min(old.count, copied_ + step_slots);
        for (std::size_t i = std::exchange(copied_, end); i < end; ++i) {
            const std::uint64_t slot = old.slots[i].load(std::memory_order_relaxed);
            if (slot != 0) place(*next_, slot);
        }
        if (end < old.count) return;
        copied_ = 0;
        array_.store(next_.release());
        reclaimer_.retire(&old);
    }

    Reclaimer& reclaimer_;
    std::atomic<Array*> array_;
    std::size_t count_ = 0;
    std::unique_ptr<Array> next_;  // null unless the index is growing
    std::size_t copied_ = 0;       // the slots of array_ before this one are in next_ too
};

}}  // namespace keyledger::projections
