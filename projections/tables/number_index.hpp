#pragma once
// A hash index that one thread fills and any number read without a lock.

#include "projections/tables/reclaimer.hpp"

#include <atomic>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>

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
        Array* array = array_.load(std::memory_order_relaxed);
        if (array->room() <= count_) array = grow(*array, array->count + array->count / 2);
        place(*array, hash << 32 | (number + 1));
        ++count_;
    }

    // For the writer: room for so many in all, and an eighth more, so that it need not grow on the
    // way there, nor right behind.
    void reserve(std::size_t count) {
        const Array& array = *array_.load(std::memory_order_relaxed);
        if (array.room() < count) grow(array, count + count / 2);
    }

    // Asks for the memory where a hash is looked for, so that `insert` need not wait for it soon.
    void fetch_ahead(std::uint64_t hash) const {
        const Array& array = *array_.load(std::memory_order_relaxed);
        __builtin_prefetch(&array.slots[array.first_for(static_cast<std::uint32_t>(hash))], 1);
    }

    std::size_t size() const { return count_; }
    std::size_t bytes() const { return array_.load()->count * sizeof(Slot); }

private:
    // The hash's low half above, below it the number and one; 0 is nothing.
    using Slot = std::atomic<std::uint64_t>;
    struct Array {
        explicit Array(std::size_t size) : count(size), slots(std::make_unique<Slot[]>(size)) {}

        // Evenly over all slots, however many: what hash / 2^32 is of them.
        std::size_t first_for(std::uint32_t hash) const { return hash * count >> 32; }
        std::size_t behind(std::size_t slot) const { return slot + 1 == count ? 0 : slot + 1; }
        // How many numbers they are for: more would be far from where they are looked for.
        std::size_t room() const { return count - count / 4; }

        const std::size_t count;
        const std::unique_ptr<Slot[]> slots;
    };

    static void place(Array& array, std::uint64_t slot) {
        std::size_t i = array.first_for(static_cast<std::uint32_t>(slot >> 32));
        while (array.slots[i].load(std::memory_order_relaxed) != 0) i = array.behind(i);
        array.slots[i].store(slot, std::memory_order_release);
    }

    // Readers go on in the old array, which holds all that was there.
    Array* grow(const Array& old, std::size_t slots) {
        auto* grown = new Array(slots);
        for (std::size_t i = 0; i < old.count; ++i) {
            const std::uint64_t slot = old.slots[i].load(std::memory_order_relaxed);
            if (slot != 0) place(*grown, slot);
        }
        array_.store(grown);
        reclaimer_.retire(&old);
        return grown;
    }

    Reclaimer& reclaimer_;
    std::atomic<Array*> array_;
    std::size_t count_ = 0;
};

}}  // namespace keyledger::projections
