#include "projections/usage/units_reading.hpp"

#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/plan.hpp"
#include "ledger/rules/statement_sums.hpp"
#include "projections/indexes/meter_notes.hpp"
#include "projections/indexes/statement_rows.hpp"
#include "projections/tables/index_feed.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

bool moves_its_key(const KeyChanged& changed) {
    return changed.has(Setting::owner) || changed.has(Setting::account);
}

void begin_after(UnitsQuestion& question, const Envelope& move) {
    question.since = std::max(question.since, move.time);
    question.after_seq = std::max(question.after_seq, move.seq);
}

// Keeps only the first event and the KeyChanged events. A payer can have thousands of credits,
// which only a count needs, and the index tells them from changes without reading them.
void keep_changes_of_life(const LogBefore& past, std::vector<std::uint64_t>& life) {
    constexpr std::size_t few = 16;
    const auto created = life.size() > few ? past.history.event(life.front()) : std::nullopt;
    if (!created) return;
    IndexCursor changes(past.tables.event_index());
    changes.add({.events = class_of(KeyChanged{}),
                 .workspace = workspace_in_index(past.tables, created->event.envelope.workspace)});
    std::uint64_t next = life.front();
    for (const std::uint64_t seq : std::exchange(life, {})) {
        if (next < seq) next = changes.first_in({seq, past.end}).value_or(past.end);
        if (next == seq) life.push_back(seq);
    }
}

// The newest change that has replaced a `never` quota, whose debt rests since then. May be null.
QuotaChange* newest_rest(std::vector<QuotaChange>& changes) {
    const auto found = std::find_if(changes.rbegin(), changes.rend(), [](const QuotaChange& one) {
        return never_resets(one.before);
    });
    return found == changes.rend() ? nullptr : &*found;
}

}  // namespace

void UnitsReading::read(std::uint64_t end) {
    const LogBefore past(log_, tables_, end);
    const Timestamp first_day = bucket_start(question_.since, BucketWidth::day);
    credits_since_ = first_day < past.removed.before ? first_day : question_.since;
    read_life(past);
    if (question_.asked >= UnitsAsked::lots) read_refunded_debt(past);
    if (payer_.revision == 0 || question_.asked == UnitsAsked::changes) return;
    if (question_.meter == checks_meter && question_.asked == UnitsAsked::count) {
        // A customer's own rows count their checks only from format 6.
        const std::uint64_t seq = std::min(split_format_seq(log_), end - 1);
        const auto raise = payer_.created_seq < seq ? past.history.event(seq) : std::nullopt;
        if (raise && raise->event.envelope.time >= question_.since) {
            begin_after(own_.scope().question, raise->event.envelope);
            find_stays(past);
            old_checks_ = old_checks_of(past, std::exchange(stays_, {}), raise->event.envelope);
        }
    }
    own_.read(past);
    if (!question_.meter.empty()) return;
    const bool has_removed_days =
        std::max(question_.since, payer_.created_at) < past.removed.before;
    if (charges_) {
        charges_->read(past);
        find_stays(past);
        for (auto& [key, stay] : stays_) stay.read(past);
        has_old_summary_ =
            has_removed_days && has_old_summary_since(past, payer_.id, question_.since);
    }
    if (question_.asked != UnitsAsked::count) return;
    if (question_.after_seq == 0) old_credits_.read(past, payer_, own_, credits_since_);
    if (payer_.origin != Origin::imported || payer_.created_at < question_.since) return;
    // An import states what a key had used before as a lease, right after the key is created.
    if (has_removed_days) imported_.reset();
    for (const std::uint64_t seq :
         past.history.key_events(payer_.id, payer_.created_seq + 1, 1, KeyEvents::with_leases)) {
        const std::optional<PastEvent> first = past.history.event(seq);
        if (first && key_of_lease(first->event.body)) follow_payer(first->event);
    }
}

// Follows the payer's own events, and for a question about lots or changes those of its plans.
void UnitsReading::read_life(const LogBefore& past) {
    const History& history = past.history;
    auto own = history.newest_key_events(question_.key, past.end, SIZE_MAX, KeyEvents::life_cycle);
    if (question_.asked != UnitsAsked::count) keep_changes_of_life(past, own);
    std::set<std::uint64_t> unread(own.begin(), own.end());
    std::set<std::string> plans{""};
    while (!unread.empty()) {
        const std::uint64_t seq = unread.extract(unread.begin()).value();
        const std::optional<PastEvent> read = history.event(seq);
        if (!read) return;
        follow_payer(read->event);
        const std::string& slug = payer_.settings.plan;
        if (question_.asked < UnitsAsked::lots || !plans.insert(slug).second) continue;
        for (const std::uint64_t later : history.plan_events(payer_.workspace, slug, past.end - 1))
            if (later > seq) unread.insert(later);
    }
    if (question_.asked != UnitsAsked::lots) return;
    for (const QuotaChange& change : changes_) own_.scope().question.cuts.push_back(change.time);
}

void UnitsReading::read_refunded_debt(const LogBefore& past) {
    QuotaChange* rest = newest_rest(changes_);
    if (!rest || rest->resting_debt == 0) return;
    const Timestamp first = bucket_start(rest->time, BucketWidth::day);
    const std::string note = debt_note(rest->time);
    for (const auto& [day, counts] :
         past.buckets(payer_.id, BucketWidth::day, first, past.tomorrow()))
        for (const PaidUnits& line : counts.paid)
            if (line.environment == note)
                rest->debt_refunded += static_cast<std::uint64_t>(line.overage);
}

void UnitsReading::follow_payer(const Event& event) {
    const Envelope& envelope = event.envelope;
    if (const auto* set = get_if<PlanSet>(&event.body)) {
        follow_plan(envelope, *set);
    } else if (const auto* used = get_if<KeysUsed>(&event.body); used && used->is_charge()) {
        for (const UseRow& row : used->rows) {
            const auto refund = row.key == payer_.id ? row_as<DebtRefundRow>(row) : std::nullopt;
            if (QuotaChange* rest = refund ? newest_rest(changes_) : nullptr)
                rest->debt_refunded += static_cast<std::uint64_t>(refund->units);
        }
    } else if (const auto* leased = get_if<QuotaLeased>(&event.body)) {
        // Only the lease of an import ends at the moment of the key's creation.
        if (leased->of_key == payer_.id && payer_.origin == Origin::imported &&
            leased->until == payer_.created_at && leased->until >= question_.since)
            imported_ = leased->units;
    }
    if (const KeyId* key = key_of(event.body); !key || *key != question_.key) return;
    if (const auto* created = get_if<KeyCreated>(&event.body))
        payer_ = born(envelope, *created, {});
    if (const auto* changed = get_if<KeyChanged>(&event.body)) follow_change(envelope, *changed);
    if (const auto* bought = get_if<KeyCredited>(&event.body); bought && bought->meter.empty()) {
        old_credits_.add(envelope.seq, bought->net_units());
        if (envelope.time >= credits_since_) paid_debts_ += bought->spent;
    }
    if (!question_.meter.empty()) return;
    // The event may have created a plain account, or turned one into a customer.
    const bool has_members = is_plain_account() && question_.asked == UnitsAsked::count;
    own_.scope().only_charges = is_plain_account() && !has_members;
    if (!has_members)
        charges_.reset();
    else if (!charges_)
        charges_ = UnitTally({.question = question_, .only_charges = true});
}

void UnitsReading::follow_plan(const Envelope& envelope, const PlanSet& set) {
    const KeySettings& settings = payer_.settings;
    if (envelope.workspace != payer_.workspace || set.slug != settings.plan) return;
    if (!settings.quota && set.before.quota != set.after.quota)
        add_change({envelope.time, envelope.seq, quota_under(set.before, settings),
                    quota_under(set.after, settings)},
                   settings.billing_anchor);
    else if (set.before.named_limits != set.after.named_limits)
        cut_at_named_limits(envelope);
}

void UnitsReading::add_change(QuotaChange change, const std::string& anchor_before) {
    change.restarts_period = billing_calendar(change.before, anchor_before) !=
                             billing_calendar(change.after, payer_.settings.billing_anchor);
    changes_.push_back(std::move(change));
}

// No lot may span a change of named limits: a receipt must tell the units of its own terms, and a
// new named quota on `cost` can begin an entry of a statement's `plans`.
void UnitsReading::cut_at_named_limits(const Envelope& envelope) {
    if (question_.asked >= UnitsAsked::lots) changes_.push_back({envelope.time, envelope.seq});
}

void UnitsReading::follow_change(const Envelope& envelope, const KeyChanged& changed) {
    constexpr std::uint32_t terms =
        limit_settings | bit_of(Setting::closed_at) | bit_of(Setting::customer_since);
    const std::string anchor = payer_.settings.billing_anchor;
    assign_settings(payer_.settings, changed.after, changed.changed);
    if ((changed.changed & terms) != 0) {
        add_change({changed.effective_at.value_or(envelope.time), envelope.seq,
                    changed.quota_before(), changed.quota_after(), changed.after.quota.has_value()},
                   anchor);
        if (changed.before.closed_at) changes_.back().restarts_period = true;
    } else if (changed.has(Setting::named_limits)) {
        cut_at_named_limits(envelope);
    }
    // A PlanSet can't state each payer's debt, so a KeyChanged that changes nothing follows it.
    if (QuotaChange* rest = changed.resting_debt > 0 ? newest_rest(changes_) : nullptr)
        rest->resting_debt = changed.resting_debt;
    if (!moves_its_key(changed)) return;
    UnitTally::Scope& scope = own_.scope();
    scope.moves.push_back({envelope.time, envelope.seq});
    if ((question_.in_account && changed.has(Setting::account)) ||
        (question_.with_owner && (has_value(changed.before.owner) || changed.before.account))) {
        begin_after(scope.question, envelope);
        own_ = UnitTally(scope);
    }
}

void UnitsReading::find_stays(const LogBefore& past) {
    std::set<KeyId> keys;
    {
        const ReadGuard reading = tables_.read();
        const WorkspaceEntry& workspace = tables_.find_key(payer_.id)->workspace;
        for (const std::size_t place : places_with(tables_, workspace, account_term(payer_.id)))
            if (place < workspace.keys.size()) keys.insert(workspace.keys[place]->id);
    }
    // The tables have the present members. Others have left since, perhaps only after `past.end`.
    IndexCursor changes(tables_.event_index());
    changes.add({.events = class_of(KeyChanged{}),
                 .workspace = workspace_in_index(tables_, payer_.workspace)});
    const Timestamp day = bucket_start(question_.since, BucketWidth::day);
    std::uint64_t left = std::max(past.seq_from(day), payer_.created_seq);
    for (const std::uint64_t end = log_.next_seq(); changes.seek(left, end); ++left) {
        const std::optional<PastEvent> read = past.history.event(left);
        const auto* changed = read ? get_if<KeyChanged>(&read->event.body) : nullptr;
        if (changed && changed->before.account == payer_.id) keys.insert(changed->key);
    }
    for (const KeyId& key : keys)
        for (const std::uint64_t seq :
             past.history.newest_key_events(key, past.end, SIZE_MAX, KeyEvents::life_cycle))
            if (const auto read = past.history.event(seq)) follow_member(read->event);
}

void UnitsReading::follow_member(const Event& event) {
    const Envelope& envelope = event.envelope;
    for (const UseRow& row : rows_of(event))
        for (auto [stay, end] = stays_.equal_range(row.key); stay != end; ++stay)
            stay->second.add(row, envelope.seq);
    const auto* created = get_if<KeyCreated>(&event.body);
    const auto* changed = get_if<KeyChanged>(&event.body);
    if (!created && !(changed && moves_its_key(*changed))) return;
    if ((created ? created->settings : changed->after).account == payer_.id) {
        UnitsQuestion question = question_;
        question.key = envelope.stream.key;
        if (changed) begin_after(question, envelope);
        stays_.emplace(question.key, UnitTally({.question = question}));
    }
    if (!changed) return;
    for (auto [stay, end] = stays_.equal_range(changed->key); stay != end; ++stay) {
        UnitTally::Scope& scope = stay->second.scope();
        scope.moves.push_back({envelope.time, envelope.seq});
        if (changed->before.account == payer_.id && scope.until.seq == 0)
            scope.until = scope.moves.back();
    }
}

bool UnitsReading::add(const Event& event) {
    const bool was_plain_account = is_plain_account();
    follow_payer(event);
    if (question_.asked == UnitsAsked::changes) return true;
    own_.add(event);
    if (charges_) {
        charges_->add(event);
        follow_member(event);
    }
    return is_plain_account() || !was_plain_account;
}

bool UnitsReading::turn_to(const UnitsQuestion& question) {
    own_.scope().question.enough = question.enough;
    own_.scope().question.filter = question.filter;
    return own_.suffices();
}

std::optional<KeyId> UnitsReading::only_key() const {
    const bool may_have_members = charges_ || payer_.revision == 0;
    return may_have_members ? std::nullopt : std::optional(question_.key);
}

UnitsAnswer UnitsReading::answer() const {
    UnitsAnswer answer = own_.answer();
    answer.changes = changes_;
    answer.units += old_checks_;
    if (question_.asked != UnitsAsked::count || !question_.meter.empty()) return answer;
    if (charges_) {
        UnitsAnswer sum = charges_->answer();
        for (const auto& [key, stay] : stays_) sum.units += stay.answer().units;
        // The account's own rows can have more: an account that the portal has created takes over
        // a key's count, and an old summary doesn't say which units were charges.
        const bool may_have_more = is_shared_account(payer_) || has_old_summary_;
        answer.unpaid = answer.units = std::max(sum.units, may_have_more ? answer.units : 0);
    }
    answer.units += imported_.value_or(0);
    answer.lacks_import = !imported_;
    if (payer_.is_customer() && !own_.has_unstated_units()) return answer;
    const std::uint64_t spent = own_.credits_spent() + paid_debts_;
    const bool is_replayed = old_credits_.fill_in(answer);
    if (static_cast<std::int64_t>(spent) > 0 && !is_replayed) answer.from_credits += spent;
    return answer;
}

std::uint64_t find_units(const EventLog& log, const Tables& tables, const UnitsQuestion& question) {
    UnitsReading reading(log, tables, question);
    reading.read(tables.applied() + 1);
    return reading.answer().units;
}

std::map<Timestamp, MeterSums> find_meter_usage(const LogBefore& past, const KeyId& key,
                                                BucketWidth width, Timestamp since,
                                                Timestamp until) {
    until = bucket_start(until - Duration(1), width) + length_of(width);
    std::map<Timestamp, MeterSums> found;
    for (const auto& [start, counts] : past.buckets(key, width, since, until)) {
        for (const PaidUnits& line : counts.paid) {
            const std::string meter(meter_of_note(line));
            if (!meter.empty() && !is_built_in_meter(meter) && line.total() != 0)
                add_booked(found[start][meter], line.total());
        }
    }
    return found;
}

}}  // namespace keyledger::projections
