#pragma once
// Each key has its own counters, so a customer who gets a copy of a quota with every new key has no
// quota at all. Their keys with equal limits therefore share an account, which the server creates
// with the second of them. The company goes on managing the keys, and the account follows.

#include "ledger/decide/circumstances.hpp"

#include <span>
#include <vector>

namespace keyledger::inline ledger {

// Whether the server created this account. Only such accounts have a resource.
bool is_shared_account(const KeyState& account);

// Lets `key`, which a customer creates, share the limits of their earlier keys. Returns the events
// that must precede its own. `owned` is the result of customers_keys.
Result<std::vector<Draft>> share_limits(const Circumstances& given, std::span<const KeyState> owned,
                                        CreateKey& key);

// Appends what lets a key use the limits that it has `after` a change, or the credits that it gets.
// Nothing unless its account is a shared one.
void widen_shared_account(const Circumstances& given, const KeySettings& after,
                          std::vector<Draft>& events);
void credit_shared_account(const Circumstances& given, const KeyState& key, std::uint64_t units,
                           std::vector<Draft>& events);

}  // namespace keyledger::inline ledger
