#include "projections/tables/tables.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/keyed_hash.hpp"
#include "ledger/base/prefetch.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/decide/decide.hpp"
#include "ledger/rules/erasure.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/judge.hpp"
#include "projections/tables/kept_restrictions.hpp"
#include "projections/tables/record_codec.hpp"
#include "projections/tables/session_spill.hpp"
#include "projections/tables/text_indexer.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cstring>
#include <functional>
#include <memory>
#include <span>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

// Digests and slugs are chosen by clients, who must not be able to choose where they collide.
std::uint64_t hash_of(const Digest& digest) {
    return keyed_hash(digest);
}
std::uint64_t hash_of(const KeyId& id) {
    return KeyIdHash{}(id);
}
std::uint64_t hash_of(std::string_view slug) {
    return keyed_hash(slug);
}
std::uint64_t hash_of(const WorkspaceEntry& workspace, std::string_view owner) {
    return keyed_hash(owner) + workspace.number * 0x9e37'79b9'7f4a'7c15;
}

// Until a key is used, its life is all that any event says of it: that needs no room of its own.
KeyUse unused(const KeyRecord& record) {
    KeyUse use;
    use.last_seq = record.head().seq;
    return use;
}

using Hash128 = std::array<std::uint64_t, 2>;  // low word first

Hash128 sum(const Hash128& left, const Hash128& right) {
    const std::uint64_t low = left[0] + right[0];
    return {low, left[1] + right[1] + (low < left[0] ? 1 : 0)};
}

Hash128 hash128(const std::string& record) {
    const Digest digest = sha256(record);
    const std::string_view bytes = view_of(digest);
    return {load_u64(bytes.substr(0, 8)), load_u64(bytes.substr(8, 8))};
}

// Takes the places of checks that another node or run has answered. `key` is the entry's state.
void count_in_windows(const Tables& tables, const KeyEntry& entry, const KeyState& key,
                      const UseRow& row, Timestamp recorded) {
    thread_local MeterAmounts meters;
    meters.clear();
    std::uint64_t cost = row.cost;
    for (const MeterUse& use : row.meters->uses) {
        if (use.meter == cost_meter)
            cost = use.places;
        else
            meters.push_back({use.meter, use.places});
    }
    const KeyTerms terms = terms_in(tables, entry, key);
    terms.each_limit({cost, meters}, [&](const AppliedLimit& limit) {
        // A row that comes very late would set the cell back to its window, and free the current.
        if (!limit.rate || recorded - row.last > 2 * limit.rate->window) return;
        if (row.count == 0 && (limit.is_shared || limit.counter() != 0)) return;
        const bool is_weighted = limit.named && limit.named->meter != checks_meter;
        const auto places = static_cast<std::uint32_t>(
            is_weighted ? std::min<std::uint64_t>(limit.units, UINT32_MAX) : row.spent);
        if (places == 0) return;
        const KeyEntry& holder = limit.is_shared ? *tables.find_key(terms.account->id) : entry;
        holder.rate_cell(limit.counter())
            .add(places, *limit.rate, row.first, row.last, is_weighted ? places / row.count : 1);
    });
}

// The part that all nodes and all versions agree on.
KeyUse digested_part(KeyUse use) {
    use.beyond_limit = 0;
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
    // A thread mostly reads keys of one workspace, and this is cheaper than an assignment.
    if (key.workspace.size() == workspace.slug.size())
        std::memcpy(key.workspace.data(), workspace.slug.data(), workspace.slug.size());
    else
        key.workspace = workspace.slug;
    if (needs_plan(key)) resolve_plan(key, workspace.state.load()->plans);
}

KeyUse KeyEntry::use() const {
    const PackedUse* use = use_.load();
    return use ? use->unpacked() : unused(record());
}

WorkspaceEntry::~WorkspaceEntry() {
    delete state.load();
}

std::size_t keys_created_by(const WorkspaceEntry& workspace, std::uint64_t seq) {
    std::size_t low = 0, high = workspace.keys.size();
    // The newest key is tried first, because most questions are about the present.
    for (std::size_t place = high - 1; low < high; place = low + (high - low) / 2) {
        const KeyEntry& key = *workspace.keys[place];
        if (key.record().creation(key.id).seq <= seq)
            low = place + 1;
        else
            high = place;
    }
    return low;
}

std::size_t place_of_key(const KeyEntry& key) {
    return keys_created_by(key.workspace, key.record().creation(key.id).seq) - 1;
}

KeyTerms terms_in(const Tables& tables, const KeyEntry& entry, const KeyState& key) {
    thread_local KeyState account;
    // It is missing if the key's record came from a snapshot that is newer than the replay.
    const KeyEntry* found = key.settings.account ? tables.find_key(*key.settings.account) : nullptr;
    if (found) found->read(account);
    return {key, entry.workspace.state.load()->document, found ? &account : nullptr};
}

RateCounts further_rates_of(const Tables& tables, const KeyEntry& entry) {
    RateCounts counts = entry.workspace.rates.counts_of(entry);
    if (counts.empty()) return {};
    thread_local KeyState key;
    entry.read(key);
    const KeyTerms terms = terms_in(tables, entry, key);
    std::erase_if(counts, [&terms](const auto& count) {
        return count.first != burst_counter && !rate_with_counter(terms, count.first);
    });
    return counts;
}

const RateLimit* rate_with_counter(const KeyTerms& terms, std::uint64_t counter) {
    if (counter <= burst_counter) return terms.rate(Limit::rate, counter == burst_counter);
    for (const NamedLimit& limit : terms.payer().named_limits()) {
        if (limit.counter == counter && !limit.is_quota())
            return limit.is_per_key == (terms.account != nullptr) ? &limit.rate : nullptr;
    }
    return nullptr;
}

Tables::Tables() = default;
Tables::Tables(std::unique_ptr<SessionSpill> spill) : spill_(std::move(spill)) {}

Tables::~Tables() {
    for (std::size_t i = 0; spill_ && i < keys_.size(); ++i) spill_->detach(keys_[i]);
}

bool Tables::is_spilled(const KeyEntry& entry) const {
    return spill_ && spill_->holds(entry.record_.load());
}

std::uint64_t Tables::spilled_count() const {
    return spill_ ? spill_->sessions() : 0;
}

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
    WorkspaceEntry& entry = workspaces_.emplace_back(new WorkspaceState(std::move(state)),
                                                     workspaces_.size(), grants_, rates_);
    by_slug_.insert(hash_of(entry.slug), entry.number);
    return entry;
}

void Tables::set_state(KeyEntry& entry, const KeyState& state) {
    if (state.is_identity()) identities_.update(entry.state(), state);
    origins_.add(state);
    const bool has_plan = !state.settings.plan.empty() || !state.settings.next_plan.empty();
    const KeyState* planned = has_plan ? &state : nullptr;
    if (entry.record().has_plan()) {
        const KeyState before = entry.state();
        entry.workspace.plan_counts.replace(&before, planned);
    } else if (planned) {
        entry.workspace.plan_counts.replace(nullptr, planned);
    }
    if (entry.record().has_allowed_origins()) origins_.remove(entry.state());
    const KeyRecord* old = entry.record_.exchange(KeyRecord::make(state, grants_));
    forget_changed_texts(entry, *old, state);
    if (state.is_customer() && !old->is_customer()) add_customer(entry);
    if (spill_ && spill_->holds(old))
        spill_->retire(*old, reclaimer_);
    else
        reclaimer_.retire(old);
    if (spill_) spill_->watch(entry);
    entry.workspace.statuses.note_change(entry);
}

// Only an erasure changes a customer's owner, so the index never needs another entry.
void Tables::add_customer(const KeyEntry& entry) {
    has_customers_.store(true);
    entry.workspace.customers.emplace_back(&entry);
    const std::string owner = entry.state().settings.owner;
    if (!owner.empty()) by_owner_.insert(hash_of(entry.workspace, owner), number_of(entry));
}

void Tables::set_use(KeyEntry& entry, const KeyUse& use) {
    const bool is_unused = use.total == 0 && use == unused(entry.record());
    const PackedUse* old = entry.use_.exchange(is_unused ? nullptr : PackedUse::make(use));
    const KeyUse before = old ? old->unpacked() : KeyUse{};
    if (use.total != before.total || use.last_used_at != before.last_used_at)
        entry.workspace.statuses.note_use(entry, before.last_used_at);
    if (old && !(spill_ && spill_->holds(old))) reclaimer_.retire(old);
}

void Tables::watch_balance(const KeyEntry& entry, std::uint64_t seq) {
    const KeyRecord& record = entry.record();
    if (!record.may_have_overdraft() && !record.has_named_limits() &&
        !(balances_.is_in_use() && record.has_plan()))
        return;
    thread_local KeyState state;
    entry.read(state);
    balances_.note_change(entry, state, seq);
}

void Tables::watch_plan(const WorkspaceEntry& workspace, const PlanSet& set, std::uint64_t seq) {
    balances_.note_plan(set.after);
    if (!balances_.is_in_use()) return;  // a customer's own overdraft counts too
    if (set.action != PlanAction::changed ||
        (set.after.quota == set.before.quota && set.after.named_limits == set.before.named_limits))
        return;
    KeyState key;
    for (const KeyEntry* entry : workspace.keys) {
        if (!entry->use_.load() || !entry->record().has_plan()) continue;
        entry->read(key);
        if (key.settings.plan == set.slug) balances_.note_change(*entry, key, seq);
    }
}

KeyEntry& Tables::add_key(const KeyId& id, WorkspaceEntry& workspace, const KeyRecord* record) {
    KeyEntry& entry = keys_.emplace_back(id, workspace, record);
    by_id_.insert(hash_of(id), keys_.size() - 1);
    workspace.keys.emplace_back(&entry);
    if (spill_) spill_->watch(entry);
    if (record->has_allowed_origins()) origins_.add(entry.state());
    if (record->has_plan()) {
        thread_local KeyState planned;
        entry.read(planned);
        workspace.plan_counts.replace(nullptr, &planned);
    }
    if (record->is_customer()) add_customer(entry);
    if (record->is_identity()) identities_.add(entry.state());
    if (record->has_imported_hash()) {
        const KeyState state = entry.state();
        old_hashes_.update(nullptr, state);
        // In a snapshot, the stand-in may no longer be among the key's digests.
        if (state.imported_hash->recipe.empty())
            by_digest_.insert(hash_of(state.imported_hash->stand_in), keys_.size() - 1);
    }
    return entry;
}

void Tables::apply_created(const Event& event, const KeyCreated& created, const Digest& leaf) {
    assert(!find_key(created.key));
    thread_local KeyState state;
    assign_born(state, event.envelope, created, leaf);
    balances_.note_settings(state.settings);
    add_key(created.key, workspace_entry(state.workspace), KeyRecord::make(state, grants_));
    by_digest_.insert(hash_of(created.digest), keys_.size() - 1);
}

void Tables::apply_life_cycle(const Event& event, const KeyId& id, const Digest& leaf) {
    KeyEntry& entry = key_entry(id);
    if (holds(entry, event.envelope.seq)) return;
    if (!changing_) changing_.emplace(Changing{&entry, entry.state(), entry.use(), {}});
    Changing& now = *changing_;
    now.only_revokes &= holds_alternative<KeyRevoked>(event.body);
    if (const auto* rotated = get_if<KeyRotated>(&event.body)) {
        secret_uses_.begin(now.state, now.use);
        now.secrets.push_back(hash_of(rotated->digest));
    }
    if (const auto* rehashed = get_if<KeyRehashed>(&event.body))
        now.secrets.push_back(hash_of(rehashed->digest));
    evolve(now.use, now.state, event);
    evolve(now.state, event, leaf);
    resolve_plan(now.state, entry.workspace.state.load()->plans);
}

void Tables::show_changed() {
    if (!changing_) return;
    KeyEntry& entry = *changing_->entry;
    std::optional<KeyState> imported;
    if (changing_->state.imported_hash) imported = entry.state();
    if (kept_) kept_->narrow(changing_->state, entry.workspace.state.load()->document);
    set_state(entry, changing_->state);
    // A revocation changes no term, so it needn't wait for a thread that is filling the index.
    if (kept_ || !changing_->only_revokes) terms_.note_change(entry);
    set_use(entry, changing_->use);
    balances_.note_change(entry, changing_->state, changing_->state.seq);
    // New secrets must be found as soon as the state shows them, and not before.
    for (const std::uint64_t secret : changing_->secrets)
        by_digest_.insert(secret, number_of(entry));
    // An old hash leaves its index only once the token's SHA-256 can be found.
    if (imported) old_hashes_.update(&*imported, changing_->state);
    changing_.reset();
}

void Tables::apply_workspace(const Event& event, const std::string& slug) {
    if (holds_alternative<WorkspaceCreated>(event.body)) {
        WorkspaceState created;
        evolve(created, event);
        add_workspace(std::move(created));
        return;
    }
    WorkspaceEntry& entry = workspace_entry(slug);
    if (event.envelope.seq <= entry.loaded_seq) return;
    WorkspaceState state = *entry.state.load(std::memory_order_relaxed);
    evolve(state, event);
    if (kept_) kept_->narrow(state);
    reclaimer_.retire(entry.state.exchange(new WorkspaceState(std::move(state))));
    const auto* changed = get_if<WorkspaceChanged>(&event.body);
    if (!kept_ || !changed) return;
    if (slug == system_slug && changed->before == changed->after) is_history_accepted_ = true;
    if (changed->before.empty_scopes != changed->after.empty_scopes) narrow_kept_keys();
}

void Tables::restrict_to(std::shared_ptr<const KeptRestrictions> kept) {
    kept_ = std::move(kept);
    for (const auto& [slug, bound] : kept_->workspaces) {
        if (!find_workspace(slug)) continue;
        WorkspaceEntry& entry = workspace_entry(slug);
        WorkspaceState state = *entry.state.load();
        kept_->narrow(state);
        reclaimer_.retire(entry.state.exchange(new WorkspaceState(std::move(state))));
    }
    narrow_kept_keys();
}

void Tables::narrow_kept_keys() {
    show_changed();
    for (const auto& [id, bound] : kept_->keys) {
        if (!find_key(id)) continue;
        KeyEntry& entry = key_entry(id);
        changing_.emplace(Changing{&entry, entry.state(), entry.use(), {}});
        show_changed();
    }
}

// The plan shows before its keys are recounted, so a reader can tell from PlanLimits::recounted_seq
// that counts may still be those of the old windows.
void Tables::apply_plan_event(const Event& event, const PlanSet& set) {
    WorkspaceEntry& workspace = workspace_entry(event.envelope.workspace);
    WorkspaceState state = *workspace.state.load();
    const Plan* known = state.plans.find(set.slug);
    if (known && known->revision >= set.revision) return;  // a light edge's snapshot had it
    evolve(state, event);
    if (kept_) kept_->narrow(state);
    reclaimer_.retire(workspace.state.exchange(new WorkspaceState(std::move(state))));
    if (!set.recounts()) return watch_plan(workspace, set, event.envelope.seq);
    KeyState key;
    for (const KeyEntry* entry : workspace.keys) {
        if (!entry->use_.load() || !entry->record().has_plan() || holds(*entry, event.envelope.seq))
            continue;
        entry->read(key);
        KeyUse use = entry->use();
        evolve(use, key, set, event.envelope.time);
        if (use != entry->use()) set_use(const_cast<KeyEntry&>(*entry), use);  // ours
    }
    watch_plan(workspace, set, event.envelope.seq);
    const std::scoped_lock lock(quota_leases_mutex_);
    std::erase_if(quota_leases_, [&](const auto& leased) {
        const KeyEntry& entry = key_entry(leased.first);
        if (&entry.workspace != &workspace) return false;
        leases_recounted_end_ = event.envelope.seq + 1;
        entry.read(key);
        return is_recounted(key, set);
    });
}

void Tables::apply_uses(const Event& event, const KeysUsed& used) {
    use_tail_.add(event.envelope.seq, used);
    const bool counted_here = used.flush.node == own_.node && used.flush.boot == own_.boot;
    KeyState state;
    for (const UseRow& row : used.rows) {
        const auto place = static_cast<std::size_t>(&row - used.rows.data());
        if (place % uses_expected_at_once == 0) expect_uses(std::span(used.rows).subspan(place));
        KeyEntry& entry = key_entry(row.key);
        if (holds(entry, event.envelope.seq)) continue;
        // Places without checks are handed on from an earlier key, and no node has taken them yet.
        const bool counts_rate =
            row.count == 0 ? row.spent > 0
                           : !counted_here && (row.spent > 0 || row.outcome == Outcome::valid);
        const std::span<const MeterBalance> meters = row.meters->balances;
        const QuotaLimit* quota = nullptr;
        if (counts_rate || used.flush.number == 0 || row.charged || !meters.empty()) {
            entry.read(state);
            quota = quota_spent_by(used, state);
        }
        const KeyUse before = entry.use();
        KeyUse use = before;
        evolve(use, row, quota, event.envelope.seq);
        set_use(entry, use);
        if (quota || row.charged || !meters.empty())
            balances_.note_spending(entry, state, meters, before, use, event.envelope.seq,
                                    event.envelope.time);
        secret_uses_.add(event.envelope.seq, row);
        if (counts_rate) count_in_windows(*this, entry, state, row, event.envelope.time);
    }
}

void Tables::change_use(std::uint64_t seq, const KeyId& id, const UseChange& change) {
    KeyEntry& entry = key_entry(id);
    if (holds(entry, seq)) return;
    KeyUse use = entry.use();
    change(use);
    set_use(entry, use);
    watch_balance(entry, seq);
}

const QuotaLeases& Tables::quota_leases(const KeyId& id) const {
    static const QuotaLeases none;
    const auto found = quota_leases_.find(id);
    return found == quota_leases_.end() ? none : found->second;
}

LeaseHolders Tables::lease_holders(const KeyId& id, OwnRun run, std::int64_t window) const {
    const std::scoped_lock lock(quota_leases_mutex_);
    return holders_of(quota_leases(id), {.node = run.node, .boot = run.boot}, window);
}

void Tables::restate_use(const KeyId& id, KeyUse use) {
    KeyEntry& entry = key_entry(id);
    use.last_seq = entry.use().last_seq;
    set_use(entry, use);
    reclaimer_.collect();
}

// A snapshot has the leases in its base, so they change even if the key's own record is newer.
void Tables::set_quota_leases(const KeyId& id, QuotaLeases leases) {
    const std::scoped_lock lock(quota_leases_mutex_);
    if (leases.empty())
        quota_leases_.erase(id);
    else
        quota_leases_[id] = std::move(leases);
}

void Tables::end_quota_leases(const EdgeStopped& stopped) {
    const std::scoped_lock lock(quota_leases_mutex_);
    evolve(quota_leases_, stopped);
    std::erase_if(quota_leases_, [](auto& one) { return one.second.empty(); });
}

std::string_view Tables::workspace_of_key(const KeyId& id) const {
    const KeyEntry* entry = find_key(id);
    return entry ? std::string_view(entry->workspace.slug) : std::string_view();
}

bool Tables::serves_while_stale() const {
    for (const WorkspaceEntry& entry : workspaces_)
        if (entry.state.load()->document.on_stale == OnStale::serve) return true;
    return false;
}

void Tables::state_changed() {
    // A light edge learns the format from its feed, so only a change of it counts here.
    if (state_.formats->agreed > known_format() && state_.formats.shared() != formats()) {
        learn_format(state_.formats->agreed);
        have_feeds_changed_ = true;  // their openings state it
    }
    shown_state_.store(std::make_shared<const LedgerState>(state_));
}

void Tables::apply(const Event& event, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    assert(envelope.seq == next_seq_);
    if (envelope.command_events > 0) command_left_ = envelope.command_events;
    const KeyId* const key = key_of(event.body);
    if (changing_ && !(key && *key == changing_->entry->id)) show_changed();
    apply_event(state_, *this, event, leaf, ledger_time());
    if (const auto* seal = get_if<StreamHeadsSealed>(&event.body)) sealed_at_ = seal->at_seq;
    const bool is_removed = holds_alternative<EventRemoved>(event.body);
    if (is_removed && envelope.stream.kind == StreamKind::uses)
        missing_ = MissingDetails::not_stated;
    if (feeds_.apply(event, leaf)) have_feeds_changed_ = true;
    end_event(envelope, leaf);
}

void Tables::apply_from_feed(Event& event, const Digest& leaf) {
    assert(event.envelope.seq >= next_seq_);
    next_seq_ = event.envelope.seq;
    // The feed may lack a command's first event, which has the count, so always expect another.
    event.envelope.command_events = 2;
    apply(event, leaf);
    // The row that states the new balance isn't in the feed, but a credit must hold at once.
    const auto* credited = get_if<KeyCredited>(&event.body);
    if (!credited || !changing_ || changing_->state.seq != event.envelope.seq) return;
    const bool is_of_cost = credited->meter.empty();
    const MeterBalance* known =
        changing_->use.meters.find(is_of_cost ? cost_meter : std::string_view(credited->meter));
    if (is_of_cost && !known) return;
    MeterBalance balance = known ? *known : MeterBalance{.meter = credited->meter};
    balance.credits += credited->units;
    balance.credits -= std::min(balance.credits, credited->withdrawn);
    changing_->use.meters.restate({&balance, 1});
}

std::optional<GroupFeed> Tables::feed(const EdgeGroupId& group) const {
    const std::shared_ptr<const GroupFeeds> all = feeds();
    const auto found = all->find(group);
    return found == all->end() ? std::nullopt : std::optional(found->second);
}

void Tables::end_event(const Envelope& envelope, const Digest& leaf) {
    if (command_left_ > 0) command_left_ -= 1;
    if (command_left_ == 0) show_changed();
    if (envelope.stream.kind != StreamKind::key)
        heads_[static_cast<std::size_t>(envelope.stream.kind)] = {envelope.stream_revision, leaf};
    next_seq_ += 1;
    if (!loaded_seqs_.empty() && next_seq_ > newest_loaded_)
        std::vector<std::uint64_t>().swap(loaded_seqs_);
    ledger_time_.store(envelope.time.time_since_epoch().count(), std::memory_order_release);
}

// Sequentially consistent: whoever waits for an event either sees it here, or is seen waiting by
// AppliedSignal::notify.
void Tables::publish() {
    show_changed();  // of a command whose other events are damaged
    const bool shows_feeds = std::exchange(have_feeds_changed_, false);
    if (shows_feeds) shown_feeds_.store(std::make_shared<const GroupFeeds>(feeds_.groups));
    if (next_seq_ > 0) applied_.store(next_seq_ - 1);
    if (shows_feeds) feeds_changed_at_.store(applied());
    if (spill_) spill_->sweep(ledger_time(), reclaimer_);
    reclaimer_.collect();
}

// What the events of retention_facts.hpp change in the tables.

// Where nothing was removed before, it changes nothing.
void Tables::apply_summary(const Event& event, const UsageSummarized& summarized) {
    const std::uint64_t seq = event.envelope.seq;
    if (summarized.first == 0 && missing_ == MissingDetails::not_stated)
        missing_ = MissingDetails::being_stated;
    for (const StatedUse& row : summarized.rows) {
        KeyEntry& entry = key_entry(row.key);
        const bool is_told = quota_leases(row.key) == row.leases;
        set_quota_leases(row.key, row.leases);
        for (const StatedSecret& secret : row.secrets) secret_uses_.state(row.key, secret);
        if (holds(entry, seq)) continue;
        const bool agrees = is_told && digested_part(entry.use()) == digested_part(row.use);
        const bool is_complete = missing_ == MissingDetails::none;
        if (agrees && is_complete && entry.use().beyond_limit >= row.use.beyond_limit) continue;
        // Programs up to 0.6.0 left denials by a limit out of the last use.
        KeyUse counted = entry.use();
        counted.last_used_at = std::min(counted.last_used_at, row.use.last_used_at);
        const bool is_explained = is_told && digested_part(counted) == digested_part(row.use);
        set_use(entry, row.use);
        watch_balance(entry, seq);
        if (!is_explained && is_complete) summary_mismatches_ += 1;
    }
    if (summarized.next == 0 && missing_ == MissingDetails::being_stated)
        missing_ = MissingDetails::none;
}

// The key's revision stays: none of its events says so.
void Tables::apply_erasure(std::uint64_t seq, const ErasedKey& erased) {
    KeyEntry& entry = key_entry(erased.key);
    if (holds(entry, seq)) return;
    KeyState state = entry.state();
    evolve(state.settings, erased);
    set_state(entry, state);
    terms_.note_change(entry);
}

// How the tables are asked for keys and workspaces.

// Of a plain key all that a check reads, which else it would wait for line by line.
void KeyEntry::fetch_ahead() const {
    constexpr std::size_t line_bytes = 64, lines = 4;
    const auto* record = reinterpret_cast<const char*>(record_.load(std::memory_order_relaxed));
    for (std::size_t line = 0; line < lines; ++line) __builtin_prefetch(record + line * line_bytes);
    __builtin_prefetch(use_.load(std::memory_order_relaxed));
}

// Of a key that was never used its record tells.
void KeyEntry::fetch_use_ahead() const {
    const PackedUse* use = use_.load(std::memory_order_relaxed);
    if (use) return prefetch_object(*use);
    __builtin_prefetch(reinterpret_cast<const char*>(record_.load(std::memory_order_relaxed)) +
                       sizeof(KeyRecord) + 2 * sizeof(Digest));
}

const KeyEntry* Tables::find_key(const KeyId& id) const {
    return by_id_.find(hash_of(id), [&](std::uint32_t number) {
        const KeyEntry& entry = keys_[number];
        return entry.id == id ? &entry : nullptr;
    });
}

const KeyEntry* Tables::find_digest(const Digest& digest) const {
    return by_digest_.find(hash_of(digest), [&](std::uint32_t number) {
        const KeyEntry& entry = keys_[number];
        entry.fetch_ahead();
        return entry.record().has_secret(digest) ? &entry : nullptr;
    });
}

const KeyEntry* Tables::find_customer(const WorkspaceEntry& workspace,
                                      std::string_view owner) const {
    if (owner.empty() || workspace.customers.size() == 0) return nullptr;
    return by_owner_.find(hash_of(workspace, owner), [&](std::uint32_t number) {
        const KeyEntry& entry = keys_[number];
        thread_local KeyState state;
        entry.read(state);
        return &entry.workspace == &workspace && state.settings.owner == owner ? &entry : nullptr;
    });
}

const WorkspaceEntry* Tables::find_workspace(std::string_view slug) const {
    // Comparing a few slugs is cheaper than hashing one.
    constexpr std::size_t compared_max = 4;
    if (const std::size_t count = workspaces_.size(); count <= compared_max) {
        for (std::size_t number = 0; number < count; ++number) {
            if (workspaces_[number].slug == slug) return &workspaces_[number];
        }
        return nullptr;
    }
    return by_slug_.find(hash_of(slug), [&](std::uint32_t number) {
        const WorkspaceEntry& entry = workspaces_[number];
        return entry.slug == slug ? &entry : nullptr;
    });
}

const WorkspaceEntry& Tables::workspace(std::string_view slug) const {
    const ReadGuard reading = read();
    const WorkspaceEntry* entry = find_workspace(slug);
    assert(entry);
    return *entry;
}

std::optional<std::size_t> Tables::find_key_number(const KeyId& id) const {
    std::size_t found = 0;
    const KeyEntry* key = by_id_.find(hash_of(id), [&](std::uint32_t number) {
        const KeyEntry& entry = keys_[found = number];
        return entry.id == id ? &entry : nullptr;
    });
    return key ? std::optional(found) : std::nullopt;
}

std::size_t Tables::number_of(const KeyEntry& entry) const {
    return *find_key_number(entry.id);
}

// None of what came after the snapshot.
std::uint64_t Tables::loaded_seq(const KeyEntry& entry) const {
    const std::size_t number = number_of(entry);
    return number < loaded_seqs_.size() ? loaded_seqs_[number] : 0;
}

void Tables::expect(const Event& event) const {
    if (event.envelope.stream.kind != StreamKind::key) return;
    by_id_.fetch_ahead(hash_of(event.envelope.stream.key));
    if (const auto* created = get_if<KeyCreated>(&event.body)) {
        by_digest_.fetch_ahead(hash_of(created->digest));
    }
}

// Goes in stages, since each needs what the one before it has asked for. The entries that it
// returns are guesses, because it compares only hashes. They last until this thread's next call.
std::span<const KeyEntry* const> Tables::expect_entries(const NumberIndex& index, auto items,
                                                        auto name_of, bool with_records) const {
    thread_local std::vector<const KeyEntry*> buffer;
    std::vector<const KeyEntry*>& entries = buffer;
    entries.clear();
    for (const auto& item : items) index.fetch_ahead(hash_of(name_of(item)));
    for (const auto& item : items) {
        const KeyEntry* entry = index.find(hash_of(name_of(item)),
                                           [&](std::uint32_t number) { return &keys_[number]; });
        if (entry) prefetch_object(*entries.emplace_back(entry));
    }
    for (const KeyEntry* entry : entries) {
        if (with_records) entry->fetch_ahead();
        entry->fetch_use_ahead();
    }
    if (has_customers())
        for (const KeyEntry* entry : entries) entry->fetch_meters_ahead();
    return entries;
}

void Tables::expect_uses(std::span<const UseRow> rows) const {
    rows = rows.first(std::min(rows.size(), uses_expected_at_once));
    // Customers' rows follow each other, and applying one reads its record and its balances.
    const bool are_billed = !rows.empty() && rows.front().billed.has_value();
    expect_entries(
        by_id_, rows, [](const UseRow& row) { return row.key; }, are_billed);
    if (!are_billed) return;
    for (const UseRow& row : rows)
        for (const MeterBalance& balance : row.meters->balances) prefetch_object(balance);
}

void Tables::expect_keys(std::span<const KeyId> ids) const {
    expect_entries(by_id_, ids, std::identity(), true);
}

void Tables::expect_checks(std::span<const Digest> digests) const {
    std::vector<KeyId> accounts;
    for (const KeyEntry* key : expect_entries(by_digest_, digests, std::identity(), true)) {
        by_id_.fetch_ahead(hash_of(key->id));
        const std::optional<KeyId> account = key->record().account();
        if (!account) continue;
        accounts.reserve(digests.size());
        accounts.push_back(*account);
    }
    expect_keys(accounts);
}

// The tables as a snapshot's, and back.

void Tables::begin_anew() {
    std::unique_ptr<SessionSpill> spill = spill_ ? spill_->renewed() : nullptr;
    std::destroy_at(this);
    std::construct_at(this, std::move(spill));
}

Tables::Base Tables::base() const {
    LedgerState saved = state_;
    saved.log_key = {};
    return {.next_seq = next_seq_,
            .ledger_time = ledger_time(),
            .heads = heads_,
            .state = std::move(saved),
            .quota_leases = quota_leases_,
            .feeds = feeds_,
            .missing = missing_,
            .summary_mismatches = summary_mismatches(),
            .keys = keys_.size()};
}

void Tables::load_base(const Base& base) {
    assert(next_seq_ == 0);
    next_seq_ = base.next_seq;
    ledger_time_.store(base.ledger_time.time_since_epoch().count());
    heads_ = base.heads;
    state_ = base.state;
    learn_format(std::max(known_format(), state_.formats->agreed));
    state_changed();
    quota_leases_ = base.quota_leases;
    feeds_ = base.feeds;
    shown_feeds_.store(std::make_shared<const GroupFeeds>(feeds_.groups));
    missing_ = base.missing;
    summary_mismatches_.store(base.summary_mismatches);
    by_id_.reserve(base.keys);
    by_digest_.reserve(base.keys);
    loaded_seqs_.reserve(base.keys);
}

void Tables::load_log_key(std::string key) {
    state_.log_key.edit() = std::move(key);
    state_changed();
}

void Tables::load_workspace(WorkspaceState state) {
    const std::uint64_t seq = state.seq;
    for (const Plan& plan : state.plans.all()) balances_.note_plan(plan.terms);
    add_workspace(std::move(state)).loaded_seq = seq;
}

bool Tables::LoadedKey::take(std::string_view bytes) {
    thread_local KeyRecord::Contents contents;
    record.reset(KeyRecord::from_bytes(bytes, contents));
    if (!record) return false;
    grant = contents.grant;
    const std::vector<Digest>& secrets = contents.secrets;
    secret = hash_of(secrets.back());
    for (std::size_t i = 0; i + 1 < secrets.size(); ++i) older.push_back(hash_of(secrets[i]));
    return true;
}

bool Tables::load_grant(std::string_view grant) {
    const std::size_t before = grants_.size();
    return KeyRecord::is_grant(grant) && grants_.keep(grant) == before + 1;
}

bool Tables::load_keys(std::vector<LoadedKey>& keys) {
    constexpr std::size_t ahead = 16;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (i + ahead < keys.size()) {
            const LoadedKey& later = keys[i + ahead];
            by_id_.fetch_ahead(hash_of(later.id));
            by_digest_.fetch_ahead(later.secret);
        }
        LoadedKey& key = keys[i];
        if (key.workspace >= workspaces_.size() || key.grant > grants_.size()) return false;
        KeyEntry& entry = add_key(key.id, workspaces_[key.workspace], key.record.release());
        for (const std::uint64_t secret : key.older) by_digest_.insert(secret, keys_.size() - 1);
        by_digest_.insert(key.secret, keys_.size() - 1);
        set_use(entry, key.use);
        watch_balance(entry, key.seq);
        if (!key.older.empty()) secret_uses_.load(key.id, std::move(key.secret_uses));
        entry.rate.restore(key.rate_bits);
        for (const auto& [counter, bits] : key.further_rates)
            entry.rate_cell(counter).restore(bits);
        loaded_seqs_.push_back(key.seq);
        newest_loaded_ = std::max(newest_loaded_, key.seq);
    }
    if (spill_) spill_->sweep_if_many(ledger_time(), reclaimer_);
    return true;
}

// What the tables hold as one number.

// The sum of all hashes: it does not depend on their order.
std::string Tables::digest() const {
    Hash128 all{};
    KeyState state;
    std::string record;
    for (std::size_t i = 0; i < keys_.size(); ++i) {
        keys_[i].read(state);
        record.clear();
        append_facts(record, state);
        FieldWriter{record}(digested_part(keys_[i].use()));
        all = sum(all, hash128(record));
    }
    for (std::size_t i = 0; i < workspaces_.size(); ++i) {
        record.clear();
        FieldWriter{record}(*workspaces_[i].state.load());
        all = sum(all, hash128(record));
    }
    std::string bytes;
    append_u64(bytes, all[1]);
    append_u64(bytes, all[0]);
    return to_hex(bytes);
}

}}  // namespace keyledger::projections
