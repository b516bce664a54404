#pragma once
// A KeyUse as the tables keep it for each key that was used. Without the optional's padding it
// fits the allocator's 48-byte class instead of the 64-byte one.

#include "ledger/rules/key_state.hpp"

#include <cstdint>
#include <optional>

namespace keyledger { inline namespace projections {

class PackedUse {
public:
    explicit PackedUse(const KeyUse& use)
        : total_(use.total),
          last_used_at_(use.last_used_at.value_or(never)),
          last_seq_(use.last_seq),
          quota_spent_(use.quota_spent),
          quota_window_(use.quota_window),
          credits_(use.credits) {}

    KeyUse unpacked() const {
        return {
            .total = total_,
            .last_used_at = last_used_at_ == never ? std::nullopt : std::optional(last_used_at_),
            .last_seq = last_seq_,
            .quota_spent = quota_spent_,
            .quota_window = quota_window_,
            .credits = credits_};
    }

private:
    static constexpr Timestamp never = Timestamp::min();

    std::uint64_t total_;
    Timestamp last_used_at_;
    std::uint64_t last_seq_, quota_spent_;
    std::int64_t quota_window_, credits_;
};

}}  // namespace keyledger::projections
