#pragma once
// Plans: named limits that many keys and accounts refer to. A key stores only the slug, and
// resolve_plan() looks the limits up whenever the key is read, so changing a plan rewrites no key.

#include "ledger/rules/event_kind.hpp"
#include "ledger/rules/key_state.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t plans_max = 1000;  // in one workspace, including deleted ones

// The settings of a key that decide which limits it has.
inline constexpr std::uint32_t plan_settings =
    bit_of(Setting::plan) | bit_of(Setting::billing_anchor);
inline constexpr std::uint32_t limit_settings = plan_settings | bit_of(Setting::quota) |
                                                bit_of(Setting::quota_override) |
                                                bit_of(Setting::rate_limit);
// Beside `limit_settings`, these decide which named limits a customer has.
inline constexpr std::uint32_t named_limit_settings =
    bit_of(Setting::named_limits) | bit_of(Setting::overage_caps);

struct PlanTerms {
    std::string name{};
    std::optional<RateLimit> rate_limit{};
    std::optional<QuotaLimit> quota{};
    std::optional<RateLimit> key_rate_limit{};         // for each key separately
    std::vector<NamedLimit> named_limits{};            // sorted by name
    std::optional<std::vector<std::string>> scopes{};  // the most that its keys can do
    bool has_quota_overage() const { return quota && quota->overage != 0; }
    // Keys and plain accounts have no statements, so nothing would bill these terms.
    bool is_for_customers() const { return !named_limits.empty() || has_quota_overage(); }
    friend bool operator==(const PlanTerms&, const PlanTerms&) = default;
};

// Stored by number: append only.
enum class PlanAction : std::uint8_t { created, changed, deleted };
std::string_view to_text(PlanAction action);

// When the current calendar window ends for keys with this anchor.
struct AnchoredEnd {
    Anchor anchor = 0;
    std::int64_t window = 0;
    friend bool operator==(const AnchoredEnd&, const AnchoredEnd&) = default;
};

// A plan of the envelope's workspace. A deleted plan keeps its terms for the revoked keys that name
// it, and creating the slug again continues its revisions.
struct PlanSet {
    static constexpr EventKind event_kind{.name = "PlanSet", .format = 4, .confined = true};
    std::string slug{};
    std::uint64_t revision = 0;
    PlanAction action = PlanAction::created;
    PlanTerms before{}, after{};
    // If it recounts into calendar windows. Sorted. With these, a replay needs no time zones.
    std::vector<AnchoredEnd> ends{};
    // The plan gets its first quota, and so a window for customers with a limit of their own.
    bool recounts_overrides = false;

    // Whether the counts of its keys must move to other windows, or be dropped.
    bool recounts() const;
    friend bool operator==(const PlanSet&, const PlanSet&) = default;
};

struct Plan {
    std::string slug{};
    PlanTerms terms{};
    bool is_deleted = false;
    std::uint64_t revision = 0;
    std::uint64_t seq = 0;            // of its newest event
    std::uint64_t recounted_seq = 0;  // of the newest one that recounts
    Timestamp created_at{}, changed_at{};

    // evolve() and Plans derive the rest from `terms`, for apply_plan().
    SharedList<NamedLimit> named_limits{};  // of a customer who has no terms of their own
    SharedList<std::string> scopes{};
    std::uint32_t calendar_units = 0;  // a bit for each that a named limit has
    friend bool operator==(const Plan&, const Plan&) = default;
};

void evolve(Plan& plan, const PlanSet& set, std::uint64_t seq, Timestamp time);

// The plans of one workspace, including deleted ones. Copies share their memory.
class Plans {
public:
    Plans() = default;
    explicit Plans(std::vector<Plan> plans);

    // Sorted by slug.
    std::span<const Plan> all() const;
    const Plan* find(std::string_view slug) const;
    // Null for a deleted plan too.
    const Plan* find_live(std::string_view slug) const;
    friend bool operator==(const Plans& one, const Plans& other);

private:
    struct Table;
    std::shared_ptr<const Table> table_;
};

void evolve(Plans& plans, const PlanSet& set, std::uint64_t seq, Timestamp time);

// `date` is empty, or was validated as YYYY-MM-DD when it was stored.
void apply_billing_anchor(QuotaLimit& quota, std::string_view date);
// The plan's quota, with the override and the billing anchor of these settings.
std::optional<QuotaLimit> quota_under(const PlanTerms& terms, const KeySettings& settings);
// What KeyState::named_limits() is for a customer with these terms and settings.
std::vector<NamedLimit> named_limits_under(const PlanTerms& terms, const KeySettings& settings);

// Whether resolve_plan() has anything to do. `key` may still hold the plan of another key.
inline bool needs_plan(const KeyState& key) {
    return !key.settings.plan.empty() || key.settings.customer_since || key.plan.is_filled;
}
// These fill in KeyState::plan. `plan` is null if the key has none.
void apply_plan(KeyState& key, const Plan* plan);
void resolve_plan(KeyState& key, const Plans& plans);

// The settings with the plan's limits in place of those that they lack.
KeySettings with_plan_limits(KeySettings settings, const Plans& plans);

// Whether the event moves the key's counts to other windows, or drops them. That ends its leases:
// units that came back later could be subtracted from a count that never included them.
bool is_recounted(const KeyState& key, const PlanSet& set);
// What the event does to the counts of any key of its workspace.
void evolve(KeyUse& use, const KeyState& key, const PlanSet& set, Timestamp time);

// How many keys and accounts keep a plan from being deleted.
struct PlanUsers {
    std::int64_t keys = 0, accounts = 0;
    std::int64_t customers = 0;  // among the accounts
    // `sign` is 1 or -1. Revoked keys don't count, nor do closed, erased and shared accounts.
    void count(const KeyState& key, std::int64_t sign);
};

inline bool names_plan(const KeySettings& settings, std::string_view slug) {
    return settings.plan == slug || settings.next_plan == slug;
}

// Names a plan among the keys, in seals and in the index of streams. No key has such an ID.
KeyId plan_id(std::string_view workspace, std::string_view slug);
bool is_plan_id(const KeyId& id);

}}  // namespace keyledger::ledger
