#pragma once
// The limits of a key that has an account. Other keys never come here.

#include "http/verify/check.hpp"
#include "replication/leases/quota_purses.hpp"

namespace keyledger { inline namespace http {

// Sets `check.account`. The key is found, and names one.
void look_up_account(const Tables& tables, Check& check);

// Sets what is left in both rate windows.
void read_rates(Check& check);

// Takes a place in the key's rate window and in the account's, or in neither: then the check is
// denied, and this returns false.
bool take_rates(Check& check);

// Pays from this node's lease, if exactly one of the two has a quota and that is leased. False if
// the leader must decide.
bool pay_with_account(QuotaPurses& purses, Check& check);

}}  // namespace keyledger::http
