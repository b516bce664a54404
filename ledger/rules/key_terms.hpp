#pragma once
// Who pays for a key and which limits hold for it, resolved from the key, its account, their plans
// and its environment.

#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"

#include <cstdint>

namespace keyledger { inline namespace ledger {

// It points into what it was made from. A limit that doesn't apply is null.
struct KeyTerms {
    KeyTerms() = default;
    // Of a customer or another account, to which no environment applies.
    explicit KeyTerms(const KeyState& of_account);
    // Of any key or account. `its_account` is null if it has none.
    KeyTerms(const KeyState& of_key, const WorkspaceDocument& workspace,
             const KeyState* its_account = nullptr);

    const KeyState* key = nullptr;
    const KeyState* account = nullptr;
    // The key's own, else its plan's, else its environment's. Under a plan's `keyRateLimit`, it is
    // the slowest of that, the key's own, and that of an environment below another one.
    const RateLimit* rate = nullptr;
    // A `keyRateLimit` that `rate` would let a burst exceed. It counts under burst_id().
    const RateLimit* burst = nullptr;
    const RateLimit* account_rate = nullptr;
    const QuotaLimit* quota = nullptr;
    const QuotaLimit* account_quota = nullptr;
    bool is_free = false;  // then it has neither quota

    // The units that are recorded for a check or charge that asks for so many.
    std::uint64_t cost_of(std::uint64_t asked) const { return is_free ? 0 : asked; }
    bool has_quota() const { return quota || account_quota; }
    AccountStanding standing() const { return AccountStanding::of(account); }

    const KeyState& payer() const { return account ? *account : *key; }
    // The payer's billing_calendar() and customer_status().
    QuotaLimit calendar() const;
    KeyStatus status(Timestamp now) const;
};

// Names a key's second rate window wherever windows go by ID, and turns that name back into the
// key's. An ID begins with the time of its creation, and this bit would mean the year 6429.
inline KeyId burst_id(KeyId id) {
    id.uuid.front() ^= std::uint8_t{0x80};
    return id;
}

}}  // namespace keyledger::ledger
