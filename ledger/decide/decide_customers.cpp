#include "ledger/decide/decide_customers.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/decide/decide_keys.hpp"
#include "ledger/policy/adoption.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/key_lifetime.hpp"
#include "ledger/policy/owner_limits.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::uint32_t settable_for_customers =
    (account_settings | bit_of(Setting::expires_at)) &
    ~(bit_of(Setting::owner) | bit_of(Setting::customer_since) | bit_of(Setting::closed_at));

Result<void> require_live_plan(const Circumstances& given, const std::string& workspace,
                               const std::string& plan) {
    if (plan.empty() || plans_of(given, workspace).find_live(plan)) return {};
    return Rejection{Refusal::unknown_plan, "/plan", {plan}};
}

Result<Decision> change_customer(const Circumstances& given, const KeyState& customer,
                                 const SetCustomer& command) {
    if (command.mode == SetCustomer::Mode::create) return Rejection{Refusal::stale_revision};
    ChangeKey change{.key = customer.id, .changed = command.changed, .settings = command.settings};
    if (customer.is_closed()) {
        if (command.mode == SetCustomer::Mode::update) return Rejection{Refusal::account_closed};
        // Its plan may have been deleted since.
        const bool names_plan = (command.changed & bit_of(Setting::plan)) != 0;
        TRY(require_live_plan(given, command.workspace,
                              names_plan ? command.settings.plan : customer.settings.plan));
        change.changed |= bit_of(Setting::closed_at);
        change.settings.closed_at.reset();
    }
    return ledger::decision_on(given, change);
}

// An expiry that the workspace's maximum has set says nothing about the owner.
bool may_be_trial(const Circumstances& given, const KeyState& key) {
    const auto& lifetime = given.state.workspace(key.workspace)->document.max_key_lifetime;
    const auto& expiry = key.settings.expires_at;
    return expiry && !(lifetime && *expiry >= token_created_at(key) + *lifetime) &&
           !is_renewable(given, key);
}

Result<AdoptionResult> adopt_listed(const Circumstances& given, const AdoptCustomers& command,
                                    const std::string& owner, Decision& decision) {
    using Kind = AdoptionResult::Kind;
    if (owner.empty()) return AdoptionResult{Kind::no_keys};
    if (given.state.customer(command.workspace, owner))
        return AdoptionResult{Kind::already_customer};
    const Holdings held = TRY(holdings_of(given, command.workspace, owner));
    if (held.unrevoked == 0 && (!held.account || held.account->settings.owner.empty()))
        return AdoptionResult{Kind::no_keys};
    const auto is_trial = [&](const KeyState* key) { return may_be_trial(given, *key); };
    if (!command.ignores_expiry && !held.keys.empty() &&
        std::ranges::all_of(held.current_keys(given.now), is_trial))
        return Rejection{Refusal::keys_expire};
    const SetCustomer bare{.workspace = command.workspace, .owner = owner};
    AdoptionResult adopted = TRY(adopt_owner(given, bare, held, command.merges_limits, decision));
    warn_of_escaped_limits(given, command.workspace, owner, adopted);
    return adopted;
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const SetCustomer& command) {
    TRY(workspace_of(given, command.workspace));
    if (command.workspace == system_slug) return Rejection{Refusal::workspace_reserved};
    if ((command.changed & ~settable_for_customers) != 0) return Rejection{Refusal::is_account};
    const std::string owner = tidied(command.owner);
    if (const KeyState* customer = given.state.customer(command.workspace, owner))
        return change_customer(given, *customer, command);
    if (command.mode == SetCustomer::Mode::update || owner.empty())
        return Rejection{Refusal::customer_not_found};
    if (given.submission.if_match) return Rejection{Refusal::stale_revision};
    SetCustomer tidy = command;
    tidy.owner = owner;
    const Holdings held = TRY(holdings_of(given, command.workspace, owner));
    Decision decision;
    TRY(adopt_owner(given, tidy, held, false, decision));
    return decision;
}

// The account closes last, so a closed one never has a working key.
Result<Decision> decision_on(const Circumstances& given, const CloseAccount& command) {
    const KeyState* account = given.state.key(command.key);
    if (!account) return Rejection{Refusal::key_not_found, "", {to_text(command.key)}};
    if (!account->is_account()) return Rejection{Refusal::not_an_account};
    if (given.submission.if_match.value_or(account->revision) != account->revision)
        return Rejection{Refusal::stale_revision};
    Decision decision;
    if (account->is_closed()) return decision;
    decision.is_partial = given.state.any_key_in(*account, [&](const KeyState& key) {
        if (!key.revoked_at) decision.events.push_back(on_key_stream(key, KeyRevoked{key.id}));
        return decision.events.size() == items_per_command_max;
    });
    if (decision.is_partial) return decision;
    decision.events.push_back(closing_of(given, *account));
    return decision;
}

Draft closing_of(const Circumstances& given, const KeyState& account) {
    KeySettings closed = account.settings;
    closed.closed_at = given.now;
    closed.next_plan.clear();
    closed.next_plan_at.reset();
    return change_of(given, account, difference(account.settings, closed));
}

Result<Decision> decision_on(const Circumstances& given, const AdoptCustomers& command) {
    // Other changes wait while the usage of these is read.
    constexpr std::size_t owners_max = 100, events_max = 1000;
    TRY(workspace_of(given, command.workspace));
    if (command.workspace == system_slug) return Rejection{Refusal::workspace_reserved};
    Decision decision;
    std::set<std::string> seen;
    for (const std::string& text : command.owners) {
        // The state doesn't show this decision, so a repeated owner waits for the next.
        const auto [owner, is_new] = seen.insert(tidied(text));
        if (!is_new || seen.size() > owners_max || decision.events.size() >= events_max) break;
        const Result<AdoptionResult> result = adopt_listed(given, command, *owner, decision);
        if (decision.is_partial && !command.is_dry_run) break;
        decision.adoptions.push_back(
            result ? *result : AdoptionResult{AdoptionResult::Kind::ambiguous, result.error()});
    }
    decision.is_partial = decision.adoptions.size() < command.owners.size();
    if (command.is_dry_run) decision.events.clear();
    return decision;
}

}}  // namespace keyledger::ledger
