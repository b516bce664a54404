#pragma once
// The restrictions of a key from the portal, whose owner would otherwise escape those of their
// other keys by creating a new one.

#include "ledger/policy/owner_bounds.hpp"

namespace keyledger { inline namespace ledger {

// Gives `key` the account, plan and limits that the portal session names. For each that it
// doesn't name, and for addresses and origins, the strictest among the owner's working keys counts,
// and else that of the keys which ended last.
// An account of the owner comes before those of their keys.
// Returns false if `key` would still escape the `scopes` of a plan that caps those keys.
bool inherit_from_owner(const KeyRecords& records, const Plans& plans, Timestamp now,
                        const OwnerBounds& bounds, const OwnerRecords& owned, CreateKey& key);

}}  // namespace keyledger::ledger
