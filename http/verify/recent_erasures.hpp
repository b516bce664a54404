#pragma once
// Whom this node has erased lately. The ledger can't tell, since it has forgotten them. Without
// this, every erasure would end the portal sessions of all customers who have no key yet.

#include "ledger/base/time.hpp"
#include "ledger/log/event_log.hpp"

#include <cstdint>
#include <map>
#include <mutex>
#include <string_view>

namespace keyledger { inline namespace http {

// Holds keyed hashes of owners, in memory only. Any thread.
class RecentErasures {
public:
    // The events from `first` up to `end` have erased this owner. Drops the erasures that no portal
    // session is old enough to ask about.
    void note(std::string_view owner, std::uint64_t first, std::uint64_t end, Timestamp now);

    // Up to which event the erasures since `from` are all known to be of other owners.
    std::uint64_t cleared_for(std::string_view owner, std::uint64_t from,
                              const EventLog& log) const;

    // Whether this node has erased the owner at the event `from` or later.
    bool has_erased(std::string_view owner, std::uint64_t from) const;

private:
    struct Erasure {
        std::uint64_t end = 0, owner_hash = 0;
        Timestamp time{};
    };
    mutable std::mutex mutex_;
    std::map<std::uint64_t, Erasure> by_first_event_;
};

}}  // namespace keyledger::http
