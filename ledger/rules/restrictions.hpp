#pragma once
// What restricts a credential besides its scopes, and how two sets of restrictions compare.

#include "ledger/rules/key_state.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// An empty member restricts nothing.
struct Restrictions {
    std::optional<Timestamp> until{};
    std::vector<AddressRange> allowed_ranges{};
    std::optional<RateLimit> rate_limit{};
    std::optional<QuotaLimit> quota{};

    // Brings `until` forward to `end`, if that is earlier.
    void end_by(const std::optional<Timestamp>& end);
};

Restrictions restrictions_of(const KeySettings& settings);

// Fills in each restriction that `settings` lacks.
void inherit(KeySettings& settings, const Restrictions& from);

// The name in the API of the first field in which `asked` allows something that `bound` doesn't.
// Empty if there is none.
std::string_view first_exceeded(const Restrictions& asked, const Restrictions& bound);

// Whether `asked` allows nothing that `bound` doesn't.
bool is_within(const std::vector<AddressRange>& asked, const std::vector<AddressRange>& bound);
bool is_within(const std::optional<RateLimit>& asked, const std::optional<RateLimit>& bound);
bool is_within(const std::optional<QuotaLimit>& asked, const std::optional<QuotaLimit>& bound);

// The units per millisecond, for ranking quotas.
double allowance(const QuotaLimit& quota);

}}  // namespace keyledger::ledger
