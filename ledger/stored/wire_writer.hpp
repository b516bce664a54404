#pragma once
// Writes the two frequent events, KeysUsed and KeyCreated, straight in canonical form. Cap'n Proto
// would build each message first and then copy it. The bytes are the same.

#include "ledger/rules/event.hpp"

#include <string>

namespace keyledger { inline namespace ledger {

// Appends the message of `event` to `out`, as append_message does. Returns false and leaves `out`
// unchanged for any other kind of event.
bool append_wire_message(const Event& event, std::string& out);

}}  // namespace keyledger::ledger
