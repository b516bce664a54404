#pragma once
// A key's checks by secret or by scope, counted from the events: no row keeps these sums.

#include "projections/history/history.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace keyledger { inline namespace projections {

enum class UseGrouping : std::uint8_t { secret, scope };

// Reads back from the newest event, a slice at a time. On one thread.
class UseGroups {
public:
    // More events would keep others waiting for too long.
    static constexpr std::size_t events_read_max = 20'000;

    // Uses in [since, until), by the time that they were counted at.
    struct Period {
        Timestamp since{}, until{};
    };
    UseGroups(const History& history, const KeyId& key, UseGrouping grouping, Period period)
        : history_(history), key_(key), grouping_(grouping), period_(period) {}

    // False once there is nothing left to read.
    bool go_on();

    // By the secret's version, or the scopes that were asked for.
    const std::map<std::string, UsageCounts>& groups() const { return groups_; }
    // From when on they are complete.
    Timestamp since() const { return since_.value_or(period_.since); }

private:
    void take(const KeysUsed& used);

    const History& history_;
    const KeyId key_;
    const UseGrouping grouping_;
    const Period period_;
    std::uint64_t end_ = UINT64_MAX;  // behind the next event to read
    std::size_t read_ = 0;
    std::map<std::string, UsageCounts> groups_;
    std::optional<Timestamp> since_;  // where it was given up
};

}}  // namespace keyledger::projections
