#pragma once
// Why a check of a key came, or would come, to what it does: rule by rule, with the event behind
// each.

#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/judge.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/values/derived_token.hpp"
#include "projections/history/history.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

enum class RuleResult : std::uint8_t {
    passed,
    failed,
    not_reached,  // an earlier rule has decided
    not_asked,    // the question, or what the ledger keeps, says nothing about it
};
std::string_view to_text(RuleResult result);

struct ExplainedRule {
    Outcome rule = Outcome::valid;
    RuleResult result = RuleResult::not_reached;
    std::string detail;  // what it was held to, in no language: a time, a list, a limit
    std::optional<std::uint64_t> event;  // the seq of the event that set it so
    Limit limit = Limit::none;           // whose quota it is, if the key's account has one
    std::optional<KeyId> account{};      // set if the event is this account's
    // The limit that applied, and the plan that it came from, if any.
    std::optional<RateLimit> rate_limit{};
    std::optional<QuotaLimit> quota{};
    std::string plan{};
    Doubt doubt = Doubt::none;
    std::string limit_name{}, meter{};  // of a named limit
    std::optional<std::uint32_t> remaining{};  // in a rate limit's window, if that is known
    // The customer's own cap on the overage, if the quota would allow the check without it.
    std::optional<std::uint64_t> overage_cap{};
};

// What the explained check counts, and what only a running node knows about it.
struct ExplainedDemand {
    std::uint64_t cost = 1;  // also on the meters of its scopes, unless `meters` has them
    std::span<const MeterAmount> meters{};
    // What is left in the present window of a rate limit. Empty for a check at another time.
    std::function<std::optional<std::uint32_t>(const RateId&, const RateLimit&)> rate_room{};
};

struct Explanation {
    std::uint32_t secret_version = 0;  // that it is by
    Outcome code = Outcome::valid;     // of the first rule that failed
    std::vector<ExplainedRule> rules;  // all, in the order in which they are asked
    Doubt doubt = Doubt::none;         // why `code` may be wrong
    // For each meter that the check doesn't count on, the quota that would deny one that does.
    std::vector<ExplainedRule> spent_meters{};
};

// `detail` of what a rate window would have said: windows are counted in memory alone.
inline constexpr std::string_view not_in_ledger = "not_in_ledger";
// `detail` of a rule that the key passes, and only the derived token fails.
inline constexpr std::string_view by_derived_token = "derived_token";

// The key as it stood after the event `as_of`, judged at `at`, which may lie after it: nothing is
// taken to have happened in between. By that version of its secret, or the newest. Nothing if the
// log can't be read, or the key has no such secret. `account` and `scheduled_seq` are as in
// the key's Standing. `of_admin` are the results of explain_admin(), which replace those of the
// same rules.
std::optional<Explanation> explain(const History& history, const PastKey& key, std::uint64_t as_of,
                                   Timestamp at, const Question& question,
                                   std::optional<std::uint32_t> secret_version = {},
                                   const PastKey* account = nullptr,
                                   const DerivedClaims* derived = nullptr,
                                   std::span<const ExplainedRule> of_admin = {},
                                   const ExplainedDemand& demand = {},
                                   std::uint64_t scheduled_seq = 0);

}}  // namespace keyledger::projections
