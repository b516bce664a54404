#include "ledger/decide/decide_quotas.hpp"

#include "ledger/policy/spending.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/quota_lease.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

// A node that has stopped, or has started again since, would never give back what it got.
bool is_running(const LedgerView& state, const LeaseTag& holder) {
    const auto run = state.ledger_state().open_run(holder.node);
    return run && run->boot == holder.boot;
}

// Whether what the holder has, if anything, may grow by this ask. One of another window, or of the
// key as it was before a change, is given back first.
bool may_grow(const QuotaLease* held, const LeaseTag& holder, std::int64_t window,
              const KeyState& key) {
    if (!held || held->holder.boot != holder.boot) return true;
    return held->holder.number < holder.number && held->window == window &&
           held->key_revision == key.revision;
}

// A return ends whichever lease its node has. So another one is returned first, and granted again.
void return_beside(Decision& decision, const Circumstances& given, const KeyState& key,
                   const QuotaReturned& lost, const QuotaLease& other) {
    const QuotaReturned whole{.of_key = key.id, .holder = other.holder, .units = other.units};
    const QuotaLeased again{.of_key = key.id,
                            .holder = other.holder,
                            .units = other.units,
                            .until = given.now + other.lasts,
                            .window = other.window,
                            .key_revision = other.key_revision};
    decision.events.push_back(on_uses_stream(key.workspace, whole));
    decision.events.push_back(on_uses_stream(key.workspace, lost));
    decision.events.push_back(on_uses_stream(key.workspace, again));
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const LeaseQuota& command) {
    const KeyState* key = given.state.key(command.key);
    if (!key || status_of(*key, given.now) != KeyStatus::active) return Decision{};
    const KeyState* account = key->is_account() ? key : account_of(given.state, *key);
    if (AccountStanding::of(account).outcome(given.now) != Outcome::valid) return Decision{};
    const auto& quota = key->quota();
    if (!quota || !quota->lease || !is_running(given.state, command.holder)) return Decision{};
    const KeyUse use = given.state.use(key->id);
    const std::int64_t window = current_window(given, *quota, use.quota_window);
    const QuotaLeases& leases = given.state.quota_leases(key->id);
    const QuotaLease* held = find_lease(leases, command.holder.node);
    if (!may_grow(held, command.holder, window, *key)) return Decision{};
    if (given.state.carried_lease(key->id, command.holder)) return Decision{};
    if (!held && leases.size() >= quota_holders_max) return Decision{};
    const std::uint64_t share = quota_share(quota_leasable(*quota, use, given.now),
                                            holders_of(leases, command.holder, window).others + 1);
    const std::uint64_t units = std::min(command.units, share);
    if (units == 0) return Decision{};
    Timestamp until = given.now + quota_lease_time;
    if (quota->window) until = std::min(until, window_end(given.now, *quota->window));
    if (quota->is_calendar()) until = std::min(until, Timestamp(Duration(window)));
    Decision decision;
    decision.events.push_back(
        on_uses_stream(key->workspace, QuotaLeased{.of_key = key->id,
                                                   .holder = command.holder,
                                                   .units = units,
                                                   .until = until,
                                                   .window = window,
                                                   .key_revision = key->revision}));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const ReturnQuota& command) {
    const KeyState* key = given.state.key(command.key);
    if (!key) return Decision{};
    const QuotaLease* held = find_lease(given.state.quota_leases(key->id), command.holder.node);
    if (!held) held = given.state.carried_lease(key->id, command.holder);
    // The holder speaks of all that it has asked for, whether it was granted or not.
    if (!held || held->holder.boot != command.holder.boot ||
        held->holder.number > command.holder.number) {
        return Decision{};
    }
    const std::uint64_t spent = std::min(command.spent, held->units);
    const bool same_window = key->quota() &&
                             held->window == given.state.use(key->id).quota_window &&
                             !is_window_over(*key->quota(), held->window, given.now);
    Decision decision;
    decision.events.push_back(
        on_uses_stream(key->workspace, QuotaReturned{.of_key = key->id,
                                                     .holder = command.holder,
                                                     .units = same_window ? held->units - spent : 0,
                                                     .spent = spent}));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const ReclaimQuota& command) {
    const KeyState* key = TRY(key_to_bill(given, command.key));
    // An admin key could lift its own quota.
    if (key->workspace == system_slug) return Rejection{Refusal::workspace_reserved};
    if (std::max(key->seq, key->plan.recounted_seq) > command.read_at)
        return Rejection{Refusal::stale_revision};
    const KeyUse use = given.state.use(key->id);
    if (!key->quota() || use.quota_window != command.window ||
        is_window_over(*key->quota(), command.window, given.now))
        return Decision{};
    Decision decision;
    QuotaLeases leases = given.state.quota_leases(key->id);
    std::uint64_t counted = use.quota_spent;
    for (QuotaReturned lost : command.returns) {
        if (given.state.history().has_returned(key->id, lost.holder, command.read_at)) continue;
        const QuotaLease* held = find_lease(leases, lost.holder.node);
        const bool has_other =
            held && held->holder != lost.holder && held->window == command.window;
        lost.units = std::min(lost.units, counted - std::min(counted, has_other ? held->units : 0));
        if (lost.units == 0) continue;
        counted -= lost.units;
        if (has_other) {
            return_beside(decision, given, *key, lost, *held);
        } else {
            decision.events.push_back(on_uses_stream(key->workspace, lost));
            evolve(leases, lost);
        }
    }
    return decision;
}

}}  // namespace keyledger::ledger
