#pragma once
// Writes the message inside a leaf: one event as canonical Cap'n Proto (event.capnp), without its
// frame.

#include "ledger/rules/event.hpp"

#include <string>

namespace keyledger { inline namespace ledger {

// Appends `event`, whose commitments are set, to `out`: a whole number of 8-byte words. Any thread.
// Asserted: the stream fits the body (a key's stream exactly for a key's event, and the same key);
// no setting that event.hpp does not know; no range longer than 128 bits; no quota window of zero.
void append_message(const Event& event, std::string& out);

// The same through Cap'n Proto's builders, for any kind of event. append_message takes a shortcut
// for the frequent ones (wire_writer.hpp), which tests compare with this.
void append_generic_message(const Event& event, std::string& out);

}}  // namespace keyledger::ledger
