#include "replication/commit/pending_view.hpp"

#include "ledger/rules/erasure.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/overloaded.hpp"

#include <cassert>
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

}  // namespace

void PendingView::clear() {
    clear_and_shrink(keys_);
    clear_and_shrink(uses_);
    clear_and_shrink(digests_);
    clear_and_shrink(unbuilt_);
    unapplied_.clear();
    created_.clear();
    moved_.clear();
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
    log_key_ = tables_.log_key();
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

void PendingView::raise_format(const auto& fact) {
    if (format_of(fact) > std::max(quota_leases_format, formats_->agreed)) on_formats(fact);
}

void PendingView::on_erasure(const ValuesErased& erased) {
    for (const ErasedKey& one : erased.keys)
        if (one.lost != 0) evolve(const_cast<KeyState&>(*key(one.key)).settings, one);  // our own
}

void PendingView::on_webhook(const Envelope& envelope, const WebhookSet& set) {
    auto webhooks = std::make_shared<Webhooks>(*webhooks_);
    evolve(*webhooks, envelope, set);
    webhooks_ = std::move(webhooks);
    on_formats(set);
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
    const auto& quota = key(row.key)->settings.quota;
    KeyUse& use = counting(row.key);
    evolve(use, row, quota ? &*quota : nullptr, use.last_seq);
    counted_ = true;
}

void PendingView::on_uses(const KeysUsed& used, std::uint64_t seq) {
    const bool counted = std::exchange(counted_, false);
    raise_format(used);
    for (const UseRow& row : used.rows) {
        KeyUse& use = counting(row.key);
        if (counted) {
            use.last_seq = seq;
            continue;
        }
        // Of a flush nothing is spent: no need to look at the key.
        const QuotaLimit* quota =
            used.flush.number == 0 ? quota_spent_by(used, *key(row.key)) : nullptr;
        evolve(use, row, quota, seq);
    }
    if (used.flush.number != 0) flushes_[{used.flush.node, used.flush.boot}] = used.flush.number;
}

void PendingView::on_created(const Envelope& envelope, const KeyCreated& created) {
    raise_format(created);
    uses_.emplace(created.key, KeyUse{}).first->second.last_seq = envelope.seq;
    digests_[created.digest] = created.key;
    created_.push_back(created.key);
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
            on_lease(body.key, *changed);
            if (changed->has(Setting::owner)) moved_.insert(body.key);
        }
        if constexpr (NeedsFormat<std::remove_cvref_t<decltype(body)>>) raise_format(body);
        KeyState& state = const_cast<KeyState&>(*key(body.key));  // our own
        evolve(counting(body.key), state, event);
        evolve(state, event, leaf);
        digests_[state.secrets.back().digest] = body.key;
    };
    std::visit(
        Overloaded{
            [&](const WorkspaceCreated& e) {
                raise_format(e);
                on_workspace(e.document.slug);
            },
            [&](const WorkspaceChanged& e) {
                raise_format(e);
                on_workspace(e.after.slug);
            },
            [&](const KeyCreated& e) {
                keys_.emplace(e.key, born(envelope, e, leaf));
                on_created(envelope, e);
            },
            [&](const KeysUsed& e) { on_uses(e, envelope.seq); },
            [&](const LedgerStarted& e) {
                on_run(event);
                on_formats(e);
            },
            [&](const LedgerStopped&) { on_run(event); }, [&](const NodeAdded& e) { on_member(e); },
            [&](const NodeRemoved& e) {
                on_member(e);
                on_formats(e);
            },
            [&](const QuotaLeased& e) {
                on_lease(e.of_key, e, envelope.time);
                evolve(counting(e.of_key), e);
            },
            [&](const QuotaReturned& e) {
                on_lease(e.of_key, e);
                evolve(counting(e.of_key), e);
            },
            [&](const LogKeyRotated& e) { log_key_ = e.after; },
            [&](const WebhookSet& e) { on_webhook(envelope, e); },
            [&](const OfRetention auto& e) {
                if constexpr (std::is_same_v<decltype(e), const ValuesErased&>) on_erasure(e);
                auto retention = std::make_shared<RetentionState>(*retention_);
                evolve(*retention, envelope, e);
                retention_ = std::move(retention);
                on_formats(e);
            },
            [&](const OfOneKey auto& e) { on_key(e); },
            [](const auto&) {},  // changes no key and no workspace
        },
        event.body);
    advance(envelope, leaf);
}

void PendingView::apply_last(const std::vector<SealedEvent>& events) {
    const Event& event = events.back().event;
    const Digest& leaf = events.back().leaf;
    if (unapplied_.add_last(events)) {
        const auto& used = std::get<KeysUsed>(event.body);
        raise_format(used);
        flushes_[{used.flush.node, used.flush.boot}] = used.flush.number;
        return advance(event.envelope, leaf);
    }
    const auto* created = std::get_if<KeyCreated>(&event.body);
    if (!created) return apply(event, leaf);
    sealed_ = &events;
    unbuilt_.emplace(created->key, events.size() - 1);
    on_created(event.envelope, *created);
    advance(event.envelope, leaf);
}

void PendingView::advance(const Envelope& envelope, const Digest& leaf) {
    heads_[static_cast<std::size_t>(envelope.stream.kind)] = {envelope.stream_revision, leaf};
    next_seq_ += 1;
    ledger_time_ = envelope.time;
}

}}  // namespace keyledger::replication
