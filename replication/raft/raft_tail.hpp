#pragma once
// What a checkpoint tells of the end of the Raft log, whose events may not be beside it any more.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "replication/raft/raft_engine.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {

// What of an entry's events, whose first has `first_seq`, comes at `next_seq`: all but those that
// were handed over before it, and none where others have their place.
std::vector<StoredEvent> events_from(std::uint64_t next_seq, std::uint64_t first_seq,
                                     std::vector<StoredEvent> events, const EventLog& log);

// The same for an entry that may be any; none of one that does not count.
std::vector<StoredEvent> events_at(std::uint64_t next_seq, const RaftEntry& entry,
                                   const EventLog& log);

// Events are written unsynced after their entries, so that a power cut may leave fewer of them than
// a checkpoint was signed over: the entries after `stored.applied` have the rest. Gives the index
// that they are committed up to, since they are the history that was signed; else what does not
// fit.
Result<std::uint64_t, std::string> committed_by(const TreeHead& checkpoint,
                                                const EventLog& log,
                                                const RaftStored& stored);

// What the Raft log holds behind the last event: a loss of power took it from there, or it came
// just before the node stopped. The next start applies what of it was committed; where the node
// decides alone that is all.
std::vector<StoredEvent> events_behind(const EventLog& log);

// Why events and Raft log together are not what the checkpoint was signed over; nothing if they
// are. A ledger that no cluster has written to has events alone.
std::optional<std::string> contradiction_with_tail(const EventLog& log, const TreeHead& checkpoint);

}}  // namespace keyledger::replication
