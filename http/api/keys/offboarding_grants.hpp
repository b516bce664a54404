#pragma once
// What follows if an offboarding also ends the access that the leaver granted to others: the keys
// that they widened, and their sign-on rules. All of this runs on the history thread.

#include "ledger/rules/command.hpp"
#include "projections/history/descendant_search.hpp"

namespace keyledger { inline namespace http {

// The open invitations of these administrators, marked to be suspended. They would otherwise be
// revoked with their inviter, and the sign-on rules might give more.
std::vector<Descendant> open_invitations_of(const Tables& tables, const History& history,
                                            const std::set<KeyId>& inviters, Timestamp now);

// The IDs of the administrator keys that the command ends, if too few would remain. Otherwise none.
std::set<std::string> last_administrators_in(const Tables& tables, const Offboard& command,
                                             const Authority& caller, Timestamp now);

// The leaver's rules, with `would_widen` set on those that must stay once the keys of `before` have
// ended.
std::vector<Descendant> rules_to_end(const Tables& tables, const DescendantSearch& search,
                                     const Offboard& before, const std::set<std::string>& kept,
                                     Timestamp now);

}}  // namespace keyledger::http
