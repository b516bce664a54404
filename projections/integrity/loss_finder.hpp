#pragma once
// Finds the restores and recoveries among a ledger's events.
//
// Most have a record. One by version 0.4.0 or older has none, and neither has a restored ledger
// that was never started, but a LogKeyRotated may show them. Such a loss has the seq of that event,
// and Timestamp::max() as `until`.

#include "ledger/rules/lost_history.hpp"

#include <cstdint>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// Whether a LogKeyRotated has a key of another origin, or the same key again because the last
// checkpoint was lost.
bool rotation_shows_loss(std::string_view before, std::string_view after,
                         std::string_view request_id);
// Marks the FormatRaised by which a ledger leaves a format that is no longer written.
inline constexpr std::string_view old_format_request_id = "old-format";
// Whether a restore or recovery may write such an event before its LogKeyRotated.
bool is_written_by_restores(std::string_view type, std::string_view request_id);

class LossFinder {
public:
    // Every event must be given to one of these, in order. `add` takes those of the ledger stream.
    void add(const Event& event);
    void skip(std::uint64_t seq, Timestamp time) {
        kept_ = seq + 1;
        kept_time_ = time;
    }

    // Sorted by seq.
    const std::vector<LostHistory>& found() const { return found_; }

private:
    std::vector<LostHistory> found_;
    std::uint64_t kept_ = 0;  // if a restore were under way
    Timestamp kept_time_{};
    bool awaits_start_ = false;  // no node has started since the last loss
};

}}  // namespace keyledger::projections
