#pragma once
// Tells a revocation that withdraws a key's terms from one that only ends its token.

#include "ledger/policy/circumstances.hpp"

namespace keyledger { inline namespace ledger {

// Whether an administrator chose to revoke the key. Its owner can have it revoked too: in the
// portal, or by leaking its token. Reads the disk.
bool is_revoked_by_company(const KeyRecords& records, const KeyState& key);

// The revocation of a key whose token was reported, marked where is_revoked_by_company() needs it.
Draft revocation_for_leak(const Circumstances& given, const KeyState& key);

}}  // namespace keyledger::ledger
