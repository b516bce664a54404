#pragma once
// Splits key ids into consecutive ranges with about as many items each, for workers to share.

#include "ledger/values/identifiers.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace keyledger { inline namespace ledger {

class KeyRanges {
public:
    // From a sample of `size` items; `key_at` gives the key of one.
    template <class KeyAt>
    KeyRanges(std::size_t count, std::size_t size, const KeyAt& key_at) {
        if (count <= 1 || size == 0) return;
        constexpr std::size_t samples_per_range = 32;
        std::vector<KeyId> sample(count * samples_per_range);
        for (std::size_t i = 0; i < sample.size(); ++i)
            sample[i] = key_at(size * i / sample.size());
        std::ranges::sort(sample);
        for (std::size_t i = 1; i < count; ++i) firsts_.push_back(sample[i * samples_per_range]);
    }

    std::size_t count() const { return firsts_.size() + 1; }
    std::size_t range_of(const KeyId& key) const {
        return static_cast<std::size_t>(std::ranges::upper_bound(firsts_, key) - firsts_.begin());
    }
    bool holds(std::size_t range, const KeyId& key) const {
        return (range == 0 || firsts_[range - 1] <= key) &&
               (range == firsts_.size() || key < firsts_[range]);
    }

private:
    std::vector<KeyId> firsts_;  // of each range but the first
};

}}  // namespace keyledger::ledger
