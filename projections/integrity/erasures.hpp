#pragma once
// Which personal values are missing beside the events, and whether an event says that they were
// erased.

#include "ledger/rules/erasure.hpp"
#include "ledger/stored/leaf_links.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// Follows a ledger from its first event on. Lives on one thread.
class Erasures {
public:
    // An event that lacks some of the values that its leaf commits to. False if it can't be read.
    bool add_lossy(std::string_view leaf, std::string_view personal, const LeafLinks& links);
    // Any event: one that erases values explains what is missing before it.
    void add(const LeafLinks& links);

    // The first event of which values are missing that nobody has erased.
    std::optional<std::uint64_t> first_unexplained() const;
    // How many events lack any.
    std::size_t events() const { return events_; }

private:
    struct Missing {
        ErasedValue value;
        StatedValue stated = StatedValue::now;
    };
    // Values that no erasure of a key's time explains. Those of no key are under the zero ID.
    std::map<KeyId, std::vector<Missing>> unexplained_;
    std::set<ErasedValue> erased_singly_;
    std::size_t events_ = 0;
};

}}  // namespace keyledger::projections
