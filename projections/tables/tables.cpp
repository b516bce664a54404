#include "projections/tables/tables.hpp"

#include "ledger/decide/decide.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/judge.hpp"
#include "ledger/rules/overloaded.hpp"
#include "projections/tables/table_hashes.hpp"

#include <algorithm>
#include <cassert>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Until a key is used, its life is all that any event says of it: that needs no room of its own.
KeyUse unused(const KeyRecord& record) {
    KeyUse use;
    use.last_seq = record.head().seq;
    return use;
}

}  // namespace

KeyEntry::~KeyEntry() {
    delete record_.load();
    delete use_.load();
}

KeyState KeyEntry::state() const {
    KeyState key;
    read(key);
    return key;
}

void KeyEntry::read(KeyState& key) const {
    key.id = id;
    record().read(key, workspace.grants);
    key.workspace = workspace.slug;
}

KeyUse KeyEntry::use() const {
    const PackedUse* use = use_.load();
    return use ? use->unpacked() : unused(record());
}

WorkspaceEntry::~WorkspaceEntry() {
    delete state.load();
}

Tables::Tables() = default;
Tables::~Tables() = default;

KeyEntry& Tables::key_entry(const KeyId& id) {
    const KeyEntry* entry = find_key(id);
    assert(entry && "an event of a key that was created");
    return const_cast<KeyEntry&>(*entry);  // ours: the writer's own look-up of its own entry
}

WorkspaceEntry& Tables::workspace_entry(std::string_view slug) {
    const WorkspaceEntry* entry = find_workspace(slug);
    assert(entry && "an event of a workspace that was created");
    return const_cast<WorkspaceEntry&>(*entry);  // likewise
}

// An entry is whole before anything leads to it, the array itself too.
WorkspaceEntry& Tables::add_workspace(WorkspaceState state) {
    assert(!find_workspace(state.document.slug));
    WorkspaceEntry& entry =
        workspaces_.emplace_back(new WorkspaceState(std::move(state)), workspaces_.size(), grants_);
    by_slug_.insert(hash_of(entry.slug), entry.number);
    return entry;
}

void Tables::set_state(KeyEntry& entry, const KeyState& state) {
    origins_.add(state);
    if (entry.record().has_allowed_origins()) origins_.remove(entry.state());
    reclaimer_.retire(entry.record_.exchange(KeyRecord::make(state, grants_)));
}

const PackedUse* Tables::exchange_use(KeyEntry& entry, const KeyUse& use) {
    const bool is_unused = use.total == 0 && use == unused(entry.record());
    return entry.use_.exchange(is_unused ? nullptr : new PackedUse(use));
}

void Tables::set_use(KeyEntry& entry, const KeyUse& use) {
    if (const PackedUse* old = exchange_use(entry, use)) reclaimer_.retire(old);
}

KeyEntry& Tables::add_key(const KeyId& id, WorkspaceEntry& workspace, const KeyRecord* record) {
    KeyEntry& entry = keys_.emplace_back(id, workspace, record);
    by_id_.insert(hash_of(id), keys_.size() - 1);
    workspace.keys.emplace_back(&entry);
    if (record->has_allowed_origins()) origins_.add(entry.state());
    return entry;
}

void Tables::apply_created(const Event& event, const KeyCreated& created, const Digest& leaf) {
    assert(!find_key(created.key));
    thread_local KeyState state;
    assign_born(state, event.envelope, created, leaf);
    add_key(created.key, workspace_entry(state.workspace), KeyRecord::make(state, grants_));
    by_digest_.insert(hash_of(created.digest), keys_.size() - 1);
}

void Tables::apply_life_cycle(const Event& event, const KeyId& id, const Digest& leaf) {
    if (const auto* credited = std::get_if<KeyCredited>(&event.body)) raise_format(*credited);
    KeyEntry& entry = key_entry(id);
    if (holds(entry, event.envelope.seq)) return;
    if (!changing_) changing_.emplace(Changing{&entry, entry.state(), entry.use(), {}});
    Changing& now = *changing_;
    if (const auto* rotated = std::get_if<KeyRotated>(&event.body)) {
        secret_uses_.begin(now.state, now.use);
        now.secrets.push_back(hash_of(rotated->digest));
    }
    const auto* changed = std::get_if<KeyChanged>(&event.body);
    now.has_new_owner |= changed && changed->has(Setting::owner);
    evolve(now.use, now.state, event);
    evolve(now.state, event, leaf);
}

void Tables::show_changed() {
    if (!changing_) return;
    KeyEntry& entry = *changing_->entry;
    set_state(entry, changing_->state);
    set_use(entry, changing_->use);
    // New secrets must be found as soon as the state shows them, and not before.
    for (const std::uint64_t secret : changing_->secrets)
        by_digest_.insert(secret, number_of(entry));
    if (changing_->has_new_owner) owners_.note_change(entry);
    changing_.reset();
}

void Tables::apply_workspace(const Event& event, const std::string& slug) {
    if (std::holds_alternative<WorkspaceCreated>(event.body)) {
        WorkspaceState created;
        evolve(created, event);
        add_workspace(std::move(created));
        return;
    }
    WorkspaceEntry& entry = workspace_entry(slug);
    if (event.envelope.seq <= entry.loaded_seq) return;
    WorkspaceState state = *entry.state.load(std::memory_order_relaxed);
    evolve(state, event);
    reclaimer_.retire(entry.state.exchange(new WorkspaceState(std::move(state))));
}

void Tables::apply_lease(const Event& event, const auto& fact) {
    KeyEntry& entry = key_entry(fact.of_key);
    if (holds(entry, event.envelope.seq)) return;
    KeyUse use = entry.use();
    evolve(use, fact);
    set_use(entry, use);
}

const QuotaLeases& Tables::quota_leases(const KeyId& id) const {
    static const QuotaLeases none;
    const auto found = quota_leases_.find(id);
    return found == quota_leases_.end() ? none : found->second;
}

void Tables::set_quota_leases(const KeyId& id, QuotaLeases leases) {
    if (leases.empty())
        quota_leases_.erase(id);
    else
        quota_leases_[id] = std::move(leases);
}

// Told to all events that may change them, also where the key's own record is newer.
void Tables::change_leases(const KeyId& id, const auto&... fact) {
    QuotaLeases leases = quota_leases(id);
    evolve(leases, fact...);
    set_quota_leases(id, std::move(leases));
}

void Tables::apply_run(const Event& event) {
    if (const auto* start = std::get_if<LedgerStarted>(&event.body)) {
        runs_[start->node] = {.boot = start->boot,
                              .last_flush = 0,
                              .last_counted = event.envelope.time,
                              .stopped = false};
    } else if (const auto* stop = std::get_if<LedgerStopped>(&event.body)) {
        runs_[stop->node].stopped = true;
    }
}

void Tables::apply_member(const auto& fact) {
    auto nodes = std::make_shared<MemberNodes>(*nodes_.load());
    evolve(*nodes, fact);
    nodes_.store(std::move(nodes));
}

void Tables::raise_format(const auto& fact) {
    if (format_of(fact) > quota_leases_format && format_of(fact) > formats_.load()->agreed)
        apply_formats(fact);
}

void Tables::apply_formats(const auto& fact) {
    auto formats = std::make_shared<NodeFormats>(*formats_.load());
    evolve(*formats, fact, *nodes_.load());
    formats_.store(std::move(formats));
}

void Tables::apply_retention(const Envelope& envelope, const auto& fact) {
    auto retention = std::make_shared<RetentionState>(*retention_.load());
    evolve(*retention, envelope, fact);
    retention_.store(std::move(retention));
}

void Tables::apply_webhook(const Envelope& envelope, const WebhookSet& set) {
    auto webhooks = std::make_shared<Webhooks>(*webhooks_.load());
    evolve(*webhooks, envelope, set);
    webhooks_.store(std::move(webhooks));
    apply_formats(set);
}

void Tables::apply(const Event& event, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    assert(envelope.seq == next_seq_);
    if (envelope.command_events > 0) command_left_ = envelope.command_events;
    const KeyId* const key = key_of(event.body);
    if (changing_ && !(key && *key == changing_->entry->id)) show_changed();
    std::visit(Overloaded{
                   [&](const WorkspaceCreated& e) {
                       raise_format(e);
                       apply_workspace(event, e.document.slug);
                   },
                   [&](const WorkspaceChanged& e) {
                       raise_format(e);
                       apply_workspace(event, e.after.slug);
                   },
                   [&](const KeyCreated& e) {
                       raise_format(e);
                       apply_created(event, e, leaf);
                   },
                   [&](const KeysUsed& e) {
                       raise_format(e);
                       apply_uses(envelope.seq, e);
                   },
                   [&](const LedgerStarted& e) {
                       apply_run(event);
                       apply_formats(e);
                   },
                   [&](const LedgerStopped&) { apply_run(event); },
                   [&](const NodeAdded& e) { apply_member(e); },
                   [&](const NodeRemoved& e) {
                       apply_member(e);
                       apply_formats(e);
                   },
                   [&](const QuotaLeased& e) {
                       change_leases(e.of_key, e, envelope.time);
                       apply_lease(event, e);
                   },
                   [&](const QuotaReturned& e) {
                       change_leases(e.of_key, e);
                       apply_lease(event, e);
                   },
                   [&](const KeyChanged& e) {
                       if (quota_leases_.contains(e.key)) change_leases(e.key, e);
                       raise_format(e);
                       apply_life_cycle(event, e.key, leaf);
                   },
                   [&](const LogKeyRotated& e) { log_key_ = e.after; },
                   [&](const WebhookSet& e) { apply_webhook(envelope, e); },
                   [&](const EventRemoved&) {
                       if (envelope.stream.kind == StreamKind::uses)
                           missing_ = MissingDetails::not_stated;
                   },
                   [&](const OfRetention auto& e) {
                       if constexpr (std::is_same_v<decltype(e), const UsageSummarized&>)
                           apply_summary(event, e);
                       if constexpr (std::is_same_v<decltype(e), const ValuesErased&>)
                           apply_erasure(envelope.seq, e);
                       apply_retention(envelope, e);
                       apply_formats(e);
                   },
                   [&](const OfOneKey auto& e) { apply_life_cycle(event, e.key, leaf); },
                   [](const auto&) {},  // changes no key and no workspace
               },
               event.body);
    end_event(envelope, leaf);
}

void Tables::end_event(const Envelope& envelope, const Digest& leaf) {
    if (command_left_ > 0) command_left_ -= 1;
    if (command_left_ == 0) show_changed();
    if (envelope.stream.kind != StreamKind::key)
        heads_[static_cast<std::size_t>(envelope.stream.kind)] = {envelope.stream_revision, leaf};
    next_seq_ += 1;
    if (!loaded_seqs_.empty() && next_seq_ > newest_loaded_)
        std::vector<std::uint64_t>().swap(loaded_seqs_);
    note_time(envelope.time);
}

// Sequentially consistent: whoever waits for an event either sees it here, or is seen waiting by
// AppliedSignal::notify.
void Tables::publish() {
    show_changed();  // of a command whose other events are damaged
    if (next_seq_ > 0) applied_.store(next_seq_ - 1);
    reclaimer_.collect();
}

}}  // namespace keyledger::projections
