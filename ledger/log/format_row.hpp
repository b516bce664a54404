#pragma once
// The format of a ledger's events as a row beside them: an older program finds it before it reads
// an event that it does not know, which it would call damaged.

#include "ledger/log/event_log.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// u32be: 1 for the ledger formats 1 and 2 (ledger_format.hpp), which all programs read that look at
// this row, and the format itself from 3 on.
inline constexpr std::string_view log_format_row = "log.format";

Row stated_format(std::uint32_t ledger_format);

// The value of that row; 0 if it is missing or invalid.
std::uint32_t format_stated_in(const EventLog& log);

// Why this program can't read a ledger that states `value`; nothing where it can.
std::optional<std::string> unreadable_format(std::string_view value);

// What a verifier says of a signed event that it can't read (is_of_newer_format).
inline constexpr const char* has_newer_format =
    "has a newer format than this program reads, so it can't be verified: it needs a newer version";

// Whether `problem` is one of these two, neither of which is a sign of damage or tampering.
bool needs_newer_version(std::string_view problem);

}}  // namespace keyledger::ledger
