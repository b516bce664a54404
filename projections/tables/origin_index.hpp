#pragma once
// The origins that the unrevoked keys of each workspace allow: pages on these may read a denial.

#include "ledger/rules/key_state.hpp"

#include <atomic>
#include <cstddef>
#include <map>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace projections {

// Written by the ledger thread, read by any.
class OriginIndex {
public:
    void add(const KeyState& key);
    // `key` is as it was added.
    void remove(const KeyState& key);

    bool is_empty() const { return is_empty_.load(std::memory_order_relaxed); }
    bool allows(const std::string& workspace, std::string_view origin) const;

private:
    mutable std::shared_mutex mutex_;
    std::map<std::pair<std::string, std::string>, std::size_t> keys_;  // by workspace and pattern
    std::atomic<bool> is_empty_{true};
};

}}  // namespace keyledger::projections
