#pragma once
// Amounts that wait for a statement or a summary. A ledger can have many millions of them, so each
// takes only a few bytes.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

struct PendingAmount {
    std::int64_t when = 0;
    std::uint32_t figure = 0;  // which of the owner's sums it belongs to
    std::int64_t amount = 0;
    std::uint64_t seq = 0;
    std::uint64_t delay = 0;  // from `when` until it was recorded
};

class PackedAmounts {
public:
    void add(const PendingAmount& one);
    void each(const std::function<void(const PendingAmount&)>& visit) const;
    // Leaves the list empty.
    std::vector<PendingAmount> take_all();
    std::size_t bytes() const { return bytes_.size(); }

private:
    std::string bytes_;
    std::uint64_t when_ = 0, seq_ = 0;  // of the newest; each is stored as a difference
};

}}  // namespace keyledger::projections
