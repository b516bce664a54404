#pragma once
// What a portal session may do (OwnerBounds, ledger/rules/authority.hpp), and its owner's keys.

#include "ledger/policy/circumstances.hpp"

#include <span>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// Refuses all but the commands and fields that are listed for the portal.
Result<void> require_portal_command(const Circumstances& given, const Command& command);

// Refuses a session whose owner was closed, or may have been erased, since it was opened.
Result<void> require_open_session(const Circumstances& given);

// Whatever their status. The keys are in the order of their creation.
struct OwnerRecords {
    std::vector<KeyState> keys{}, accounts{};
};
// `owner` is tidied().
OwnerRecords records_of(const Circumstances& given, std::string_view workspace,
                        std::string_view owner);

// Whether the session's owner may have one more working key, be it a new or a revived one.
Result<void> require_room_for_key(const Circumstances& given, std::span<const KeyState> owned);
// Keys are kept for ever, and a creation reads all of its owner's. This bounds their number.
Result<void> require_moderate_turnover(const Circumstances& given, std::span<const KeyState> owned);

// The key as it will be after the event that creates it.
KeyState key_created_by(const Circumstances& given, const Draft& created);
// When the key was revoked or expires; the latest possible time if neither.
Timestamp end_of(const KeyState& key);
// Whether `key` had ended when `later` was created.
bool has_ended_before(const KeyState& key, const KeyState& later);

}}  // namespace keyledger::ledger
