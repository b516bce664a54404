#include "replication/commit/pending_history.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/recount.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/typed_row.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/history/open_leases.hpp"
#include "projections/history/running_period.hpp"
#include "projections/history/stored_keys.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/statement_rows.hpp"
#include "replication/commit/readings.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

// Older formats state a recount as a return of this node.
std::optional<QuotaReturned> as_return(const Event& event) {
    if (const auto* returned = get_if<QuotaReturned>(&event.body)) return *returned;
    const auto* recounted = get_if<QuotaRecounted>(&event.body);
    if (!recounted || !recounted->new_windows) return std::nullopt;
    return QuotaReturned{.of_key = recounted->of_key, .holder = {.node = recount_node}};
}

// Under which ID the index of streams lists the event.
KeyId stream_id_of(const Event& event) {
    const auto* set = get_if<PlanSet>(&event.body);
    return set ? plan_id(event.envelope.workspace, set->slug) : event.envelope.stream.key;
}

PastTerms terms_under(const PlanTerms& plan, const KeySettings& settings, Timestamp from) {
    const auto quota = settings.quota ? settings.quota : quota_under(plan, settings);
    return {from, quota, named_limits_under(plan, settings),
            billing_calendar(quota, settings.billing_anchor)};
}

}  // namespace

void PendingHistory::clear() {
    recent_.clear();
    lifetimes_.clear();
    sealed_ = nullptr;
    returned_.clear();
    posted_seq_ = 0;
}

void PendingHistory::note(const Event& event) {
    if (const std::optional<QuotaReturned> returned = as_return(event)) {
        returned_.push_back(*returned);
    } else if (holds_alternative<StatementsPosted>(event.body)) {
        posted_seq_ = event.envelope.seq;
    }
}

std::optional<Envelope> PendingHistory::envelope(std::uint64_t seq) const {
    if (sealed_ && seq >= tables_.next_seq() && seq - tables_.next_seq() < sealed_->size())
        return (*sealed_)[seq - tables_.next_seq()].event.envelope;
    const std::optional<StoredEvent> stored =
        seq <= tables_.applied() ? log_.read(seq) : std::nullopt;
    std::optional<Event> event = stored ? decode(stored->leaf, stored->personal) : std::nullopt;
    return event ? std::optional(std::move(event->envelope)) : std::nullopt;
}

std::optional<std::vector<Event>> PendingHistory::life_cycle(const KeyId& id) const {
    const History history(log_, tables_.use_tail());
    auto events = StoredKeys(tables_, &history).life_cycle(id, tables_.next_seq());
    if (!events || !sealed_ || view_.key(id)->seq < tables_.next_seq()) return events;
    for (const SealedEvent& pending : *sealed_)
        if (pending.event.envelope.stream.key == id) events->push_back(pending.event);
    return events;
}

std::vector<PastLifetime> PendingHistory::key_lifetimes(const std::string& workspace) const {
    const auto [known, is_new] = lifetimes_.try_emplace(workspace);
    if (is_new)
        known->second =
            History(log_, tables_.use_tail()).key_lifetimes(workspace, tables_.applied());
    std::vector<PastLifetime> lifetimes = known->second;
    if (!sealed_ || view_.workspace(workspace)->seq < tables_.next_seq()) return lifetimes;
    for (const SealedEvent& pending : *sealed_) {
        const Envelope& envelope = pending.event.envelope;
        if (envelope.workspace != workspace) continue;
        if (const auto* created = get_if<WorkspaceCreated>(&pending.event.body))
            note_lifetime(lifetimes, envelope.seq, created->document);
        if (const auto* changed = get_if<WorkspaceChanged>(&pending.event.body))
            note_lifetime(lifetimes, envelope.seq, changed->after);
    }
    return lifetimes;
}

// The changes of this batch appear as one.
std::optional<PastChanges> PendingHistory::changes_since(const KeyId& id,
                                                         LedgerMoment since) const {
    const KeyEntry* entry = tables_.find_key(id);
    if (!entry || view_.key(id)->seq < since.seq) return PastChanges();
    const History history(log_, tables_.use_tail());
    auto changes = StoredKeys(tables_, &history).changes_since(id, since);
    KeyChanged pending = difference(entry->state().settings, view_.key(id)->settings);
    if (changes && pending.changed != 0)
        changes->insert(changes->begin(), PastChange{view_.key(id)->seq, std::move(pending)});
    return changes;
}

std::uint64_t PendingHistory::seq_at(Timestamp time) const {
    const History history(log_, tables_.use_tail(), &tables_.event_index());
    return history.seq_at(time, tables_.applied()).value_or(0);
}

const Event* PendingHistory::logged(std::uint64_t seq) const {
    std::optional<Event>& event = recent_[seq];
    if (!event) event = logged_event(log_, seq);
    return event ? &*event : nullptr;
}

// A flush of checks can't wait for a repair, so this looks up one revision after the other: a scan
// would begin in the oldest file, and find nothing if that one is damaged.
std::vector<const Event*> PendingHistory::events_after(const KeyId& id, std::uint64_t revision,
                                                       std::uint64_t seq, Timestamp time) const {
    std::vector<const Event*> pending, events;
    if (sealed_ && seq >= tables_.next_seq())
        for (const SealedEvent& sealed : *sealed_)
            if (stream_id_of(sealed.event) == id) pending.push_back(&sealed.event);
    for (; revision > 1; --revision) {
        const Event* event = nullptr;
        if (events.size() < pending.size())
            event = pending[pending.size() - 1 - events.size()];
        else if (const auto row = log_.row(Family::streams, stream_row_key(id, revision)))
            event = logged(load_u64(*row));
        if (!event || event->envelope.time <= time) break;
        events.push_back(event);
    }
    return events;
}

// Whether the move is part of an adoption that came with an opening bill.
bool PendingHistory::bills_earlier_use(const KeyChanged& move) const {
    if (move.has(Setting::owner) || !move.after.account) return false;
    if (move.before.account && !is_shared_account(*view_.key(*move.before.account))) return false;
    const KeyState& account = *view_.key(*move.after.account);
    if (!account.is_customer()) return false;
    if (account.settings.customer_since != account.created_at ||
        (move.changed & limit_settings) != 0)
        return true;
    // Otherwise only the bill tells an adoption from a sign-up. It is the customer's first row.
    const auto opens = [&](const Event& event) {
        const auto* used = get_if<KeysUsed>(&event.body);
        const UseRow* row = used && used->is_charge() ? &used->rows.front() : nullptr;
        return row != nullptr && row->key == account.id && row_as<OpeningBillRow>(*row);
    };
    if (sealed_ && account.created_seq >= tables_.next_seq())
        return std::ranges::any_of(*sealed_, opens, &SealedEvent::event);
    const History history(log_, tables_.use_tail());
    // A suspension may come before it.
    return std::ranges::any_of(
        history.key_events(account.id, account.created_seq + 1, 2, KeyEvents::with_uses),
        [&](std::uint64_t seq) {
            const std::optional<PastEvent> past = history.event(seq);
            return past && opens(past->event);
        });
}

// A change in this batch came after every check, because no node has seen it yet.
std::optional<KeyId> PendingHistory::account_at(const KeyId& id, Timestamp time) const {
    const KeyEntry* entry = tables_.find_key(id);
    if (!entry) return view_.key(id)->settings.account;
    std::optional<KeyId> account = view_.key(id)->settings.account;
    std::optional<KeyId> adopter;
    const auto undo = [&](const KeyChanged& changed) {
        if (changed.has(Setting::account)) account = changed.before.account;
        if (changed.has(Setting::account) || changed.has(Setting::owner))
            adopter = bills_earlier_use(changed) ? changed.after.account : std::nullopt;
    };
    undo(difference(entry->state().settings, view_.key(id)->settings));
    for (const Event* event : events_after(id, entry->state().revision, 0, time))
        if (const auto* changed = get_if<KeyChanged>(&event->body)) undo(*changed);
    // The opening bill lacks the checks that weren't recorded yet.
    return adopter ? adopter : account;
}

// It goes back from the present, and undoes each change of the payer and of the plan that it had.
std::vector<PastTerms> PendingHistory::terms_since(const KeyId& id, Timestamp time) const {
    static const Plan no_plan;
    const KeyState& key = *view_.key(id);
    KeySettings settings = key.settings;
    std::vector<PastTerms> terms;
    const auto go_back_to = [&](Timestamp from) {
        const Timestamp until = terms.empty() ? Timestamp::max() : terms.back().from;
        const Plan* found = view_.workspace(key.workspace)->plans.find(settings.plan);
        const Plan& plan = found ? *found : no_plan;
        const PlanTerms* then = &plan.terms;
        if (plan.changed_at > from) {
            const KeyId stream = plan_id(key.workspace, plan.slug);
            for (const Event* edit : events_after(stream, plan.revision, plan.seq, from)) {
                if (edit->envelope.time <= until)
                    terms.push_back(terms_under(*then, settings, edit->envelope.time));
                if (const auto* set = get_if<PlanSet>(&edit->body)) then = &set->before;
            }
        }
        terms.push_back(terms_under(*then, settings, from));
    };
    for (const Event* event : events_after(id, key.revision, key.seq, time)) {
        const auto* changed = get_if<KeyChanged>(&event->body);
        // Nodes start a next plan by their own clocks, before the leader records it.
        const Timestamp from =
            changed ? changed->effective_at.value_or(event->envelope.time) : time;
        if (from <= time) continue;
        go_back_to(from);
        assign_settings(settings, changed->before, changed->changed);
    }
    go_back_to(time);
    std::ranges::reverse(terms);
    return terms;
}

std::optional<Timestamp> PendingHistory::joined_start(const KeyId& id, Timestamp boundary) const {
    const KeyEntry* entry = tables_.find_key(id);
    if (!entry) return {};
    const KeyState committed = entry->state();
    const QuotaLimit calendar = billing_calendar(*view_.key(id));
    if (calendar == billing_calendar(committed))
        return find_joined_start(History(log_, tables_.use_tail()), committed, boundary);
    const std::optional<Timestamp> due = committed.settings.next_plan_at;
    if (!sealed_ || !due || !is_short_period(*due, boundary)) return {};
    const auto starts_calendar = [&](const SealedEvent& pending) {
        const auto* changed = get_if<KeyChanged>(&pending.event.body);
        return changed && changed->key == id && changed->effective_at &&
               calendar ==
                   billing_calendar(changed->quota_after(), committed.settings.billing_anchor);
    };
    return std::ranges::any_of(*sealed_, starts_calendar) ? due : std::nullopt;
}

bool PendingHistory::has_returned(const KeyId& id, const LeaseTag& run, std::uint64_t after) const {
    const auto is_of_run = [&](const QuotaReturned& returned) {
        return returned.of_key == id && returned.holder.is_same_run(run);
    };
    const History history(log_, tables_.use_tail());
    for (const std::uint64_t seq :
         lease_events(log_, id, {after + 1, view_.next_seq()}, SIZE_MAX)) {
        const std::optional<PastEvent> read = history.event(seq);
        if (!read) return true;
        const std::optional<QuotaReturned> returned = as_return(read->event);
        if (returned && is_of_run(*returned)) return true;
    }
    return std::ranges::any_of(returned_, is_of_run);
}

BookMarks PendingHistory::book_marks() const {
    BookMarks marks = stored_book_marks(log_, tables_.next_seq());
    if (posted_seq_ != 0) marks.posted_seq = posted_seq_;
    return marks;
}

void PendingHistory::catch_up(Readings& readings) const {
    const std::uint64_t first = tables_.next_seq();
    const auto event_at = [&](std::uint64_t seq) -> const Event* {
        return seq >= first ? &(*sealed_)[seq - first].event : logged(seq);
    };
    readings.catch_up(first + (sealed_ ? sealed_->size() : 0), event_at);
    if (readings.kept()) catch_up(*readings.kept());
}

void PendingHistory::answer_from(Readings* readings) {
    readings_ = readings;
    if (readings) catch_up(*readings);
}

std::optional<UnitsAnswer> PendingHistory::read_here(const UnitsQuestion& question) const {
    constexpr int attempts = 8;  // by the last, the reading has grown to take in all units
    Readings own;
    std::optional<UnitsAnswer> answer = own.ask(question);
    for (int attempt = 0; attempt < attempts && !answer; ++attempt) {
        own.read(log_, tables_, tables_.next_seq());
        catch_up(own);
        answer = own.ask(question);
    }
    return answer;
}

UnitsAnswer PendingHistory::units(const UnitsQuestion& question) const {
    const ReadWatch reads;
    std::optional<UnitsAnswer> answer;
    // A new payer has no past that would be worth a wait.
    if (!readings_ || !tables_.find_key(question.key)) answer = read_here(question);
    if (!answer && readings_) answer = readings_->ask(question);
    if (!answer && !readings_) ReadWatch::note({"the usage can't be read before the next commit"});
    if (answer) answer->is_unread = reads.has_failed();
    return std::move(answer).value_or(UnitsAnswer{.is_unread = true});
}

}}  // namespace keyledger::replication
