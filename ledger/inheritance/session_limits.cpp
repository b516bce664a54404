#include "ledger/inheritance/session_limits.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/inheritance/revocation_cause.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/owner_bounds.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/policy/widening.hpp"
#include "ledger/rules/restrictions.hpp"

#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

template <class Limit>
bool allows_less(const std::optional<Limit>& one, const std::optional<Limit>& other) {
    return one && (!other || allowance(*one) < allowance(*other));
}

// The quota decides, and else the rate limit.
bool has_smaller_terms(const auto& one, const auto& other) {
    return allows_less(one.quota, other.quota) ||
           (!allows_less(other.quota, one.quota) && allows_less(one.rate_limit, other.rate_limit));
}

void lower_session_limits(OwnerBounds& session, const KeyState& key, const Plans& plans) {
    const Plan* named = plans.find(session.plan);
    const Plan* newer = plans.find(key.settings.plan);
    if (named && newer &&
        ((!newer->is_deleted && has_smaller_terms(newer->terms, named->terms)) ||
         is_cap_widened(newer->scopes, named->scopes)))
        session.plan = newer->slug;
    const bool has_other_plan = named && session.plan != key.settings.plan;
    const KeySettings granted = with_plan_limits(
        {.rate_limit = session.rate_limit, .quota = session.quota, .plan = session.plan}, plans);
    if ((session.quota || (has_other_plan && key.settings.quota)) &&
        allows_less(key.quota(), granted.quota))
        session.quota = key.quota();
    if ((session.rate_limit || (has_other_plan && key.settings.rate_limit)) &&
        allows_less(key.rate_limit(), granted.rate_limit))
        session.rate_limit = key.rate_limit();
}

// `key` has left the session's account.
void lower_session_account(const KeyRecords& records, const Plans& plans, OwnerBounds& session,
                           const KeyState& key) {
    const KeyState* named = records.key(*session.account);
    const KeyState* newer = account_of(records, key);
    if (!named || !newer || is_shared_account(*newer)) return;
    if (has_smaller_terms(with_plan_limits(newer->settings, plans),
                          with_plan_limits(named->settings, plans)) ||
        is_cap_widened(newer->plan.scopes, named->plan.scopes))
        session.account = newer->id;
}

// `earlier` is what the account had. A limit stays unless the account has one of that kind `now`.
void drop_copied_limits(KeySettings& key, const auto& earlier, const KeySettings& now) {
    if (!now.plan.empty() && key.plan == earlier.plan) {
        key.plan.clear();
        key.billing_anchor.clear();
    }
    if (!key.plan.empty()) return;  // its limits would take their place
    if (now.quota && key.quota == earlier.quota) key.quota.reset();
    if (now.rate_limit && key.rate_limit == earlier.rate_limit) key.rate_limit.reset();
}

// A key without a rate limit has that of its environment. Where that is lower than the account's,
// the copy is brought up to date instead.
void follow_account(KeySettings& key, const Environment* environment, const auto& earlier,
                    const KeySettings& now) {
    const KeySettings before = key;
    drop_copied_limits(key, earlier, now);
    if (key.rate_limit || !key.plan.empty() || !now.rate_limit || !environment ||
        is_within(now.rate_limit, environment->rate_limit))
        return;
    if (before.rate_limit) {
        key.rate_limit = now.rate_limit;
    } else if (!before.plan.empty()) {
        key.plan = now.plan;
        key.billing_anchor = before.billing_anchor;
        key.quota = before.quota;
    }
}

}  // namespace

OwnerBounds session_after_downgrades(const KeyRecords& records, const Plans& plans,
                                     const Authority& caller, std::span<const KeyState> owned) {
    OwnerBounds session = *caller.bound_owner;
    if (!session.names_limits() || session.opened_seq == 0) return session;
    const LedgerMoment opened = opening_of(caller);
    for (const KeyState& key : owned) {
        if (key.seq < opened.seq || is_revoked_by_company(records, key)) continue;
        const auto changes = records.changes_since(key.id, opened);
        bool is_newer =
            !changes || (key.created_seq >= opened.seq && key.created_at >= opened.time);
        bool has_left = !changes;
        if (changes) {
            for (const PastChange& change : *changes) {
                is_newer = is_newer || (change.fact.changed & limit_settings) != 0;
                has_left = has_left || change.fact.before.account == session.account;
            }
        }
        if (is_newer) lower_session_limits(session, key, plans);
        if (has_left && session.account) lower_session_account(records, plans, session, key);
    }
    return session;
}

void leave_limits_to_account(const Circumstances& given, CreateKey& key) {
    const auto& id = key.settings.account;
    const KeyState* account = id ? given.state.key(*id) : nullptr;
    if (!account) return;
    const KeySettings now = with_plan_limits(account->settings, plans_of(given, key.workspace));
    const Environment* environment =
        find_environment(given.state.workspace(key.workspace)->document, key.environment);
    const auto changes = given.state.changes_since(*id, opening_of(*given.authority));
    for (const PastChange& change : changes.value_or(PastChanges()))
        follow_account(key.settings, environment, change.fact.before, now);
    follow_account(key.settings, environment, now, now);
}

void release_copied_limits(const Circumstances& given, const KeyState& account,
                           const KeySettings& after, std::vector<Draft>& events) {
    if (!account.is_account() || account.is_customer() || is_shared_account(account)) return;
    const std::string owner = tidied(account.settings.owner);
    if (owner.empty() || difference(account.settings, after, limit_settings).changed == 0) return;
    const KeySettings now = with_plan_limits(after, plans_of(given, account.workspace));
    const WorkspaceDocument& workspace = given.state.workspace(account.workspace)->document;
    KeySettings earlier = account.settings;
    earlier.rate_limit = account.rate_limit();
    for (const KeyState& key : records_of(given, account.workspace, owner).keys) {
        if (key.revoked_at || key.settings.account != account.id) continue;
        KeySettings released = key.settings;
        follow_account(released, find_environment(workspace, key.environment), earlier, now);
        if (released == key.settings || !is_created_in_portal(given, key)) continue;
        events.push_back(change_of(given, key, difference(key.settings, released)));
        events.back().reason = "follows the limits of its account";
    }
}

}}  // namespace keyledger::ledger
