#pragma once
// A random history whose checks are summarized, and their details removed.

#include "projections/integrity/stream_heads.hpp"
#include "tests/support/random_history.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <vector>

namespace keyledger {

class PrunedHistory {
public:
    // With a rule that keeps uses for a day.
    explicit PrunedHistory(std::uint64_t seed);

    // Steps with a seal after every few of them.
    void steps(std::size_t count);
    // Seals the heads of all keys; other events come before the seal itself.
    void seal();
    // Waits for the next day, as a server does before it summarizes and removes a day's checks.
    // Without this, they are removed although no summary has their daily sums, which fails an
    // audit.
    void end_day();
    // A whole summary, with other events between its parts.
    void summarize();
    // Removes the uses before the newest summary, and says so first. False if there are none.
    bool remove();
    // The same without the event that says so.
    void delete_uses(std::uint64_t until);

    RandomHistory history;
    std::vector<ReplacedEvent> deleted;  // as they were
    // What the newest seal is of, and its event.
    std::shared_ptr<const StreamHeads> heads;
    std::uint64_t seal_seq = 0;

private:
    std::mt19937_64 engine_;
    std::optional<Timestamp> day_end_;  // where the next removal ends
    StreamHeadsKeeper keeper_{{}, 0};
};

// The events of `from` as somebody writes them who can sign any ledger: `change` says what an event
// says instead, and all hashes fit. Removed events stay as they are.
std::unique_ptr<MemoryLog> forged(const EventLog& from, const std::function<void(Event&)>& change);

}  // namespace keyledger
