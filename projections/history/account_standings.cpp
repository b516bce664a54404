#include "projections/history/account_standings.hpp"

#include "projections/indexes/index_rows.hpp"

#include <iterator>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

std::optional<KeyState> present_account(const Tables& tables, const KeyState& key) {
    if (!key.settings.account) return {};
    const ReadGuard reading = tables.read();
    const KeyEntry* entry = tables.find_key(*key.settings.account);
    return entry ? std::optional(entry->state()) : std::nullopt;
}

void evolve_standing(AccountStanding& standing, KeySettings& terms, const Event& event) {
    if (const auto* created = std::get_if<KeyCreated>(&event.body)) {
        standing.expires_at = created->settings.expires_at;
        terms.plan = created->settings.plan;
        terms.resource = created->settings.resource;
    } else if (const auto* changed = std::get_if<KeyChanged>(&event.body)) {
        if (changed->has(Setting::expires_at)) standing.expires_at = changed->after.expires_at;
        if (changed->has(Setting::plan)) terms.plan = changed->after.plan;
        if (changed->has(Setting::resource)) terms.resource = changed->after.resource;
        if (changed->has(Setting::closed_at)) standing.closed_at = changed->after.closed_at;
    } else if (std::holds_alternative<KeySuspended>(event.body)) {
        standing.suspended_at = event.envelope.time;
    } else if (std::holds_alternative<KeyResumed>(event.body)) {
        standing.suspended_at.reset();
    }
}

template <class Value>
Value value_after_event(const std::map<std::uint64_t, Value>& changes, std::uint64_t seq) {
    const auto later = changes.upper_bound(seq);
    return later == changes.begin() ? Value{} : std::prev(later)->second;
}

}  // namespace

AccountStanding AccountStandings::after(const KeyState& key, std::uint64_t seq) {
    const std::optional<KeyState> account = present_account(tables_, key);
    if (!account) return {};
    if (account->seq <= seq && account->plan.seq <= seq) return AccountStanding::of(&*account);
    return value_after_event(changes(key), seq);
}

AccountStanding AccountStandings::rewind(KeyState& key, std::uint64_t seq) {
    key.plan.scopes = value_after_event(plan_changes(key.workspace, key.settings.plan), seq);
    if (key.plan.scopes) key.plan.is_filled = true;
    AccountStanding standing = after(key, seq);
    standing.limit_scopes_of(key);
    return standing;
}

const AccountStandings::ScopeChanges& AccountStandings::plan_changes(const std::string& workspace,
                                                                     const std::string& plan) {
    const auto [known, is_new] = plans_.try_emplace(plan.empty() ? plan : workspace + '/' + plan);
    ScopeChanges& found = known->second;
    if (!is_new || plan.empty() || tables_.known_format() < meters_format) return found;
    for (const std::uint64_t seq : history_.plan_events(workspace, plan, no_end)) {
        const std::optional<PastEvent> past = history_.event(seq);
        ++events_read_;
        const auto* set = past ? std::get_if<PlanSet>(&past->event.body) : nullptr;
        // An event that can't be read may have taken all scopes away.
        const auto scopes = set ? set->after.scopes : std::optional(std::vector<std::string>());
        const auto list = scopes ? SharedList(*scopes) : SharedList<std::string>();
        if (list != value_after_event(found, seq)) found[seq] = list;
    }
    return found;
}

const AccountStandings::Changes& AccountStandings::changes(const KeyState& key) {
    const auto [known, is_new] = known_.try_emplace(key.settings.account);
    Changes& found = known->second;
    const std::optional<KeyState> account = is_new ? present_account(tables_, key) : std::nullopt;
    if (!account || (account->revision == 1 && !account->settings.expires_at &&
                     plan_changes(key.workspace, account->settings.plan).empty()))
        return found;
    AccountStanding standing;
    KeySettings terms;
    std::string plan;  // whose scopes apply; never that of a shared account
    std::uint64_t last = 0;
    const auto follow_plan_until = [&](std::uint64_t end) {
        for (const auto& [seq, scopes] : plan_changes(key.workspace, plan)) {
            if (seq < last || seq > end) continue;
            standing.scopes = scopes;
            found[seq] = standing;
        }
        last = end;
    };
    for (const std::uint64_t seq :
         history_.key_events(account->id, account->created_seq, no_end, KeyEvents::life_cycle)) {
        const std::optional<PastEvent> past = history_.event(seq);
        ++events_read_;
        follow_plan_until(seq);
        const AccountStanding before = standing;
        if (past)
            evolve_standing(standing, terms, past->event);
        else  // it may be a suspension
            standing.suspended_at = account->created_at;
        plan = terms.resource ? std::string() : terms.plan;
        standing.scopes = value_after_event(plan_changes(key.workspace, plan), seq);
        if (standing != before) found[seq] = standing;
    }
    follow_plan_until(no_end);
    return found;
}

std::size_t AccountStandings::take_events_read() {
    return std::exchange(events_read_, 0);
}

}}  // namespace keyledger::projections
