#pragma once
// The last events of a ledger that no server has open. Only the Raft log may hold them: a loss of
// power can take from the ledger what was written after the last sync, and the next start puts it
// back in its place.

#include "ledger/log/event_log.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "ledger/proof/signed_note.hpp"

#include <optional>
#include <span>
#include <string>

namespace keyledger { inline namespace tools {

// "2 more events are in the Raft log until the next start"; nothing where there are none.
std::optional<std::string> told_of_last_events(const EventLog& log);

// What is to be done first where the newest checkpoint covers such events.
std::optional<std::string> wants_a_start(const std::string& data, const EventLog& log,
                                         const TreeHead& checkpoint);

// Why these keys are not the ones to sign with: a rotation has replaced them since. Nothing if the
// last rotation named one of them, or there was none. It may read the whole Raft log, so it is not
// for a ledger that is served.
std::optional<std::string> other_key_than_stated(const EventLog& log,
                                                 std::span<const VerifierKey> keys);

}}  // namespace keyledger::tools
