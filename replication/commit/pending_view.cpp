#include "replication/commit/pending_view.hpp"

#include "ledger/base/prefetch.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/rules/erasure.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/values/calendar.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t key_states_kept = 512;

// Clearing walks all buckets, so a table that one large batch has grown would slow small ones down.
template <class Map>
void clear_and_shrink(Map& map) {
    constexpr std::size_t buckets_kept = 256, sparse = 16;
    if (map.bucket_count() > buckets_kept && map.size() * sparse < map.bucket_count())
        map = Map();
    else
        map.clear();
}

}  // namespace

void PendingView::clear() {
    // The last batch has failed, or another leader has written since, and may have had the returns.
    if (next_seq_ != tables_.next_seq() || ledger_time_ != tables_.ledger_time()) carried_ = {};
    carried_.expire(tables_.ledger_time());
    history_.clear();
    clear_and_shrink(keys_);
    if (states_.size() > key_states_kept) states_.resize(key_states_kept);
    clear_and_shrink(uses_);
    clear_and_shrink(digests_);
    clear_and_shrink(unbuilt_);
    unapplied_.clear();
    sealed_ = nullptr;
    created_.clear();
    unindexed_.clear();
    by_term_.clear();
    new_customers_.clear();
    workspaces_.clear();
    leases_.clear();
    for (std::size_t i = 0; i < heads_.size(); ++i)
        heads_[i] = tables_.head(static_cast<StreamKind>(i));
    state_ = *tables_.state();
    stopped_edges_.clear();
    next_seq_ = tables_.next_seq();
    ledger_time_ = tables_.ledger_time();
    counted_ = false;
}

KeyState& PendingView::add_state(const KeyId& id) const {
    KeyState& state =
        keys_.size() < states_.size() ? states_[keys_.size()] : states_.emplace_back();
    if (keys_.size() + 2 < states_.size()) prefetch_object(states_[keys_.size() + 2]);
    [[maybe_unused]] const bool is_new = keys_.emplace(id, &state).second;
    assert(is_new);
    return state;
}

KeyUse& PendingView::counting(const KeyId& id) {
    return uses_.insert_or_assign(id, use(id)).first->second;
}

void PendingView::change_use(std::uint64_t, const KeyId& id, const UseChange& change) {
    change(counting(id));
}

void PendingView::set_quota_leases(const KeyId& id, QuotaLeases leases) {
    leases_[id] = std::move(leases);
}

void PendingView::end_quota_leases(const EdgeStopped& stopped) {
    evolve(leases_, stopped);
    stopped_edges_.insert(stopped.edge);
}

// It runs before the event is applied, while the key still has the leases that the event ends.
void PendingView::carry_leases(const Event& event) {
    if (const auto* returned = get_if<QuotaReturned>(&event.body)) carried_.remove(*returned);
    const auto* changed = get_if<KeyChanged>(&event.body);
    if (!changed || !changed->changes_quota()) return;
    QuotaLeases ended = quota_leases(changed->key), left = ended;
    evolve(left, *changed);
    if (!left.empty()) ended.clear();
    const KeyUse before = use(changed->key);
    KeyUse after = before;
    evolve(after, *key(changed->key), event);
    carried_.carry(changed->key, ended, before, after, event.envelope.time);
}

void PendingView::apply_erasure(std::uint64_t, const ErasedKey& erased) {
    evolve(const_cast<KeyState&>(*key(erased.key)).settings, erased);  // our own
}

// The key's newest event stays what it is until this one is there: all rows that it has of the key
// name the one before it.
void PendingView::count(const UseRow& row) {
    const auto& quota = key(row.key)->quota();
    KeyUse& use = counting(row.key);
    evolve(use, row, quota ? &*quota : nullptr, use.last_seq);
    counted_ = true;
}

void PendingView::apply_uses(const Event& event, const KeysUsed& used) {
    if (is_sealed(event) && unapplied_.add_last(*sealed_)) return;
    const std::uint64_t seq = event.envelope.seq;
    const bool counted = std::exchange(counted_, false);
    for (const UseRow& row : used.rows) {
        KeyUse& use = counting(row.key);
        if (counted) {
            use.last_seq = seq;
            continue;
        }
        // The rows of a flush state what they take: no need to look at the key.
        const QuotaLimit* quota =
            used.flush.number == 0 ? quota_spent_by(used, *key(row.key)) : nullptr;
        evolve(use, row, quota, seq);
    }
}

KeyState& PendingView::with_plan(KeyState& key) const {
    if (needs_plan(key)) resolve_plan(key, workspace(key.workspace)->plans);
    return key;
}

void PendingView::apply_workspace(const Event& event, const std::string& slug) {
    const WorkspaceState* before = workspace(slug);
    evolve(workspaces_.try_emplace(slug, before ? *before : WorkspaceState{}).first->second, event);
}

void PendingView::apply_plan_event(const Event& event, const PlanSet& set) {
    const Envelope& envelope = event.envelope;
    apply_workspace(event, envelope.workspace);
    for (const auto& [id, state] : keys_) with_plan(*state);
    if (!set.recounts()) return;
    each_key(envelope.workspace, [&](const KeyState& state) {
        if (!is_recounted(state, set)) return;
        const KeyUse before = use(state.id);
        KeyUse after = before;
        evolve(after, state, set, envelope.time);
        carried_.carry(state.id, quota_leases(state.id), before, after, envelope.time);
        if (!quota_leases(state.id).empty()) leases_[state.id].clear();
        if (after != before) uses_.insert_or_assign(state.id, after);
    });
}

void PendingView::apply_created(const Event& event, const KeyCreated& created, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    if (is_sealed(event))
        unbuilt_.emplace(created.key, sealed_->size() - 1);
    else
        with_plan(add_state(created.key) = born(envelope, created, leaf));
    uses_.emplace(created.key, KeyUse{}).first->second.last_seq = envelope.seq;
    digests_[created.digest] = created.key;
    created_.push_back(created.key);
    unindexed_.push_back(created.key);
    if (created.settings.customer_since)
        new_customers_.emplace(created.settings.owner.value, created.key);
}

void PendingView::apply_life_cycle(const Event& event, const KeyId& id, const Digest& leaf) {
    const auto* changed = get_if<KeyChanged>(&event.body);
    if (changed && (changed->has(Setting::owner) || changed->has(Setting::account) ||
                    changed->has(Setting::plan)))
        unindexed_.push_back(id);
    KeyState& state = const_cast<KeyState&>(*key(id));  // our own
    evolve(counting(id), state, event);
    evolve(state, event, leaf);
    with_plan(state);
    if (state.is_customer()) new_customers_.emplace(state.settings.owner, state.id);
    digests_[state.secrets.back().digest] = id;
    if (const auto* rehashed = get_if<KeyRehashed>(&event.body)) digests_[rehashed->digest] = id;
}

void PendingView::apply_last(const std::vector<SealedEvent>& events) {
    sealed_ = &events;
    history_.follow(events);
    apply(events.back().event, events.back().leaf);
}

void PendingView::apply(const Event& event, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    carry_leases(event);
    history_.note(event);
    apply_event(state_, *this, event, leaf, ledger_time_);
    heads_[static_cast<std::size_t>(envelope.stream.kind)] = {envelope.stream_revision, leaf};
    next_seq_ += 1;
    ledger_time_ = envelope.time;
}

// How the pending view answers what a command asks.

StreamHead PendingView::head(const Stream& stream) const {
    if (stream.kind != StreamKind::key) return heads_[static_cast<std::size_t>(stream.kind)];
    const KeyState* state = key(stream.key);
    return state ? StreamHead{state->revision, state->head} : StreamHead{};
}

const WorkspaceState* PendingView::workspace(std::string_view slug) const {
    const auto found = workspaces_.find(slug);
    if (found != workspaces_.end()) return &found->second;
    const WorkspaceEntry* entry = tables_.find_workspace(slug);
    return entry ? entry->state.load() : nullptr;
}

const KeyState* PendingView::key(const KeyId& id) const {
    const auto found = keys_.find(id);
    if (found != keys_.end()) return found->second;
    if (const auto unbuilt = unbuilt_.find(id); unbuilt != unbuilt_.end()) {
        const auto& [event, leaf] = (*sealed_)[unbuilt->second];
        const auto& created = get<KeyCreated>(event.body);
        return &with_plan(add_state(id) = born(event.envelope, created, leaf));
    }
    const KeyEntry* entry = tables_.find_key(id);
    if (!entry) return nullptr;
    KeyState& state = add_state(id);
    entry->read(state);
    // The tables have resolved its plan, which only a pending change of a workspace can outdate.
    return workspaces_.empty() ? &state : &with_plan(state);
}

const KeyState* PendingView::key_of_digest(const Digest& digest) const {
    const auto found = digests_.find(digest);
    if (found != digests_.end()) return key(found->second);
    const KeyEntry* entry = tables_.find_digest(digest);
    return entry ? key(entry->id) : nullptr;
}

std::string_view PendingView::workspace_of_key(const KeyId& id) const {
    if (const KeyEntry* entry = tables_.find_key(id)) return entry->workspace.slug;
    const KeyState* created = key(id);
    return created ? std::string_view(created->workspace) : std::string_view();
}

bool PendingView::serves_while_stale() const {
    for (const WorkspaceEntry& entry : tables_.workspaces())
        if (workspace(entry.slug)->document.on_stale == OnStale::serve) return true;
    return std::ranges::any_of(workspaces_, [](const auto& pending) {
        return pending.second.document.on_stale == OnStale::serve;
    });
}

KeyUse PendingView::use(const KeyId& id) const {
    const auto found = uses_.find(id);
    KeyUse use = found != uses_.end() ? found->second : tables_.find_key(id)->use();
    unapplied_.catch_up(id, use);
    return use;
}

void PendingView::expect_uses(std::span<const UseRow> rows) const {
    give_way();
    tables_.expect_uses(rows);
}

void PendingView::expect_keys(std::span<const KeyId> ids) const {
    give_way();
    tables_.expect_keys(ids.first(std::min(ids.size(), uses_expected_at_once)));
}

const KeyState& PendingView::peek_key(const KeyId& id, KeyState& room) const {
    const KeyEntry* entry = tables_.find_key(id);
    return entry ? latest(*entry, room) : *key(id);
}

const QuotaLeases& PendingView::quota_leases(const KeyId& id) const {
    const auto found = leases_.find(id);
    if (found != leases_.end()) return found->second;
    if (stopped_edges_.empty()) return tables_.quota_leases(id);
    QuotaLeases& leases = leases_[id] = tables_.quota_leases(id);
    std::erase_if(
        leases, [&](const QuotaLease& one) { return stopped_edges_.contains(one.holder.node); });
    return leases;
}

const KeyState& PendingView::latest(const KeyEntry& committed, KeyState& room) const {
    const auto pending = keys_.find(committed.id);
    if (pending != keys_.end()) return *pending->second;
    committed.read(room);
    return workspaces_.empty() ? room : with_plan(room);
}

void PendingView::each_key(std::string_view workspace,
                           const std::function<void(const KeyState&)>& visit) const {
    if (const WorkspaceEntry* entry = tables_.find_workspace(workspace)) {
        KeyState room;
        for (const KeyEntry* committed : entry->keys)
            if (!tables_.is_spilled(*committed)) visit(latest(*committed, room));
    }
    for (const KeyId& id : created_) {
        const KeyState& state = *key(id);
        if (state.workspace == workspace) visit(state);
    }
}

bool PendingView::any_candidate(std::string_view workspace, const Term& term,
                                const KeyPredicate& holds) const {
    for (const KeyId& id : std::exchange(unindexed_, {})) {
        const KeySettings& settings = key(id)->settings;
        by_term_[{TermField::owner, tidied(settings.owner)}].insert(id);
        if (settings.account) by_term_[{TermField::account, to_text(*settings.account)}].insert(id);
        if (!settings.plan.empty()) by_term_[{TermField::plan, settings.plan}].insert(id);
    }
    const std::set<KeyId> none;
    const auto found = by_term_.find({term.field, term.values.front()});
    const std::set<KeyId>& pending = found == by_term_.end() ? none : found->second;
    const WorkspaceEntry* entry = tables_.find_workspace(workspace);
    KeyState room;
    const auto holds_at = [&](std::size_t place) {
        const KeyEntry& committed = *entry->keys[place];
        return !pending.contains(committed.id) && holds(latest(committed, room));
    };
    return (entry && any_place_with(tables_, *entry, term, holds_at)) ||
           std::ranges::any_of(pending, [&](const KeyId& id) { return holds(*key(id)); });
}

bool PendingView::any_key_of_owner(std::string_view workspace, std::string_view owner,
                                   const KeyPredicate& holds) const {
    if (owner.empty()) return LedgerView::any_key_of_owner(workspace, owner, holds);
    return any_candidate(workspace, owner_term(owner), [&](const KeyState& key) {
        return key.workspace == workspace && tidied(key.settings.owner) == owner && holds(key);
    });
}

bool PendingView::any_key_in(const KeyState& account, const KeyPredicate& holds) const {
    return any_candidate(account.workspace, account_term(account.id), [&](const KeyState& key) {
        return key.settings.account == account.id && holds(key);
    });
}

bool PendingView::any_key_on_plan(std::string_view workspace, std::string_view slug,
                                  const KeyPredicate& holds) const {
    const Term term{TermField::plan, {std::string(slug)}};
    return any_candidate(workspace, term, [&](const KeyState& key) {
        return key.workspace == workspace && key.settings.plan == slug && holds(key);
    });
}

const KeyState* PendingView::customer(std::string_view workspace, std::string_view owner) const {
    if (owner.empty()) return nullptr;
    // This batch may have erased it.
    const auto matches = [&](const KeyState* state) {
        return state->workspace == workspace && state->settings.owner == owner;
    };
    for (auto [one, end] = new_customers_.equal_range(owner); one != end; ++one)
        if (matches(key(one->second))) return key(one->second);
    const WorkspaceEntry* entry = tables_.find_workspace(workspace);
    const KeyEntry* committed = entry ? tables_.find_customer(*entry, owner) : nullptr;
    return committed && matches(key(committed->id)) ? key(committed->id) : nullptr;
}

bool PendingView::has_customers_in(std::string_view workspace) const {
    const WorkspaceEntry* entry = tables_.find_workspace(workspace);
    return (entry != nullptr && entry->customers.size() > 0) ||
           std::ranges::any_of(new_customers_, [&](const auto& customer) {
               return workspace_of_key(customer.second) == workspace;
           });
}

PlanUsers PendingView::plan_users(std::string_view workspace, std::string_view slug) const {
    const WorkspaceEntry* entry = tables_.find_workspace(workspace);
    PlanUsers users = entry ? entry->plan_counts.of(slug) : PlanUsers{};
    const auto add = [&](const KeyState& state, std::int64_t sign) {
        if (state.workspace == workspace && names_plan(state.settings, slug))
            users.count(state, sign);
    };
    for (const KeyId& id : created_) key(id);  // brings them into `keys_`
    for (const auto& [id, state] : keys_) {
        if (const KeyEntry* committed = tables_.find_key(id)) add(committed->state(), -1);
        add(*state, 1);
    }
    return users;
}

void PendingView::each_person(const std::string& metadata,
                              const std::function<void(const KeyState&)>& visit) const {
    // These calls bring the candidates into `keys_`, which has all that the batch has changed.
    for (const KeyId& id : tables_.identities().people_with(metadata)) key(id);
    for (const KeyId& id : created_) key(id);
    // By position, since `visit` may ask for more keys.
    for (std::size_t i = 0; i < keys_.size(); ++i) {
        const KeyState& state = states_[i];
        if (state.origin == Origin::person && state.settings.metadata == metadata) visit(state);
    }
}

// A key that the batch itself creates has no window yet: nobody can have used it.
RateCell* PendingView::rate_cell(const RateId& id) const {
    const KeyEntry* entry = tables_.find_key(id.key);
    return entry ? &entry->rate_cell(id.counter) : nullptr;
}

std::uint32_t PendingView::rate_taken(const RateId& id, const RateLimit& limit,
                                      Timestamp now) const {
    const RateCell* cell = rate_cell(id);
    return cell ? limit.limit - cell->remaining(limit, now) : 0;
}

bool PendingView::take_rate(const RateId& id, const RateLimit& limit, Timestamp now,
                            std::uint32_t weight) {
    RateCell* cell = rate_cell(id);
    return !cell || cell->take(limit, now, weight).has_value();
}

void PendingView::return_rate(const RateId& id, const RateLimit& limit, Timestamp now,
                              std::uint32_t weight) {
    if (RateCell* cell = rate_cell(id)) cell->give_back(limit, now, weight);
}

std::optional<Timestamp> PendingView::end_in_calendar(const QuotaLimit& quota,
                                                      Timestamp now) const {
    const auto end = calendar_end(quota.unit, quota.time_zone, now, quota.anchor);
    if (!end) unknown_zones_.insert(quota.time_zone);
    return end;
}

}}  // namespace keyledger::replication
