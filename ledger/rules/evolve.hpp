#pragma once
// What an event makes of a state. Pure, and never refuses: the event has happened.

#include "ledger/rules/event.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"

namespace keyledger { inline namespace ledger {

// The key that `created` makes. `leaf` is the event's leaf hash.
KeyState born(const Envelope& envelope, const KeyCreated& created, const Digest& leaf);
// The same into `key`, whose memory is reused.
void assign_born(KeyState& key, const Envelope& envelope, const KeyCreated& created,
                 const Digest& leaf);

KeySettings changed_settings(KeySettings now, const KeyChanged& changed);

// One more event of the key's own stream. An event that belongs to no key's stream is a bug.
void evolve(KeyState& key, const Event& event, const Digest& leaf);

// What an event of the key's stream does to its counts (a changed quota keeps what was spent).
void evolve(KeyUse& use, const KeyState& before, const Event& event);

// The quota that a use of that event is counted against, if the key has one. A flush needs none:
// leased units were counted when they were granted, and overdrawn rows state what they take.
const QuotaLimit* quota_spent_by(const KeysUsed& used, const KeyState& key);

// A use that was counted. `quota` is what it is counted against; null if there is none.
void evolve(KeyUse& use, const UseRow& row, const QuotaLimit* quota, std::uint64_t seq);

void evolve(KeyUse& use, const QuotaRecounted& recounted);

// A WorkspaceCreated, WorkspaceChanged or PlanSet, or a TokenKeySet for `system`.
void evolve(WorkspaceState& workspace, const Event& event);

}}  // namespace keyledger::ledger
