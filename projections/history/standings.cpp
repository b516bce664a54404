#include "projections/history/standings.hpp"

#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/rules/sign_in.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t remembered_lives_max = 1024;

// A default value before the first event.
template <class Value>
const Value& state_after(const std::map<std::uint64_t, Value>& life, std::uint64_t seq) {
    static const Value none{};
    const auto later = life.upper_bound(seq);
    return later == life.begin() ? none : std::prev(later)->second;
}

auto imposed_terms(const KeyState& account) {
    const KeySettings& terms = account.settings;
    return std::tie(account.suspended_at, terms.closed_at, terms.expires_at, terms.resource,
                    terms.plan, terms.next_plan, terms.next_plan_at);
}

}  // namespace

Standing Standings::of(KeyState key, std::uint64_t seq, Timestamp at, KeyUse* account_use) {
    ++judged_;
    const ReadGuard reading = tables_.read();
    const WorkspaceState& workspace = *tables_.workspace(key.workspace).state.load();
    resolve_plan(key, plans_at(workspace, key.settings.plan, seq));
    Standing standing{.key = std::move(key)};
    KeyState& judged = standing.key;
    KeyUse unasked;
    add_account(standing, workspace, seq, at, account_use ? *account_use : unasked);
    const WorkspaceDocument& rules =
        workspace.seq <= seq ? workspace.document : state_after(life_of(workspace).states, seq);
    // An event that can't be read may be a suspension.
    if (has_failed()) standing.imposed.suspended_at = judged.created_at;
    if (judged.workspace == system_slug) {
        standing.grants = admins_.grants(judged, seq);
        judged.settings.expires_at = admins_.end_of(judged, seq);
    } else {
        standing.imposed.impose_on(judged);
        standing.grants.push_back({scopes_in_force(judged, rules)});
    }
    standing.status = status_of(judged, at);
    const auto next_plan_at =
        standing.account ? standing.account->settings.next_plan_at : std::nullopt;
    for (const auto& turn : {judged.settings.not_before, judged.settings.expires_at, next_plan_at})
        if (turn > at) standing.until = std::min(standing.until, *turn);
    return standing;
}

void Standings::add_account(Standing& standing, const WorkspaceState& workspace, std::uint64_t seq,
                            Timestamp at, KeyUse& use) {
    if (const auto& id = standing.key.settings.account) standing.account = key_at(*id, seq);
    if (!standing.account) return;
    KeyState& account = *standing.account;
    resolve_plan(account, plans_at(workspace, account.settings.plan, seq));
    // Checks don't wait for the event that starts the next plan, which can come much later.
    if (is_next_plan_due(account, at)) {
        const KeySettings& due = account.settings;
        for (const auto& [event, then] : life_of(account).states) {
            if (event > seq) break;
            if (then.settings.next_plan != due.next_plan ||
                then.settings.next_plan_at != due.next_plan_at)
                standing.scheduled_seq = 0;
            else if (standing.scheduled_seq == 0)
                standing.scheduled_seq = event;
        }
        const Plans next = plans_at(workspace, due.next_plan, seq);
        anticipate_next_plan(account, use, next, at, tables_.known_format());
    }
    standing.imposed = AccountStanding::of(&account);
}

std::optional<KeyState> Standings::key_at(const KeyId& id, std::uint64_t seq) {
    const ReadGuard reading = tables_.read();
    const KeyEntry* entry = tables_.find_key(id);
    if (!entry) return {};
    KeyState key = entry->state();
    if (key.seq > seq) key = state_after(life_of(key).states, seq);
    return key.revision > 0 ? std::optional(std::move(key)) : std::nullopt;
}

std::uint64_t Standings::next_change(const Standing& standing, std::uint64_t seq,
                                     std::uint64_t last) {
    const KeyState& key = standing.key;
    std::uint64_t end = last + 1;
    if (key.workspace == system_slug) {
        if (!key.is_identity() && !is_sign_in(key)) return end;
        if (std::exchange(followed_, {key.id, last}) != std::pair(key.id, last))
            admin_changes_ = admins_.changes(key.id, last);
        const auto next = admin_changes_.upper_bound(seq);
        return next == admin_changes_.end() ? end : *next;
    }
    const auto follow = [&](const auto& life) {
        const auto next = life.turns.upper_bound(seq);
        if (next != life.turns.end()) end = std::min(end, *next);
    };
    const ReadGuard reading = tables_.read();
    const WorkspaceState& workspace = *tables_.workspace(key.workspace).state.load();
    const auto follow_plan = [&](const std::string& slug) {
        const Plan* plan = workspace.plans.find(slug);
        if (plan && plan->seq > seq) follow(life_of(key.workspace, *plan));
    };
    if (workspace.seq > seq) follow(life_of(workspace));
    follow_plan(key.settings.plan);
    if (!standing.account) return end;
    const KeyState account = tables_.find_key(standing.account->id)->state();
    if (account.seq > seq) follow(life_of(account));
    // Until the account's next event, it has this plan and perhaps the one that it has scheduled.
    follow_plan(standing.account->settings.plan);
    follow_plan(standing.account->settings.next_plan);
    return end;
}

Plans Standings::plans_at(const WorkspaceState& workspace, const std::string& slug,
                          std::uint64_t seq) {
    const Plan* plan = workspace.plans.find(slug);
    if (!plan || plan->seq <= seq) return workspace.plans;
    return state_after(life_of(workspace.document.slug, *plan).states, seq);
}

const Standings::Life<KeyState>& Standings::life_of(const KeyState& key) {
    if (lives_.size() >= remembered_lives_max) lives_.clear();
    Life<KeyState>& life = lives_[key.id];
    if (life.seq >= key.seq) return life;
    life.seq = key.seq;
    KeyState then;
    for (const std::uint64_t seq : history_.key_events(key.id, 0, no_end, KeyEvents::life_cycle)) {
        const std::optional<PastEvent> past = read(seq);
        if (!past) break;
        replay_event(then, *past);
        if (imposed_terms(then) != imposed_terms(state_after(life.states, seq - 1)))
            life.turns.insert(seq);
        life.states.emplace(seq, then);
    }
    return life;
}

const Standings::Life<Plans>& Standings::life_of(const std::string& workspace, const Plan& plan) {
    Life<Plans>& life = plans_[{workspace, plan.slug}];
    if (life.seq >= plan.seq) return life;
    life.seq = plan.seq;
    Plans then;
    std::optional<std::vector<std::string>> scopes;
    for (const std::uint64_t seq : history_.plan_events(workspace, plan.slug, no_end)) {
        const std::optional<PastEvent> past = read(seq);
        if (!past) break;
        const auto& set = get<PlanSet>(past->event.body);
        if (std::exchange(scopes, set.after.scopes) != set.after.scopes) life.turns.insert(seq);
        evolve(then, set, seq, past->event.envelope.time);
        life.states.emplace(seq, then);
    }
    return life;
}

const Standings::Life<WorkspaceDocument>& Standings::life_of(const WorkspaceState& workspace) {
    Life<WorkspaceDocument>& life = rules_[workspace.document.slug];
    if (life.seq >= workspace.seq) return life;
    life.seq = workspace.seq;
    for (auto& change : history_.scope_rules(workspace.document.slug, life.seq)) {
        life.turns.insert(change.first);
        life.states.insert(std::move(change));
    }
    return life;
}

}}  // namespace keyledger::projections
