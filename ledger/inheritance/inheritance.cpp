#include "ledger/inheritance/inheritance.hpp"

#include "ledger/inheritance/revocation_cause.hpp"
#include "ledger/inheritance/session_limits.hpp"
#include "ledger/inheritance/shared_limits.hpp"
#include "ledger/inheritance/strictest_limits.hpp"
#include "ledger/inheritance/successors.hpp"
#include "ledger/inheritance/trials.hpp"
#include "ledger/policy/rate_succession.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/policy/terms.hpp"
#include "ledger/rules/key_scopes.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// A suspension outlasts a revocation by the owner, until the company gives them another key.
bool holds_suspension(const Circumstances& given, const KeyState& key, std::uint64_t newest_key) {
    if (!key.is_suspended_deliberately() && !has_suspended_account(given.state, key.settings))
        return false;
    return !key.revoked_at || (newest_key < key.seq && !is_revoked_by_company(given.state, key));
}

}  // namespace

Result<void> inherit_terms(const Circumstances& given, const OwnerRecords& owned, CreateKey& key) {
    const Plans& plans = plans_of(given, key.workspace);
    const OwnerBounds session =
        session_after_downgrades(given.state, plans, *given.authority, owned.keys);
    if (!inherit_from_owner(given.state, plans, given.now, session, owned, key))
        return Rejection{Refusal::plan_escaped};
    TRY(settle_terms(given, key.workspace, {}, key.settings));
    leave_limits_to_account(given, key);
    return inherit_trial(given, session, owned.keys, key);
}

std::vector<std::string> inherited_scope_limit(const KeyRecords& records,
                                               const WorkspaceState& workspace,
                                               const Authority& caller, const OwnerRecords& owned,
                                               Timestamp now) {
    const OwnerBounds session =
        session_after_downgrades(records, workspace.plans, caller, owned.keys);
    std::vector<std::string> allowed;
    for (const Environment& environment : workspace.document.environments) {
        const auto& named = session.environments;
        if (!named.empty() && std::ranges::count(named, environment.name) == 0) continue;
        CreateKey heir;
        heir.environment = environment.name;
        if (!inherit_from_owner(records, workspace.plans, now, session, owned, heir)) continue;
        KeyState key;
        key.settings = std::move(heir.settings);
        resolve_plan(key, workspace.plans);
        AccountStanding::of(account_of(records, key)).limit_scopes_of(key);
        for (std::string& scope : within_scope_limits(key, workspace.document, {"*"}))
            allowed.push_back(std::move(scope));
    }
    return in_canonical_order(std::move(allowed));
}

Result<void> require_unsuspended_owner(const Circumstances& given, const OwnerRecords& owned) {
    std::uint64_t newest_key = 0;
    for (const KeyState& key : owned.keys) newest_key = std::max(newest_key, key.created_seq);
    for (const KeyState& key : owned.keys)
        if (holds_suspension(given, key, newest_key)) return Rejection{Refusal::owner_suspended};
    for (const KeyState& account : owned.accounts)
        if (account.suspended_at) return Rejection{Refusal::owner_suspended};
    return {};
}

Result<std::vector<Draft>> create_within_limits(const Circumstances& given,
                                                const OwnerRecords& owned, CreateKey key,
                                                Draft created) {
    const KeyState* replaced = TRY(replaced_key(given, owned.keys, key));
    std::vector<Draft> events = TRY(share_limits(given, owned.keys, key));
    if (has_suspended_account(given.state, key.settings))
        return Rejection{Refusal::owner_suspended};
    std::get<KeyCreated>(created.body).settings.account = key.settings.account;
    const std::size_t position = events.size();
    events.push_back(std::move(created));
    copy_shared_credits(given, key, events);
    continue_rate_window(given, owned.keys, position, events);
    if (replaced) continue_quota(given, owned.keys, *replaced, position, events);
    return events;
}

void warn_of_lost_inheritance(const Circumstances& given, const WorkspaceDocument& workspace,
                              const std::string& owner, AdoptionResult& adopted) {
    const auto is_restricted = [](const KeyState& key) {
        return key.suspended_at || !key.settings.allowed_ranges.empty() ||
               !key.settings.allowed_origins.empty();
    };
    if (!given.state.any_key_of_owner(workspace.slug, owner, is_restricted)) return;
    const OwnerRecords owned = records_of(given, workspace.slug, owner);
    AdoptionWarnings& warnings = adopted.warnings;
    warnings.suspended_key = !adopted.is_suspended && !require_unsuspended_owner(given, owned);
    for (const Environment& environment : workspace.environments) {
        CreateKey heir;
        heir.workspace = workspace.slug;
        heir.environment = environment.name;
        inherit_from_owner(given.state, plans_of(given, workspace.slug), given.now, OwnerBounds(),
                           owned, heir);
        if (!heir.settings.allowed_ranges.empty()) warnings.allowed_ips = true;
        if (!heir.settings.allowed_origins.empty()) warnings.allowed_origins = true;
    }
}

}}  // namespace keyledger::ledger
