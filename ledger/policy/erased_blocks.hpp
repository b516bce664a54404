#pragma once
// Keeps a person or invitation blocked after an erasure has deleted what identified them. The
// erasure adds a *block record*: a revoked person without scopes, whose metadata is a keyed hash.
// See docs/contributing/erasing.md.

#include "ledger/policy/circumstances.hpp"

#include <set>
#include <span>

namespace keyledger { inline namespace ledger {

bool is_block_record(const KeyState& key);
// The ID of a person's block record, or of a block record's person.
KeyId block_partner(KeyId id);

// Whether the erasure deletes the metadata by which a sign-in recognizes a person.
bool loses_subject(const OwnedKey& erased);

// Which of the people that one erasure covers need a block record.
std::set<KeyId> blocks_to_keep(std::span<const KeyState> people, const IdentityDocument& identity,
                               Timestamp now);

// Adds the block records to the events of an erasure, right after the last ValuesErased. Also
// erases the earlier block records of people who have been readmitted.
void keep_erased_blocks(const Circumstances& given, const EraseValues& command,
                        std::vector<Draft>& events);

// A block record's person, without the revocation that the erasure added.
KeyState blocked_by_record(const LedgerView& state, const KeyState& record);

// The erased people with this metadata, and the erased invitations for this address, that have a
// block record. They are returned as by blocked_by_record().
std::vector<KeyState> erased_people(const LedgerView& state, const std::string& metadata);
std::vector<KeyState> erased_invitations(const LedgerView& state, const std::string& address);
bool has_erased_invitations(const LedgerView& state);

}}  // namespace keyledger::ledger
