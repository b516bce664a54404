#pragma once
// Whether one command caused two events. No check can see the state between such events.

#include "projections/history/history.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>

namespace keyledger { inline namespace projections {

// Serves one request, and remembers what it has read, because a command can change many keys.
class CommandBounds {
public:
    explicit CommandBounds(const History& history) : history_(history) {}

    bool are_of_one_command(std::uint64_t earlier, std::uint64_t later);
    std::size_t events_read() const { return events_read_; }

private:
    std::optional<PastEvent> read(std::uint64_t seq);

    const History& history_;
    // For an event, an earlier one that is known to be of the same command.
    std::unordered_map<std::uint64_t, std::uint64_t> continues_;
    std::size_t events_read_ = 0;
};

}}  // namespace keyledger::projections
