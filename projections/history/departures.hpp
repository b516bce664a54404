#pragma once
// Finds the keys that have left an account, in the changes of its workspace's keys.

#include "ledger/log/event_log.hpp"
#include "ledger/rules/key_state.hpp"
#include "projections/indexes/index_cursor.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace keyledger { inline namespace projections {

struct Departure {
    KeyId key;
    std::uint64_t seq = 0;
    Timestamp time{};
};

// It reads each change once, however many accounts are asked about. The log and the index outlive
// it.
class Departures {
public:
    // `workspace` is from workspace_in_index(). Events from `end` on are left out.
    Departures(const EventLog& log, const EventIndex& index, std::uint32_t workspace,
               std::uint64_t end);

    // The newest since that time, as far as they are among the workspace's last `changes_max`
    // changes. Every event that the index doesn't cover yet counts as a change.
    std::vector<Departure> from(const KeyState& account, Timestamp since);

    // The ledger's thread reads them, and the usage before each departure.
    static constexpr std::size_t changes_max = 4096, departures_max = 256;

private:
    void read_back_to(Timestamp since);

    const EventLog& log_;
    IndexCursor changes_;
    std::uint64_t unread_end_;
    Timestamp oldest_read_ = Timestamp::max();
    std::size_t reads_left_ = changes_max;
    std::map<KeyId, std::vector<Departure>> by_account_;
};

}}  // namespace keyledger::projections
