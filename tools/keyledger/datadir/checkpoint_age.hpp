#pragma once
// Whether a checkpoint is older than a ledger can have come to be.

#include "ledger/log/event_log.hpp"
#include "ledger/proof/merkle_tree.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// What the events that the checkpoint in `file` does not cover say of it, in words. Where a node is
// alone, every event is signed within a second or so, a start signs before anybody is served, and a
// clean stop signs its last event before it ends.
struct CheckpointAge {
    std::string contradiction;  // it is an older copy of the file: nobody could have come so far
    std::string remark;         // it is one, or the process was killed in a moment that is short
};
CheckpointAge age_of(const EventLog& log, const TreeHead& checkpoint, const std::string& file);

}}  // namespace keyledger::tools
