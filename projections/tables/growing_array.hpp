#pragma once
// An array that one thread lengthens and any number read without a lock.

#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <memory>
#include <utility>

namespace keyledger { inline namespace projections {

// Chunks of 64, 128, 256, ... that never move; room that is not used yet was never touched, so that
// it costs no memory. `emplace_back` is for the writer; the rest for any thread.
template <class Item>
class GrowingArray {
public:
    GrowingArray() = default;
    GrowingArray(const GrowingArray&) = delete;
    GrowingArray& operator=(const GrowingArray&) = delete;
    ~GrowingArray() {
        for (std::size_t i = 0; i < size(); ++i) std::destroy_at(&(*this)[i]);
        for (std::size_t chunk = 0; chunk < chunks_max; ++chunk) {
            Item* items = chunks_[chunk].load(std::memory_order_relaxed);
            if (items) std::allocator<Item>().deallocate(items, first_chunk << chunk);
        }
    }

    std::size_t size() const { return size_.load(std::memory_order_acquire); }

    // `position` is less than a size() that this thread has seen, or was told of by one that has.
    const Item& operator[](std::size_t position) const { return at(position); }
    Item& operator[](std::size_t position) { return at(position); }

    // Those that are there when it is asked for.
    class Iterator {
    public:
        Iterator(const GrowingArray& array, std::size_t position)
            : array_(&array), position_(position) {}
        const Item& operator*() const { return (*array_)[position_]; }
        Iterator& operator++() {
            ++position_;
            return *this;
        }
        bool operator==(const Iterator& other) const { return position_ == other.position_; }

    private:
        const GrowingArray* array_;
        std::size_t position_;
    };
    Iterator begin() const { return {*this, 0}; }
    Iterator end() const { return {*this, size()}; }

    template <class... Arguments>
    Item& emplace_back(Arguments&&... arguments) {
        const std::size_t position = size_.load(std::memory_order_relaxed);
        const Place place = place_of(position);
        Item* items = chunks_[place.chunk].load(std::memory_order_relaxed);
        if (!items) {
            items = std::allocator<Item>().allocate(first_chunk << place.chunk);
            chunks_[place.chunk].store(items, std::memory_order_release);
        }
        Item* made = std::construct_at(items + place.offset, std::forward<Arguments>(arguments)...);
        size_.store(position + 1, std::memory_order_release);
        return *made;
    }

private:
    static constexpr std::size_t first_chunk = 64;
    static constexpr std::size_t chunks_max = 40;
    struct Place {
        std::size_t chunk, offset;
    };
    Item& at(std::size_t position) const {
        const Place place = place_of(position);
        return chunks_[place.chunk].load(std::memory_order_acquire)[place.offset];
    }
    static Place place_of(std::size_t position) {
        const std::size_t shifted = position + first_chunk;
        const auto chunk = static_cast<std::size_t>(std::bit_width(shifted)) -
                           static_cast<std::size_t>(std::bit_width(first_chunk));
        return {chunk, shifted - (first_chunk << chunk)};
    }

    std::atomic<std::size_t> size_{0};
    std::array<std::atomic<Item*>, chunks_max> chunks_{};
};

}}  // namespace keyledger::projections
