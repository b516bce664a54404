#include "replication/commit/pending_view.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/erasure.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/values/calendar.hpp"
#include "projections/history/former_quota.hpp"
#include "projections/history/open_leases.hpp"
#include "projections/history/spent_credits.hpp"
#include "projections/history/stored_keys.hpp"
#include "projections/history/unrefunded_units.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/statement_rows.hpp"
#include "projections/tables/index_feed.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <cassert>
#include <limits>
#include <type_traits>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

// Clearing walks all buckets, so a table that one large batch has grown would slow small ones down.
template <class Map>
void clear_and_shrink(Map& map) {
    constexpr std::size_t buckets_kept = 256, sparse = 16;
    if (map.bucket_count() > buckets_kept && map.size() * sparse < map.bucket_count())
        map = Map();
    else
        map.clear();
}

UnitsQuestion all_units_of(const KeyState& key, Timestamp since) {
    return {.key = key.id,
            .since = std::max(since, bucket_start(key.created_at, BucketWidth::day)),
            .enough = quota_limit_max};
}

}  // namespace

void PendingView::clear() {
    // The last batch has failed, or another leader has written since, and may have had the returns.
    if (next_seq_ != tables_.next_seq() || ledger_time_ != tables_.ledger_time()) carried_ = {};
    carried_.expire(tables_.ledger_time());
    returned_.clear();
    departures_.clear();
    clear_and_shrink(keys_);
    clear_and_shrink(uses_);
    clear_and_shrink(digests_);
    clear_and_shrink(unbuilt_);
    unapplied_.clear();
    sealed_ = nullptr;
    refunded_.clear();
    created_.clear();
    unindexed_.clear();
    by_term_.clear();
    new_customers_.clear();
    workspaces_.clear();
    flushes_.clear();
    leases_.clear();
    runs_.clear();
    for (std::size_t i = 0; i < heads_.size(); ++i)
        heads_[i] = tables_.head(static_cast<StreamKind>(i));
    nodes_ = tables_.nodes();
    formats_ = tables_.formats();
    retention_ = tables_.retention();
    webhooks_ = tables_.webhooks();
    reviews_ = tables_.reviews();
    identity_ = tables_.identity();
    edges_ = tables_.edges();
    edge_progress_.clear();
    stopped_edges_.clear();
    log_key_ = tables_.log_key();
    posted_seq_ = 0;
    next_seq_ = tables_.next_seq();
    ledger_time_ = tables_.ledger_time();
    counted_ = false;
}

KeyUse& PendingView::counting(const KeyId& id) {
    return uses_.insert_or_assign(id, use(id)).first->second;
}

void PendingView::on_lease(const KeyId& id, const auto&... fact) {
    evolve(leases_.try_emplace(id, quota_leases(id)).first->second, fact...);
}

void PendingView::end_leases(const Event& event, const KeyChanged& changed) {
    if (!changed.changes_quota()) return;
    QuotaLeases ended = quota_leases(changed.key);
    on_lease(changed.key, changed);
    if (!quota_leases(changed.key).empty()) ended.clear();
    const KeyUse before = use(changed.key);
    KeyUse after = before;
    evolve(after, *key(changed.key), event);
    carried_.carry(changed.key, ended, before, after, event.envelope.time);
}

void PendingView::on_return(const QuotaReturned& returned) {
    on_lease(returned.of_key, returned);
    evolve(counting(returned.of_key), returned);
    carried_.remove(returned);
    returned_.push_back(returned);
}

void PendingView::on_member(const auto& fact) {
    auto nodes = std::make_shared<MemberNodes>(*nodes_);
    evolve(*nodes, fact);
    nodes_ = std::move(nodes);
}

void PendingView::on_formats(const auto& fact) {
    auto formats = std::make_shared<NodeFormats>(*formats_);
    evolve(*formats, fact, *nodes_);
    formats_ = std::move(formats);
}

void PendingView::raise_format(const Event& event) {
    if (format_of(event.body) > std::max(quota_leases_format, formats_->agreed)) on_formats(event);
}

void PendingView::on_erasure(const ValuesErased& erased) {
    for (const ErasedKey& one : erased.keys)
        if (one.lost != 0) evolve(const_cast<KeyState&>(*key(one.key)).settings, one);  // our own
}

void PendingView::on_identity(std::uint64_t seq, const IdentitySet& set) {
    auto identity = std::make_shared<IdentityState>(*identity_);
    evolve(*identity, seq, set);
    identity_ = std::move(identity);
}

void PendingView::on_webhook(const Envelope& envelope, const WebhookSet& set) {
    auto webhooks = std::make_shared<Webhooks>(*webhooks_);
    evolve(*webhooks, envelope, set);
    webhooks_ = std::move(webhooks);
}

void PendingView::on_edges(const Envelope& envelope, const auto& fact) {
    auto edges = std::make_shared<Edges>(*edges_);
    evolve(*edges, envelope, fact);
    edges_ = std::move(edges);
    if constexpr (std::is_same_v<decltype(fact), const EdgeStopped&>) {
        evolve(leases_, fact);
        stopped_edges_.insert(fact.edge);
    }
}

void PendingView::on_reports(const Envelope& envelope, const UsageReported& reported) {
    for (const ReportHeader& report : reported.reports) {
        const EdgeRunId run{report.edge, report.boot};
        evolve(edge_progress_.try_emplace(run, edge_progress(run)).first->second, envelope, report);
    }
}

void PendingView::on_retention(const Envelope& envelope, const auto& fact) {
    if constexpr (std::is_same_v<decltype(fact), const ValuesErased&>) on_erasure(fact);
    if constexpr (std::is_same_v<decltype(fact), const ErasureFinished&>) {
        if (edges_->running.contains(fact.node)) return on_edges(envelope, fact);
    }
    auto retention = std::make_shared<RetentionState>(*retention_);
    evolve(*retention, envelope, fact);
    retention_ = std::move(retention);
}

void PendingView::on_run(const Event& event) {
    if (const auto* start = std::get_if<LedgerStarted>(&event.body)) {
        runs_[start->node] = {.boot = start->boot, .last_counted = event.envelope.time};
    } else if (const auto* stop = std::get_if<LedgerStopped>(&event.body)) {
        Run run = last_run(stop->node).value_or(Run{.boot = stop->boot});
        run.stopped = true;
        runs_[stop->node] = run;
    }
}

// The key's newest event stays what it is until this one is there: all rows that it has of the key
// name the one before it.
void PendingView::count(const UseRow& row) {
    const auto& quota = key(row.key)->quota();
    KeyUse& use = counting(row.key);
    evolve(use, row, quota ? &*quota : nullptr, use.last_seq);
    counted_ = true;
}

void PendingView::on_uses(const KeysUsed& used, std::uint64_t seq) {
    const bool counted = std::exchange(counted_, false);
    for (const UseRow& row : used.rows) {
        KeyUse& use = counting(row.key);
        if (row.refunded > 0 && (row.billed || &row == &used.rows.front()))
            refunded_[row.key] += row.refunded;
        if (counted) {
            use.last_seq = seq;
            continue;
        }
        // The rows of a flush state what they take: no need to look at the key.
        const QuotaLimit* quota =
            used.flush.number == 0 ? quota_spent_by(used, *key(row.key)) : nullptr;
        evolve(use, row, quota, seq);
    }
    if (used.flush.number != 0) flushes_[{used.flush.node, used.flush.boot}] = used.flush.number;
}

KeyState& PendingView::with_plan(KeyState& key) const {
    if (needs_plan(key)) resolve_plan(key, workspace(key.workspace)->plans);
    return key;
}

void PendingView::on_plan(const Envelope& envelope, const PlanSet& set) {
    for (auto& [id, state] : keys_) with_plan(state);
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

void PendingView::on_created(const Envelope& envelope, const KeyCreated& created) {
    uses_.emplace(created.key, KeyUse{}).first->second.last_seq = envelope.seq;
    digests_[created.digest] = created.key;
    created_.push_back(created.key);
    unindexed_.push_back(created.key);
    if (created.settings.customer_since)
        new_customers_.emplace(created.settings.owner.value, created.key);
}

void PendingView::apply(const Event& event, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    const auto on_workspace = [&](const std::string& slug) {
        const WorkspaceState* before = workspace(slug);
        WorkspaceState& state =
            workspaces_.try_emplace(slug, before ? *before : WorkspaceState{}).first->second;
        evolve(state, event);
    };
    const auto on_key = [&](const auto& body) {
        if (const auto* changed = std::get_if<KeyChanged>(&event.body)) {
            end_leases(event, *changed);
            if (changed->has(Setting::owner) || changed->has(Setting::account))
                unindexed_.push_back(body.key);
        }
        KeyState& state = const_cast<KeyState&>(*key(body.key));  // our own
        evolve(counting(body.key), state, event);
        evolve(state, event, leaf);
        with_plan(state);
        if (state.is_customer()) new_customers_.emplace(state.settings.owner, state.id);
        digests_[state.secrets.back().digest] = body.key;
        if (const auto* rehashed = std::get_if<KeyRehashed>(&event.body))
            digests_[rehashed->digest] = body.key;
    };
    std::visit(Overloaded{
                   [&](const WorkspaceCreated& e) { on_workspace(e.document.slug); },
                   [&](const WorkspaceChanged& e) { on_workspace(e.after.slug); },
                   [&](const KeyCreated& e) {
                       with_plan(keys_.emplace(e.key, born(envelope, e, leaf)).first->second);
                       on_created(envelope, e);
                   },
                   [&](const KeysUsed& e) { on_uses(e, envelope.seq); },
                   [&](const LedgerStarted& e) {
                       on_run(event);
                       on_formats(e);
                   },
                   [&](const LedgerStopped&) { on_run(event); },
                   [&](const NodeAdded& e) { on_member(e); },
                   [&](const NodeRemoved& e) {
                       on_member(e);
                       on_formats(e);
                   },
                   [&](const QuotaLeased& e) {
                       on_lease(e.of_key, e, envelope.time);
                       evolve(counting(e.of_key), e);
                   },
                   [&](const QuotaReturned& e) { on_return(e); },
                   [&](const TokenKeySet&) { on_workspace(std::string(system_slug)); },
                   [&](const PlanSet& e) {
                       on_workspace(envelope.workspace);
                       on_plan(envelope, e);
                   },
                   [&](const LogKeyRotated& e) { log_key_ = e.after; },
                   [](const OneOf<FormatRaised, SettingsStated> auto&) {},
                   [&](const StatementsPosted&) { posted_seq_ = envelope.seq; },
                   [&](const IdentitySet& e) { on_identity(envelope.seq, e); },
                   [&](const WebhookSet& e) { on_webhook(envelope, e); },
                   [&](const OfReview auto&) { reviews_ = reviews_after(*reviews_, event); },
                   [&](const OfEdges auto& e) { on_edges(envelope, e); },
                   [&](const UsageReported& e) { on_reports(envelope, e); },
                   [&](const OfRetention auto& e) { on_retention(envelope, e); },
                   [&](const OfOneKey auto& e) { on_key(e); },
                   // These change no key and no workspace.
                   [](const RequestAnswered&) {},
                   [](const OneOf<UsageGap, HistoryRead, StreamHeadsSealed, TablesDigest,
                                  NoticeRaised, DeliveriesStated, FeedSealed,
                                  EventRemoved> auto&) {},
               },
               event.body);
    advance(event, leaf);
}

void PendingView::apply_last(const std::vector<SealedEvent>& events) {
    const Event& event = events.back().event;
    const Digest& leaf = events.back().leaf;
    sealed_ = &events;
    if (unapplied_.add_last(events)) {
        const auto& used = std::get<KeysUsed>(event.body);
        flushes_[{used.flush.node, used.flush.boot}] = used.flush.number;
        return advance(event, leaf);
    }
    const auto* created = std::get_if<KeyCreated>(&event.body);
    if (!created) return apply(event, leaf);
    unbuilt_.emplace(created->key, events.size() - 1);
    on_created(event.envelope, *created);
    advance(event, leaf);
}

void PendingView::advance(const Event& event, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    raise_format(event);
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
    if (found != keys_.end()) return &found->second;
    if (const auto unbuilt = unbuilt_.find(id); unbuilt != unbuilt_.end()) {
        const auto& [event, leaf] = (*sealed_)[unbuilt->second];
        const auto& created = std::get<KeyCreated>(event.body);
        return &with_plan(keys_.emplace(id, born(event.envelope, created, leaf)).first->second);
    }
    const KeyEntry* entry = tables_.find_key(id);
    if (!entry) return nullptr;
    KeyState& state = keys_.emplace(id, entry->state()).first->second;
    // The tables have resolved its plan, which only a pending change of a workspace can outdate.
    return workspaces_.empty() ? &state : &with_plan(state);
}

std::optional<Envelope> PendingView::envelope(std::uint64_t seq) const {
    if (sealed_ && seq >= tables_.next_seq() && seq - tables_.next_seq() < sealed_->size())
        return (*sealed_)[seq - tables_.next_seq()].event.envelope;
    const std::optional<StoredEvent> stored =
        seq <= tables_.applied() ? log_.read(seq) : std::nullopt;
    std::optional<Event> event = stored ? decode(stored->leaf, stored->personal) : std::nullopt;
    return event ? std::optional(std::move(event->envelope)) : std::nullopt;
}

std::optional<Timestamp> PendingView::former_quota(const KeyId& id, const QuotaLimit& quota,
                                                   Timestamp start, std::uint64_t end) const {
    const History history(log_, tables_.use_tail());
    return find_former_quota(history, id, quota, start, std::min(end, tables_.next_seq()));
}

std::optional<std::vector<Event>> PendingView::life_cycle(const KeyId& id) const {
    const History history(log_, tables_.use_tail());
    auto events = StoredKeys(tables_, &history).life_cycle(id, tables_.next_seq());
    if (!events || !sealed_ || key(id)->seq < tables_.next_seq()) return events;
    for (const SealedEvent& pending : *sealed_)
        if (pending.event.envelope.stream.key == id) events->push_back(pending.event);
    return events;
}

// The changes of this batch appear as one.
std::optional<PastChanges> PendingView::changes_since(const KeyId& id, LedgerMoment since) const {
    const KeyEntry* entry = tables_.find_key(id);
    if (!entry || key(id)->seq < since.seq) return PastChanges();
    const History history(log_, tables_.use_tail());
    auto changes = StoredKeys(tables_, &history).changes_since(id, since);
    KeyChanged pending = difference(entry->state().settings, key(id)->settings);
    if (changes && pending.changed != 0)
        changes->insert(changes->begin(), PastChange{key(id)->seq, std::move(pending)});
    return changes;
}

const KeyState* PendingView::key_of_digest(const Digest& digest) const {
    const auto found = digests_.find(digest);
    if (found != digests_.end()) return key(found->second);
    const KeyEntry* entry = tables_.find_digest(digest);
    return entry ? key(entry->id) : nullptr;
}

std::string_view PendingView::workspace_of_key(const KeyId& id) const {
    const KeyEntry* entry = tables_.find_key(id);
    return entry ? std::string_view(entry->workspace.slug) : LedgerView::workspace_of_key(id);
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
    tables_.expect_keys(ids);
}

const KeyState& PendingView::peek_key(const KeyId& id, KeyState& room) const {
    const KeyEntry* entry = tables_.find_key(id);
    return entry ? latest(*entry, room) : *key(id);
}

std::uint64_t PendingView::seq_at(Timestamp time) const {
    const History history(log_, tables_.use_tail(), &tables_.event_index());
    return history.seq_at(time, tables_.applied()).value_or(0);
}

namespace {

// The newest first. A flush of checks can't wait for a repair, so this looks up one revision after
// the other: a scan would begin in the oldest file, and find nothing if that one is damaged.
std::vector<KeyChanged> changes_after(const History& history, const KeyState& key, Timestamp time) {
    std::vector<KeyChanged> changes;
    for (std::uint64_t revision = key.revision; revision > 1; --revision) {
        const auto seq = history.log().row(Family::streams, stream_row_key(key.id, revision));
        std::optional<PastEvent> past = seq ? history.event(load_u64(*seq)) : std::nullopt;
        if (!past || past->event.envelope.time <= time) break;
        if (auto* changed = std::get_if<KeyChanged>(&past->event.body))
            changes.push_back(std::move(*changed));
    }
    return changes;
}

}  // namespace

// Whether the move is part of an adoption that came with an opening bill.
bool PendingView::bills_earlier_use(const KeyChanged& move) const {
    if (move.has(Setting::owner) || !move.after.account) return false;
    if (move.before.account && !is_shared_account(*key(*move.before.account))) return false;
    const KeyState& account = *key(*move.after.account);
    return account.is_customer() && (account.settings.customer_since != account.created_at ||
                                     (move.changed & limit_settings) != 0);
}

// A change in this batch came after every check, because no node has seen it yet.
std::optional<KeyId> PendingView::account_at(const KeyId& id, Timestamp time) const {
    const KeyEntry* entry = tables_.find_key(id);
    if (!entry) return key(id)->settings.account;
    std::optional<KeyId> account = key(id)->settings.account;
    std::optional<KeyId> adopter;
    const auto undo = [&](const KeyChanged& changed) {
        if (changed.has(Setting::account)) account = changed.before.account;
        if (changed.has(Setting::account) || changed.has(Setting::owner))
            adopter = bills_earlier_use(changed) ? changed.after.account : std::nullopt;
    };
    undo(difference(entry->state().settings, key(id)->settings));
    const History history(log_, tables_.use_tail());
    for (const KeyChanged& changed : changes_after(history, entry->state(), time)) undo(changed);
    // The opening bill lacks the checks that weren't recorded yet.
    return adopter ? adopter : account;
}

// Of the changes in this batch, nodes can have foreseen only the start of a next plan.
std::optional<QuotaLimit> PendingView::quota_at(const KeyId& id, Timestamp time) const {
    const KeyEntry* entry = tables_.find_key(id);
    const KeyState committed = entry ? entry->state() : KeyState{};
    if (!entry || is_next_plan_due(committed, time)) return key(id)->quota();
    std::optional<QuotaLimit> quota = committed.quota();
    const History history(log_, tables_.use_tail());
    for (const KeyChanged& changed : changes_after(history, committed, time))
        if (changed.changes_quota() && changed.effective_at.value_or(Timestamp::max()) > time)
            quota = changed.quota_before();
    return quota;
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

bool PendingView::has_returned(const KeyId& id, const LeaseTag& run, std::uint64_t after) const {
    const auto is_of_run = [&](const QuotaReturned& returned) {
        return returned.of_key == id && returned.holder.is_same_run(run);
    };
    const History history(log_, tables_.use_tail());
    for (const std::uint64_t seq : lease_events(log_, id, {after + 1, next_seq_}, SIZE_MAX)) {
        const std::optional<PastEvent> read = history.event(seq);
        if (!read) return true;
        const auto* returned = std::get_if<QuotaReturned>(&read->event.body);
        if (returned && is_of_run(*returned)) return true;
    }
    return std::ranges::any_of(returned_, is_of_run);
}

const KeyState& PendingView::latest(const KeyEntry& committed, KeyState& room) const {
    const auto pending = keys_.find(committed.id);
    if (pending != keys_.end()) return pending->second;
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
        add(state, 1);
    }
    return users;
}

void PendingView::each_person(const std::string& metadata,
                              const std::function<void(const KeyState&)>& visit) const {
    // These calls bring the candidates into `keys_`, which has all that the batch has changed.
    for (const KeyId& id : tables_.identities().people_with(metadata)) key(id);
    for (const KeyId& id : created_) key(id);
    for (const auto& [id, state] : keys_)
        if (state.origin == Origin::person && state.settings.metadata == metadata) visit(state);
}

BookMarks PendingView::book_marks() const {
    BookMarks marks = stored_book_marks(log_, tables_.next_seq());
    if (posted_seq_ != 0) marks.posted_seq = posted_seq_;
    return marks;
}

EdgeProgress PendingView::edge_progress(const EdgeRunId& run) const {
    const EdgeRun* known = edges_->find_run(run);
    if (!known || known->state == EdgeRunState::stopped) return {};
    const auto pending = edge_progress_.find(run);
    if (pending != edge_progress_.end()) return pending->second;
    EdgeProgress progress = tables_.edge_progress(run);
    // The run may have started in this batch.
    progress.last_counted = std::max(progress.last_counted, known->started);
    return progress;
}

std::uint64_t PendingView::last_flush(std::uint64_t node, std::uint64_t boot) const {
    if (const EdgeRun* run = edges_->find_run({node, boot})) {
        return run->state == EdgeRunState::stopped ? std::numeric_limits<std::uint64_t>::max()
                                                   : edge_progress(run->id()).last_report;
    }
    const auto pending = flushes_.find({node, boot});
    if (pending != flushes_.end()) return pending->second;
    const auto run = tables_.runs().find(node);
    if (run == tables_.runs().end() || boot > run->second.boot) return 0;
    // A flush of an earlier start comes too late: its gap has been stated.
    return boot < run->second.boot ? std::numeric_limits<std::uint64_t>::max()
                                   : run->second.last_flush;
}

std::optional<LedgerView::Run> PendingView::last_run(std::uint64_t node) const {
    if (const EdgeRun* run = edges_->newest_run(node)) {
        return Run{.boot = run->boot,
                   .last_counted = edge_progress(run->id()).last_counted,
                   .stopped = run->state != EdgeRunState::running};
    }
    if (const auto pending = runs_.find(node); pending != runs_.end()) return pending->second;
    const auto run = tables_.runs().find(node);
    if (run == tables_.runs().end()) return {};
    const auto& [boot, last_flush, last_counted, stopped] = run->second;
    return Run{.boot = boot, .last_counted = last_counted, .stopped = stopped};
}

// A key that the batch itself creates has no window yet: nobody can have used it.
const RateCell* PendingView::rate_cell(const KeyId& id) const {
    const KeyEntry* entry = tables_.find_key(id);
    return entry ? &entry->rate : nullptr;
}

bool PendingView::rate_open(const KeyId& id, const RateLimit& limit, Timestamp now) const {
    const RateCell* cell = rate_cell(id);
    return !cell || cell->open(limit, now);
}

std::uint32_t PendingView::rate_taken(const KeyId& id, const RateLimit& limit,
                                      Timestamp now) const {
    const RateCell* cell = rate_cell(id);
    return cell ? limit.limit - cell->remaining(limit, now) : 0;
}

bool PendingView::take_rate(const KeyId& id, const RateLimit& limit, Timestamp now) {
    const RateCell* cell = rate_cell(id);
    return !cell || const_cast<RateCell*>(cell)->take(limit, now).has_value();
}

void PendingView::return_rate(const KeyId& id, const RateLimit& limit, Timestamp now) {
    if (const KeyEntry* entry = tables_.find_key(id)) entry->rate.give_back(limit, now);
}

BilledUse PendingView::pending_use(const UnitsQuestion& question) const {
    BilledUse sum;
    const std::uint64_t first = tables_.next_seq();
    for (std::uint64_t seq = use(question.key).last_seq; sealed_ && seq >= first;) {
        const Event& event = sealed_->at(seq - first).event;
        --seq;
        const auto* used = std::get_if<KeysUsed>(&event.body);
        if (!used) continue;
        for (const UseRow& row : used->rows) {
            if (row.key != question.key) continue;
            seq = std::min(seq, row.prev_seq);
            const bool is_charge =
                used->is_charge() && &row == used->rows.data() && event.envelope.command_events > 0;
            if (row.last < question.since || !(is_charge || row.is_valid_check())) continue;
            sum.checks += row.count;
            sum.units += row.cost;
        }
    }
    return sum;
}

std::uint64_t PendingView::allowed_checks(const UnitsQuestion& question) const {
    return find_allowed_checks(History(log_, tables_.use_tail()), question) +
           pending_use(question).checks;
}

std::uint64_t PendingView::unrefunded_units(const UnitsQuestion& question) const {
    const KeyEntry* entry = tables_.find_key(question.key);
    if (!entry) return 0;
    if (question.in_account && entry->state().settings.account != key(entry->id)->settings.account)
        return 0;
    const auto found = refunded_.find(question.key);
    const std::uint64_t pending = found == refunded_.end() ? 0 : found->second;
    UnitsQuestion wider = question;
    wider.enough += pending;
    const History history(log_, tables_.use_tail());
    const bool is_plain_account = entry->record().is_account() && !entry->state().is_customer();
    std::uint64_t units = is_plain_account
                              ? find_unrefunded_charges(history, tables_.event_index(), wider)
                              : find_unrefunded_units(history, wider);
    // An opening bill is the last chance for the uses in this batch.
    if (is_plain_account || question.with_owner) units += pending_use(question).units;
    return std::min(units > pending ? units - pending : 0, question.enough);
}

std::uint64_t PendingView::units_of_members(const KeyState& account, Timestamp since) const {
    const EventIndex& index = tables_.event_index();
    const History history(log_, tables_.use_tail(), &index);
    std::uint64_t sum = find_unrefunded_charges(
        history, index, {.key = account.id, .since = since, .enough = quota_limit_max});
    // Moves in this batch come after all recorded usage, so the committed members count.
    KeyState member;
    const WorkspaceEntry& workspace = tables_.find_key(account.id)->workspace;
    any_place_with(tables_, workspace, account_term(account.id), [&](std::size_t place) {
        const KeyEntry& entry = *workspace.keys[place];
        entry.read(member);
        if (member.settings.account != account.id || entry.use().total == 0) return false;
        UnitsQuestion question = all_units_of(member, since);
        question.in_account = member.seq != member.created_seq;
        sum += find_unrefunded_units(history, question);
        return false;
    });
    const std::uint32_t number = workspace_in_index(tables_, account.workspace);
    Departures& departures =
        departures_.try_emplace(account.workspace, log_, index, number, tables_.next_seq())
            .first->second;
    return sum + find_units_left_behind(history, departures.from(account, since), since);
}

UnitsSince PendingView::units_since(const KeyState& key, Timestamp since) const {
    const KeyEntry* entry = tables_.find_key(key.id);
    if (!entry) return {.is_behind = true};
    const History history(log_, tables_.use_tail(), &tables_.event_index());
    UnitsSince found{.units = find_unrefunded_units(history, all_units_of(key, since)),
                     .is_behind = use(key.id).total != entry->use().total};
    if (key.origin == Origin::imported && key.created_at >= since) {
        const std::optional<std::uint64_t> imported = find_imported_units(history, key);
        found.units += imported.value_or(0);
        found.is_behind |= !imported;
    }
    // Such an account has rows only for what the leader has taken from its quota.
    if (key.is_account() && !key.is_customer())
        found.units = std::max(found.units, units_of_members(key, since));
    if (found.units > 0)
        find_spent_credits(history, key.id, entry->use(), tables_.applied(), since, found);
    return found;
}

std::optional<Timestamp> PendingView::end_in_calendar(const QuotaLimit& quota,
                                                      Timestamp now) const {
    const auto end = calendar_end(quota.unit, quota.time_zone, now, quota.anchor);
    if (!end) unknown_zones_.insert(quota.time_zone);
    return end;
}

}}  // namespace keyledger::replication
