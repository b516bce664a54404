#pragma once
// The record of a restore or a recovery, after which events of any type may be missing.
//
// The record is a UsageGap of node 0, so ledgers of every format have it. Its request ID, which is
// hashed and never erased, names the cause and the backup:
//
//   restore:KEPT:MADE:SIZE    recovery:KEPT
//
// The numbers are decimal. MADE is in milliseconds since 1970.

#include "ledger/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

struct Event;

enum class LossCause : std::uint8_t { restore, recovery };
std::string_view to_text(LossCause cause);

struct LostHistory {
    LossCause cause = LossCause::restore;
    std::uint64_t kept = 0;  // how many events come from the earlier history
    Timestamp from{}, until{};
    Timestamp backup_made{};        // only for a restore
    std::uint64_t backup_size = 0;  // likewise; the size of the backup's checkpoint
    std::uint64_t seq = 0;          // of the record, once it is written
    friend bool operator==(const LostHistory&, const LostHistory&) = default;
};

// The request ID of a LogKeyRotated that begins a separate ledger with all events of the old one.
// Without it, the event would look like a restore by a version that wrote no record.
inline constexpr std::string_view nothing_lost_request_id = "nothing-lost";

std::string lost_history_request_id(const LostHistory& lost);
// Nothing for any other event. A gap of node 0 with an unreadable request ID counts as a recovery.
std::optional<LostHistory> lost_history_in(const Event& event);

// A whole sentence for verdicts, without the full stop: "event 12 records a restore from …".
std::string to_text(const LostHistory& lost);

}}  // namespace keyledger::ledger
