#pragma once
// What stands in the place of an event whose details were removed by a rule: enough for its stream
// and the tree to go on.
//
//   removed := "KL" 0x00 0x02 stream:u8 0x000000 seq:u64be revision:u64be time:i64be leaf:32
//
// `stream` is a StreamKind, `time` in milliseconds since the epoch, and `leaf` the event's leaf
// hash, which the tree has.

#include "ledger/base/bytes.hpp"
#include "ledger/rules/event.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// Whether the stored bytes are such a place, and not the event itself.
bool is_removed(std::string_view stored);

// Of an event that is there, or was removed. Any thread.
Digest stored_leaf_hash(std::string_view stored);

// What to store in place of an event of a stream that is no key's.
std::string removed_form(const Envelope& envelope, const Digest& leaf);

// Nothing if the bytes are no removed event.
std::optional<Event> read_removed(std::string_view stored);

}}  // namespace keyledger::ledger
