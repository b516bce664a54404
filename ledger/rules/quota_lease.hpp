#pragma once
// Units of keys' exact quotas that nodes may spend without asking: what the events have made of
// them.
//
// Units count as spent from the moment that they are leased. They come back by the holder's word
// alone, in the window that they were taken from, and once.

#include "ledger/rules/event.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr Duration quota_lease_time = std::chrono::minutes(1);
// Fewer are not worth an event: who wants them spends from the ledger, a commit a check.
inline constexpr std::uint64_t quota_lease_units_min = 10;

// The node's; null if it has none.
const QuotaLease* find_lease(const QuotaLeases& leases, std::uint64_t node);

// The leases of one key must fit into one event of a summary.
inline constexpr std::size_t quota_holders_max = 500;

// A key's leases as one run of a node sees them.
struct LeaseHolders {
    std::optional<QuotaLease> own{};
    std::uint32_t others = 0;  // nodes that hold units of `window`
};
LeaseHolders holders_of(const QuotaLeases& leases, const LeaseTag& run, std::int64_t window);

// The most that one of so many holders is given of the remaining units; 0 if too few are left.
std::uint64_t quota_share(std::uint64_t remaining, std::size_t holders);

void evolve(QuotaLeases& leases, const QuotaLeased& leased, Timestamp time);
void evolve(QuotaLeases& leases, const QuotaReturned& returned);
// A quota that is counted anew takes nothing back that was leased before.
void evolve(QuotaLeases& leases, const KeyChanged& changed);

void evolve(KeyUse& use, const QuotaLeased& leased);
void evolve(KeyUse& use, const QuotaReturned& returned);

}}  // namespace keyledger::ledger
