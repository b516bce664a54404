#pragma once
// How a new node gets the ledger of the cluster that it joins: all events in pieces, appended as
// they come, and then the place in the Raft log where it goes on.

#include "ledger/base/random.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"
#include "replication/net/peer_network.hpp"
#include "replication/raft/raft_types.hpp"

#include <spdlog/fwd.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// What a member answers to one that joins.
//   next_seq:u64 index:u64 term:u64 (size:u32 bytes)*3: members, log key, checkpoint
struct JoinBase {
    RaftSnapshot place;
    std::uint64_t next_seq = 0;  // of the events as of that place
    std::string log_key;         // for the node's directory: the secret one for who votes
    std::string checkpoint;
};

std::string encode(const JoinBase& base);
std::optional<JoinBase> decode_join_base(std::string_view bytes);

struct JoinSettings {
    PeerSettings peers;  // this node's; the ledger has it as a member already
    std::string cluster_id;
    std::vector<PeerAddress> members;
    std::chrono::seconds patience{60};  // without any progress
};

// Fills `log`, which is empty or was begun by an earlier try, and `tables` with it. Waits on this
// thread until the log is that of a member which has not begun to run yet. Else says why it can't.
// `progress` is told how many events there are, and will be.
Result<JoinBase, std::string> join(
    EventLog& log, Tables& tables, const JoinSettings& settings, spdlog::logger& logger,
    const std::function<void(std::uint64_t done, std::uint64_t total)>& progress);

}}  // namespace keyledger::replication
