#pragma once
// What a node itself has to say, as bytes for the one that leads: as the events that it would make
// (ledger/stored/event_codec.hpp), in the frame of an entry.

#include "ledger/base/random.hpp"
#include "ledger/rules/command.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {

// Who leads can say it for another node: uses, reads, starts and stops, leases of quotas, who a
// node is, that the log's key was rotated there, that it has deleted what was erased, and that a
// new root key is wanted, whatever other key it names; also first uses of keys with old hashes.
// What else a node says of its own it says when it leads.
bool may_be_passed(const Command& command);

// An upper bound on the size of the row in an event.
std::size_t encoded_bytes_max(const UseRow& row);

// Encodes a command that may be forwarded, with its actor, reason and idempotency data.
std::string encode_passed(const Submission& said, Random& salts);
// Nothing if the bytes are not such a command.
std::optional<Submission> decode_passed(std::string_view bytes);

}}  // namespace keyledger::replication
