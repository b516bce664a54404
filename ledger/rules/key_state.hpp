#pragma once
// A key as its events have made it.

#include "ledger/base/bytes.hpp"
#include "ledger/base/shared_list.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/key_fields.hpp"
#include "ledger/values/key_past.hpp"
#include "ledger/values/meter_balance.hpp"
#include "ledger/values/named_limit.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t secrets_kept_max = 256;  // an older one is forgotten, and `unknown`
inline constexpr std::size_t metadata_bytes_max = 8 * 1024;
inline constexpr std::size_t reason_bytes_max = 1000;
inline constexpr std::size_t ranges_per_key_max = 100;
inline constexpr std::size_t billing_anchor_bytes = 10;  // YYYY-MM-DD

// One version of a key's credential.
struct Secret {
    std::uint32_t version = 1;
    Digest digest{};
    std::string hint;  // empty for an imported one
    Timestamp created_at{};
    std::optional<Timestamp> valid_until;  // set when a later version took over
    friend bool operator==(const Secret&, const Secret&) = default;
};

// Of a key that was imported with another system's hash (ledger/values/old_hash.hpp).
struct ImportedHash {
    std::string recipe;  // empty once the token's SHA-256 has replaced the stand-in
    Digest stand_in{};   // names the token afterwards too, so that it can't be imported again
    friend bool operator==(const ImportedHash&, const ImportedHash&) = default;
};

// Whether a key was minted here, or only its digest was brought in. An account holds limits that
// keys share; it is stored as a key whose digest is random, so that no token opens it.
// People and workloads are stored in the same way, in `system`, and act through sessions.
enum class Origin : std::uint8_t { minted, imported, account, person, workload };
std::string_view to_text(Origin origin);

constexpr bool is_identity(Origin origin) {
    return origin == Origin::person || origin == Origin::workload;
}

// The newest window that has ended with units spent. Overdrawn checks may still arrive for it.
struct EndedWindow {
    std::int64_t number = 0;
    std::uint64_t spent = 0;
    friend bool operator==(const EndedWindow&, const EndedWindow&) = default;
};

// What its uses have made of it; changes often, and is not part of its revision.
struct KeyUse {
    std::uint64_t total = 0;                // checks counted, of any outcome
    std::optional<Timestamp> last_used_at;  // see counts_as_use()
    std::uint64_t last_seq = 0;             // newest event that speaks of the key, of any kind
    std::uint64_t quota_spent = 0;          // in the window of `quota_window`
    std::int64_t quota_window = 0;          // its number: see quota.hpp
    std::int64_t credits = 0;               // negative: a debt
    // What this window has paid from credits or owes. It only bounds refunds, and may be too low,
    // because summaries before format 4 don't state it. The tables' digest leaves it out.
    std::uint64_t beyond_limit = 0;
    EndedWindow ended{};     // only kept if QuotaLimit::is_reported_late()
    MeterBalances meters{};  // only of a customer
    friend bool operator==(const KeyUse&, const KeyUse&) = default;
};

// What a key's plan gives it. This is never stored: see plan.hpp.
struct PlanLimits {
    std::optional<RateLimit> rate_limit{}, key_rate_limit{};
    std::optional<QuotaLimit> quota{};  // with the key's override and billing anchor
    std::uint64_t revision = 0, seq = 0, recounted_seq = 0;  // as in Plan; 0 without one
    SharedList<NamedLimit> named_limits{};
    // Each caps the key's scopes. Only AccountStanding sets those of its account's plan.
    SharedList<std::string> scopes{}, account_scopes{};
    bool is_filled = false;  // any of the above is set
    bool limits_scopes() const { return is_filled && (scopes || account_scopes); }
    friend bool operator==(const PlanLimits&, const PlanLimits&) = default;
};

struct KeyState {
    KeyId id;
    std::string workspace;
    std::string environment;
    KeySettings settings;
    std::vector<std::string> scopes;  // in canonical order
    Timestamp created_at{};
    std::optional<Timestamp> rotated_at, suspended_at, revoked_at;
    Origin origin = Origin::minted;
    std::vector<Secret> secrets;  // oldest first; the last is the current one
    std::uint64_t revision = 0;   // counts its life-cycle events
    std::uint64_t created_seq = 0;
    std::uint64_t seq = 0;  // of its newest life-cycle event
    // Leaf hash of that event, which the next one in its stream names: through it, of all before
    // it, and of the commitments that stand for erasable values.
    Digest head{};
    std::optional<ImportedHash> imported_hash{};
    PlanLimits plan{};
    std::optional<KeyPast> past{};  // only of an imported key

    // Its own limits, or else its plan's. Checks go by KeyTerms.
    const std::optional<QuotaLimit>& quota() const {
        return settings.quota ? settings.quota : plan.quota;
    }
    // What checks may use beyond quota(), within the customer's cap on `cost`.
    std::uint64_t overage_in_force() const {
        return quota() ? capped_overage(quota()->overage, settings.overage_caps, cost_meter) : 0;
    }
    const std::optional<RateLimit>& rate_limit() const {
        return settings.rate_limit ? settings.rate_limit : plan.rate_limit;
    }
    // A customer's, with their own limits, caps and billing anchor. Sorted by meter, then by name.
    std::span<const NamedLimit> named_limits() const { return plan.named_limits.all(); }
    bool is_suspended_as_unused = false;
    bool is_suspended_deliberately() const { return suspended_at && !is_suspended_as_unused; }
    bool is_account() const { return origin == Origin::account; }
    // The one account of its owner, which has all their keys: see ledger/policy/membership.hpp.
    bool is_customer() const { return is_account() && settings.customer_since; }
    bool is_closed() const { return settings.closed_at.has_value(); }
    bool is_identity() const { return ledger::is_identity(origin); }
    bool has_token() const { return !is_account() && !is_identity(); }
    friend bool operator==(const KeyState&, const KeyState&) = default;
};

// Whether the account is one named "Shared limits", which the portal of 0.6.0 or older created for
// an owner's keys. Only such accounts have a resource.
inline bool is_shared_account(const KeyState& account) {
    return account.is_account() && account.settings.resource;
}

enum class KeyStatus : std::uint8_t { active, suspended, expired, revoked, pending };

// At `now`: revoked before suspended, before pending, before expired.
KeyStatus status_of(const KeyState& key, Timestamp now);
std::string_view to_text(KeyStatus status);
// Whether it is revoked or past its expiry, even if its status says that it is suspended.
bool has_ended(const KeyState& key, Timestamp now);

// The secret with that digest or stand-in, ended or not; null if it is none of the key's.
const Secret* find_secret(const KeyState& key, const Digest& digest);

// When a token whose SHA-256 isn't known yet stops working for good. An expiry doesn't count,
// because it can be extended. Without such a token, this is the earliest possible time.
Timestamp old_hash_end(const KeyState& key);
inline bool has_old_hash(const KeyState& key, Timestamp now) {
    return now < old_hash_end(key);
}
inline bool can_be_rehashed(const KeyState& key) {
    return old_hash_end(key) != Timestamp::min();
}

// When the key got its current token, if it was made with another one. KeyState::rotated_at may be
// later: a token is stated again where only an older one was ended (decide_revocations.cpp).
std::optional<Timestamp> token_rotated_at(const KeyState& key);

// For lists and reports, which take the old system's word for the time before an import. Rules that
// end or suspend a key count from the import instead.
inline std::optional<Timestamp> listed_last_use(const KeyState& key, const KeyUse& use) {
    return use.last_used_at || !key.past ? use.last_used_at : key.past->last_used_at;
}
// A key that has had no use counts as unused from its creation.
inline Timestamp listed_unused_since(const KeyState& key, const KeyUse& use) {
    if (use.last_used_at) return *use.last_used_at;
    return key.past ? key.past->unused_since().value_or(key.created_at) : key.created_at;
}
// When its current token was made.
inline Timestamp listed_token_time(const KeyState& key) {
    const Timestamp created =
        key.past ? key.past->created_at.value_or(key.created_at) : key.created_at;
    return token_rotated_at(key).value_or(created);
}

}}  // namespace keyledger::ledger
