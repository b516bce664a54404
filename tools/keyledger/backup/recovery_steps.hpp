#pragma once
// What the ways to recover a ledger share: the log that it was, what that has signed, and the key
// of the one that goes on.

#include "ledger/base/result.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "ledger/proof/signed_note.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {
class EventLog;
}}  // namespace keyledger::ledger

namespace keyledger { inline namespace tools {

struct LogBefore {
    std::vector<VerifierKey> keys;  // the newest first; none if nothing tells them any more
    std::string name;               // by its key, else by its last checkpoint; may be empty
    bool has_lost_key = false;      // that signs
    // What LogKeyRotated says of it: the key, or the name alone.
    std::string text() const;
};
// A failure where the key that signs is there, and can't be used.
Result<LogBefore, Failure> log_before(const std::string& data,
                                      const std::optional<std::string>& signing_key);

// As read_checkpoint_file. If no key of the log is known it is taken for what it says.
CheckpointFile read_checkpoint_of(const LogBefore& before, const std::string& file);

// What was signed, by the directory's own checkpoint and those of --checkpoint; of one that can't
// be used nothing but that is said.
std::vector<TreeHead> signed_trees(const CommandLine& line, const std::string& data,
                                   const LogBefore& before);
// The one that covers most; null if there is none.
const TreeHead* newest_of(const std::vector<TreeHead>& trees);

// With those that only the Raft log holds.
std::uint64_t events_in(const EventLog& log);

// Verifies all events. Fails if they can't be what was signed; a tree of more events than there
// are says nothing here.
Result<void, std::string> check_rest(const EventLog& log, const std::vector<TreeHead>& trees);

// The key of the log that goes on. It is in a file before anything else changes, so that a recovery
// which is cut short can be run again.
Result<SignerKey, Failure> key_of_recovery(const std::string& data, const std::string& origin);
// The last step: it becomes DIR/log.key, and `first` the checkpoint.
Result<void, Failure> take_key_of_recovery(const std::string& data, const SignedNote& first,
                                           const VerifierKey& key);

// The checkpoint that is about to be replaced stays beside it: it is evidence.
Result<void, Failure> keep_checkpoint_before(const std::string& data);

}}  // namespace keyledger::tools
