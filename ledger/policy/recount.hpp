#pragma once
// Makes a quota whose windows change count what was used inside the new window.
//
// Replaying KeyChanged or PlanSet carries the old count over. The leader looks up the recorded
// usage, and states the balance in QuotaRecounted. Below format 6, it states the difference as a
// lease or a return, which every released program reads.

#include "ledger/policy/circumstances.hpp"

#include <cstdint>
#include <vector>

namespace keyledger { inline namespace ledger {

// Holds those leases. No node has this ID, and it is exact in JSON.
inline constexpr std::uint64_t recount_node = (std::uint64_t{1} << 53) - 1;

// The command that changes a plan recounts this many users. More follow in RecountPlanUsers.
inline constexpr std::int64_t recounts_per_command_max = 200;

// Appends the events that change the spent units of that window from `counted` to `wanted`.
void correct_count(const Circumstances& given, const KeyState& key, std::int64_t window,
                   std::uint64_t counted, std::uint64_t wanted, std::vector<Draft>& events);

// Whether it gives the plan's users other windows or billing periods.
bool moves_windows(const PlanSet& set);

// Whether it may pay debts of the plan's customers. RecountPlanUsers does that.
bool raises_limit(const PlanSet& set);

// Appends the corrections for all changes of keys and plans among the events, and pays the debts
// that these, credits or returned leases cover.
void append_recounts(const Circumstances& given, std::vector<Draft>& events);

std::vector<Draft> late_recounts(const Circumstances& given, const RecountPlanUsers& command);

}}  // namespace keyledger::ledger
