#pragma once
// What a decision may ask about the past. All questions but `units` can read the disk on the
// ledger's thread, while every other command waits, so they read no usage.

#include "ledger/rules/event.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/units.hpp"
#include "ledger/rules/workspace.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// A payer's quotas and billing calendar from some time on.
struct PastTerms {
    Timestamp from{};
    std::optional<QuotaLimit> quota{};
    std::vector<NamedLimit> named_limits{};  // as in KeyState::named_limits()
    QuotaLimit billing{};                    // as billing_calendar()
};

class DecisionHistory {
public:
    DecisionHistory() = default;
    DecisionHistory(const DecisionHistory&) = default;
    DecisionHistory& operator=(const DecisionHistory&) = default;
    virtual ~DecisionHistory() = default;

    // An event that is no later than that time; the newer the better.
    virtual std::uint64_t seq_at(Timestamp time) const = 0;
    // The account that the key had then.
    virtual std::optional<KeyId> account_at(const KeyId& id, Timestamp time) const = 0;
    // Its terms at that time, and then those after each change of itself or its plan.
    virtual std::vector<PastTerms> terms_since(const KeyId& id, Timestamp time) const = 0;
    // See projections/history/running_period.hpp.
    virtual std::optional<Timestamp> joined_start(const KeyId& id, Timestamp boundary) const = 0;
    // The events of the key's stream, oldest first; nothing if one is unreadable.
    virtual std::optional<std::vector<Event>> life_cycle(const KeyId& id) const = 0;
    // Each change of the workspace's maximum, oldest first.
    virtual std::vector<PastLifetime> key_lifetimes(const std::string& workspace) const = 0;
    // Whether the run has returned a lease of the key after that seq.
    virtual bool has_returned(const KeyId& id, const LeaseTag& run, std::uint64_t after) const = 0;
    virtual BookMarks book_marks() const = 0;
    // Another thread reads this. Until it has, the answer is empty, and the decision is discarded
    // and made again. So the question must not depend on the clock or on a balance.
    virtual UnitsAnswer units(const UnitsQuestion& question) const = 0;
};

}}  // namespace keyledger::ledger
