#pragma once
// Which events a rule has removed, and which event says so of each.

#include "ledger/log/event_log.hpp"
#include "ledger/rules/retention_facts.hpp"
#include "ledger/stored/leaf_links.hpp"

#include <array>
#include <cstdint>
#include <optional>

namespace keyledger { inline namespace projections {

struct Removal {
    // What the newest DetailsRemoved says; `seq` is its own.
    std::uint64_t until = 0;
    Timestamp before{};
    std::uint64_t seq = 0;
    // Events of which only the hash is left, and behind the last of them.
    std::uint64_t events = 0, end = 0;
};
using RemovalsByDetails = std::array<Removal, 2>;  // by Details

// Follows a ledger from its first event on. Lives on one thread.
class Removals {
public:
    // Says why the event can't have been removed, or null. The text stands for ever.
    const char* add(const LeafLinks& links);

    // After the last event of `log`: the first that was removed though no event says so.
    std::optional<std::uint64_t> first_unexplained(const EventLog& log) const;
    const RemovalsByDetails& found() const { return found_; }

private:
    RemovalsByDetails found_;
};

}}  // namespace keyledger::projections
