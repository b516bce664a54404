#pragma once
// Reads the message inside a leaf: the reverse of event_writer.hpp.

#include "ledger/rules/event.hpp"

#include <cstddef>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace ledger {

// What precedes the message in a leaf.
inline constexpr std::size_t leaf_frame_bytes = 8;

// The event that append_message would have written so; nothing for any other bytes. It has its
// commitments, but no erasable value. Texts are as they came: UTF-8 only if the writer saw to it.
// `message` may stand at any address. Never throws. Any thread.
std::optional<Event> read_message(std::string_view message);

// The same into `event`, whose memory is reused where possible.
void read_message(std::string_view message, std::optional<Event>& event);

// The same by Cap'n Proto's own reader alone, without the shortcut of frequent_events.hpp.
std::optional<Event> read_message_generic(std::string_view message);

}}  // namespace keyledger::ledger
