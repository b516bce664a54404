#pragma once
// Corrects the balance of a `quota` that gets other windows, and pays the debts that a change makes
// payable. Rules 2 to 5 of docs/contributing/metering.md say what must come out. CustomerMeters
// does the same for named quotas.
//
// The *count* of a payer is what limits have paid for in the current window, and their *debt* is
// the overage that can still be paid. A node that replays KeyChanged or PlanSet only carries both
// over into the new window, because the event doesn't say when the units were used. A *recount* is
// the leader's correction of that. It reads the usage that is recorded inside the new window, and
// states the balance in QuotaRecounted. If the command also moves the balance, it states only the
// difference in the count, as a lease or a return.
//
// The invariant is that the new count leaves out the units that are owed or that credits have paid,
// so a recount never changes how a unit was paid. A customer's count has all the window's other
// units. That of a key or plain account has only those that it had counted or owed before, unless a
// former quota returns.
//
// A customer with 100 a day uses 80 units on March 2, and 30 on March 10. Then they get 1,000 a
// month. The replay carries 30 over, and the recount makes it 110. A key would keep its 30. If they
// go back to 100 a day on March 10, the replay carries 110 over, and the recount makes it 30.

#include "ledger/policy/circumstances.hpp"

#include <cstdint>
#include <vector>

namespace keyledger { inline namespace ledger {

// Holds the leases of recounts. No node has this ID, and it is exact in JSON.
inline constexpr std::uint64_t recount_node = (std::uint64_t{1} << 53) - 1;

// The command that changes a plan recounts this many users. More follow in RecountPlanUsers.
inline constexpr std::int64_t recounts_per_command_max = 200;

// Appends the events that change the spent units of that window from `counted` to `wanted`.
void correct_count(const Circumstances& given, const KeyState& key, std::int64_t window,
                   std::uint64_t counted, std::uint64_t wanted, std::vector<Draft>& events);

// Whether the edit gives the plan's users other windows or billing periods.
bool moves_windows(const PlanSet& set);

// Whether the edit may make room for debts of the plan's customers. RecountPlanUsers pays them.
bool raises_limit(const PlanSet& set);

// Appends the corrections for all changes of keys and plans among the events, and pays the debts
// that these, credits or returned leases cover.
void append_recounts(const Circumstances& given, std::vector<Draft>& events);

// Recounts more users of an edited plan, or pays their debts. It skips those that have had their
// recount, and those for which the edit no longer holds.
std::vector<Draft> late_recounts(const Circumstances& given, const RecountPlanUsers& command);

}}  // namespace keyledger::ledger
