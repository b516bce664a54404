#include "projections/usage/units_reading.hpp"

#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/plan.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/statement_sums.hpp"
#include "ledger/rules/traded_units.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/indexes/meter_notes.hpp"
#include "projections/indexes/statement_rows.hpp"
#include "projections/tables/index_feed.hpp"
#include "projections/tables/key_search.hpp"
#include "projections/usage/old_runs.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

bool moves_its_key(const KeyChanged& changed) {
    return changed.has(Setting::owner) || changed.has(Setting::account);
}

bool moves_periods(const QuotaChange& change, const std::string& anchor_before,
                   const std::string& anchor_after) {
    return billing_calendar(change.before, anchor_before) !=
           billing_calendar(change.after, anchor_after);
}

// A new named quota on `cost` can begin an entry of a statement's `plans`, which no lot may span.
void cut_at_named_limits(const UnitsQuestion& question, const Envelope& change,
                         std::vector<QuotaChange>& changes) {
    if (question.asked >= UnitsAsked::lots) changes.push_back({change.time, change.seq});
}

void begin_after(UnitsQuestion& question, const Envelope& move) {
    question.since = std::max(question.since, move.time);
    question.after_seq = std::max(question.after_seq, move.seq);
}

std::uint64_t credits_after(const std::map<std::uint64_t, std::int64_t>& credited,
                            std::uint64_t held, SeqRange range) {
    auto sum = static_cast<std::int64_t>(held);
    for (auto one = credited.lower_bound(range.from);
         one != credited.end() && one->first < range.until; ++one)
        sum = std::clamp(sum + one->second, -1000 * credits_max, 1000 * credits_max);
    return static_cast<std::uint64_t>(std::max<std::int64_t>(sum, 0));
}

// A payer can have thousands of credits. The index tells them from changes without reading them.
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

// The newest change that has replaced a quota without a window; null if there is none.
QuotaChange* newest_rest(std::vector<QuotaChange>& changes) {
    const auto found = std::find_if(changes.rbegin(), changes.rend(), [](const QuotaChange& one) {
        return never_resets(one.before);
    });
    return found == changes.rend() ? nullptr : &*found;
}

// The seqs of the summaries that name the key.
std::set<std::uint64_t> summaries_naming(const LogBefore& past, const KeyId& key) {
    std::set<std::uint64_t> seqs;
    past.history.log().rows(Family::history, summary_row_key(key, 0),
                            summary_row_key(key, past.end),
                            [&](std::string_view row, std::string_view) {
                                seqs.insert(load_u64(row.substr(row.size() - u64_bytes)));
                                return true;
                            });
    return seqs;
}

// Those from before 0.4.0 don't set an account's own charges apart.
bool has_old_summary_since(const LogBefore& past, const KeyId& account, Timestamp since) {
    const std::set<std::uint64_t> summaries = summaries_naming(past, account);
    const auto first = summaries.lower_bound(past.seq_from(since));
    if (first == summaries.end()) return false;
    OldRuns runs(past.history, past.tables);
    while (!runs.is_complete())
        if (!runs.read_on()) return true;
    return runs.contains(*first);
}

}  // namespace

void UnitsReading::read(std::uint64_t end) {
    const LogBefore past(log_, tables_, end);
    const Timestamp first_day = bucket_start(question_.since, BucketWidth::day);
    credits_since_ = first_day < past.removed.before ? first_day : question_.since;
    read_life(past);
    if (question_.asked >= UnitsAsked::lots) read_refunded_debt(past);
    if (payer_.revision == 0 || question_.asked == UnitsAsked::changes) return;
    if (question_.meter == checks_meter && question_.asked == UnitsAsked::count)
        read_older_checks(past);
    own_.read(past);
    if (!question_.meter.empty()) return;
    const bool has_removed_days =
        std::max(question_.since, payer_.created_at) < past.removed.before;
    if (charges_) {
        charges_->read(past);
        find_members(past);
        for (auto& member : members_) member.second.read(past);
        has_old_summary_ =
            has_removed_days && has_old_summary_since(past, payer_.id, question_.since);
    }
    if (question_.asked != UnitsAsked::count) return;
    if (question_.after_seq == 0) read_credits(past);
    if (payer_.origin != Origin::imported || payer_.created_at < question_.since) return;
    if (has_removed_days) imported_.reset();
    for (const std::uint64_t seq :
         past.history.key_events(payer_.id, payer_.created_seq + 1, 1, KeyEvents::with_leases)) {
        const std::optional<PastEvent> first = past.history.event(seq);
        if (first && key_of_lease(first->event.body)) follow_payer(first->event);
    }
}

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
    const Timestamp kept = std::max(first, past.removed.before);
    auto days = all_buckets(log_, payer_.id, BucketWidth::stated_day, first, kept);
    days.merge(past.buckets(payer_.id, BucketWidth::day, kept,
                            tables_.ledger_time() + length_of(BucketWidth::day)));
    const std::string note = debt_note(rest->time);
    for (const auto& [day, counts] : days)
        for (const PaidUnits& line : counts.paid)
            if (line.environment == note)
                rest->debt_refunded += static_cast<std::uint64_t>(line.overage);
}

void UnitsReading::follow_payer(const Event& event) {
    const Envelope& envelope = event.envelope;
    const KeySettings& settings = payer_.settings;
    if (const auto* set = std::get_if<PlanSet>(&event.body)) {
        if (envelope.workspace == payer_.workspace && set->slug == settings.plan &&
            !settings.quota && set->before.quota != set->after.quota) {
            changes_.push_back({envelope.time, envelope.seq, quota_under(set->before, settings),
                                quota_under(set->after, settings)});
            if (question_.asked == UnitsAsked::lots &&
                moves_periods(changes_.back(), settings.billing_anchor, settings.billing_anchor))
                changes_.push_back({envelope.time, new_period_mark});
        } else if (envelope.workspace == payer_.workspace && set->slug == settings.plan &&
                   set->before.named_limits != set->after.named_limits) {
            cut_at_named_limits(question_, envelope, changes_);
        }
    } else if (const auto* used = std::get_if<KeysUsed>(&event.body); used && used->is_charge()) {
        for (const UseRow& row : used->rows) {
            const bool lessens = row.debt_refunded != 0 && row.key == payer_.id;
            if (QuotaChange* rest = lessens ? newest_rest(changes_) : nullptr)
                rest->debt_refunded += static_cast<std::uint64_t>(row.debt_refunded);
        }
    } else if (const auto* leased = std::get_if<QuotaLeased>(&event.body)) {
        // What an imported key had used before is no usage. A node's lease ends later.
        if (leased->of_key == payer_.id && payer_.origin == Origin::imported &&
            leased->until == payer_.created_at && leased->until >= question_.since)
            imported_ = leased->units;
    }
    if (const KeyId* key = key_of(event.body); !key || *key != question_.key) return;
    if (const auto* created = std::get_if<KeyCreated>(&event.body))
        payer_ = born(envelope, *created, {});
    else if (const auto* changed = std::get_if<KeyChanged>(&event.body))
        follow_change(envelope, *changed);
    else if (const auto* credited = std::get_if<KeyCredited>(&event.body))
        follow_credit(envelope, *credited);
    if (!question_.meter.empty()) return;
    // A plain account has rows only for what its quota has counted.
    const bool has_members = is_plain_account() && question_.asked == UnitsAsked::count;
    own_.scope().only_charges = is_plain_account() && !has_members;
    if (!has_members)
        charges_.reset();
    else if (!charges_)
        charges_ = UnitTally({.question = question_, .only_charges = true});
}

void UnitsReading::follow_credit(const Envelope& envelope, const KeyCredited& credited) {
    if (!credited.meter.empty()) return;
    credited_[envelope.seq] = credited.net_units();
    if (envelope.time >= credits_since_) paid_debts_ += credited.spent;
}

void UnitsReading::follow_change(const Envelope& envelope, const KeyChanged& changed) {
    constexpr std::uint32_t terms =
        limit_settings | bit_of(Setting::closed_at) | bit_of(Setting::customer_since);
    const std::string anchor = payer_.settings.billing_anchor;
    assign_settings(payer_.settings, changed.after, changed.changed);
    if ((changed.changed & terms) != 0) {
        changes_.push_back({changed.effective_at.value_or(envelope.time), envelope.seq,
                            changed.quota_before(), changed.quota_after(),
                            changed.after.quota.has_value()});
        if (question_.asked == UnitsAsked::lots &&
            (changed.before.closed_at ||
             moves_periods(changes_.back(), anchor, payer_.settings.billing_anchor)))
            changes_.push_back({changes_.back().time, new_period_mark});
    } else if (changed.has(Setting::named_limits)) {
        cut_at_named_limits(question_, envelope, changes_);
    }
    // After a plan's event, another one states the debt.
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

void UnitsReading::find_members(const LogBefore& past) {
    std::set<KeyId> keys;
    {
        const ReadGuard reading = tables_.read();
        const WorkspaceEntry& workspace = tables_.find_key(payer_.id)->workspace;
        for (const std::size_t place : places_with(tables_, workspace, account_term(payer_.id)))
            if (place < workspace.keys.size()) keys.insert(workspace.keys[place]->id);
    }
    // Those that have left, perhaps only after `end`.
    IndexCursor changes(tables_.event_index());
    changes.add({.events = class_of(KeyChanged{}),
                 .workspace = workspace_in_index(tables_, payer_.workspace)});
    const Timestamp day = bucket_start(question_.since, BucketWidth::day);
    SeqRange range{std::max(past.seq_from(day), payer_.created_seq), log_.next_seq()};
    while (const std::optional<std::uint64_t> seq = changes.first_in(range)) {
        range.from = *seq + 1;
        const std::optional<PastEvent> read = past.history.event(*seq);
        const auto* changed = read ? std::get_if<KeyChanged>(&read->event.body) : nullptr;
        if (changed && changed->before.account == payer_.id) keys.insert(changed->key);
    }
    for (const KeyId& key : keys)
        for (const std::uint64_t seq :
             past.history.newest_key_events(key, past.end, SIZE_MAX, KeyEvents::life_cycle))
            if (const auto read = past.history.event(seq)) follow_member(read->event);
}

// Before format 6, only the buckets of a customer's keys count their checks.
void UnitsReading::read_older_checks(const LogBefore& past) {
    const std::uint64_t seq = std::min(split_format_seq(log_), past.end - 1);
    const auto move = payer_.created_seq < seq ? past.history.event(seq) : std::nullopt;
    if (!move || move->event.envelope.time < question_.since) return;
    begin_after(own_.scope().question, move->event.envelope);
    find_members(past);
    for (auto& [key, stay] : std::exchange(members_, {})) {
        UnitTally::Scope& scope = stay.scope();
        if (scope.question.after_seq > seq) continue;
        scope.question.meter.clear();
        if (scope.until.seq == 0 || scope.until.seq > seq)
            scope.until = {move->event.envelope.time, seq + 1};
        stay.read(past);
        older_checks_ += stay.answer().checks;
    }
}

void UnitsReading::follow_member(const Event& event) {
    const Envelope& envelope = event.envelope;
    const auto each_stay = [&](const KeyId& key, const auto& visit) {
        for (auto [stay, end] = members_.equal_range(key); stay != end; ++stay) visit(stay->second);
    };
    if (const auto* used = std::get_if<KeysUsed>(&event.body))
        for (const UseRow& row : used->rows)
            each_stay(row.key, [&](UnitTally& stay) { stay.add(row, envelope.seq); });
    const auto* created = std::get_if<KeyCreated>(&event.body);
    const auto* changed = std::get_if<KeyChanged>(&event.body);
    if (!created && !(changed && moves_its_key(*changed))) return;
    if ((created ? created->settings : changed->after).account == payer_.id) {
        UnitsQuestion question = question_;
        question.key = envelope.stream.key;
        if (changed) begin_after(question, envelope);
        members_.emplace(question.key, UnitTally({.question = question}));
    }
    if (!changed) return;
    each_stay(changed->key, [&](UnitTally& stay) {
        UnitTally::Scope& scope = stay.scope();
        scope.moves.push_back({envelope.time, envelope.seq});
        if (changed->before.account == payer_.id && scope.until.seq == 0)
            scope.until = scope.moves.back();
    });
}

// Where rows don't say what credits paid, it takes the balance at `since`, and so a replay.
void UnitsReading::read_credits(const LogBefore& past) {
    const std::uint64_t first = past.seq_from(credits_since_);
    const std::uint64_t first_credit = credited_.empty() ? past.end : credited_.begin()->first;
    const bool is_stated = payer_.is_customer()
                               ? !own_.has_unstated_units() && split_format_seq(log_) < past.end
                               : split_format_seq(log_) < std::max(first, first_credit);
    if (is_stated) return;
    held_seq_ = first;
    held_ = credits_after(credited_, 0, {0, first});
    if (held_ == 0) return;
    {
        const ReadGuard reading = tables_.read();
        const KeyEntry& entry = *tables_.find_key(payer_.id);
        const bool is_unspent = credits_of(entry.use()) >= credits_after(credited_, 0, {0, no_end});
        if (is_unspent && entry.state().seq < past.end) return;
    }
    // A replay begins at a summary, and needs all details from there on.
    const std::set<std::uint64_t> summaries = summaries_naming(past, payer_.id);
    const auto next = summaries.lower_bound(first);
    const std::uint64_t base = next == summaries.begin() ? payer_.created_seq : *std::prev(next);
    if (const auto begun = base < past.removed.until ? past.history.event(base) : std::nullopt) {
        const Timestamp day = bucket_start(begun->event.envelope.time, BucketWidth::day);
        const Timestamp until = std::min(credits_since_, past.removed.before);
        knows_credits_ = all_buckets(log_, payer_.id, BucketWidth::stated_day, day, until).empty();
    }
    const auto then =
        knows_credits_ ? past.history.key_at(payer_.id, first - 1, SIZE_MAX) : std::nullopt;
    held_ = then ? credits_of(then->use) : 0;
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
    answer.units += older_checks_;
    if (question_.asked != UnitsAsked::count || !question_.meter.empty()) return answer;
    if (charges_) {
        UnitsAnswer sum = charges_->answer();
        for (const auto& member : members_) sum.units += member.second.answer().units;
        // The portal's accounts take over a key's count.
        const bool may_have_more = is_shared_account(payer_) || has_old_summary_;
        answer.unpaid = answer.units = std::max(sum.units, may_have_more ? answer.units : 0);
    }
    answer.units += imported_.value_or(0);
    answer.lacks_import = !imported_;
    if (payer_.is_customer() && !own_.has_unstated_units()) return answer;
    answer.knows_credits = knows_credits_;
    if (held_seq_) answer.credits_had = credits_after(credited_, held_, {*held_seq_, no_end});
    const std::uint64_t spent = static_cast<std::uint64_t>(own_.credits_spent()) + paid_debts_;
    const bool is_replayed = held_seq_ && knows_credits_;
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
    const Timestamp kept = std::max(since, past.removed.before);
    until = bucket_start(until - Duration(1), width) + length_of(width);
    auto buckets = past.buckets(key, width, kept, until);
    if (width == BucketWidth::day && since < kept)
        buckets.merge(all_buckets(past.history.log(), key, BucketWidth::stated_day, since,
                                  std::min(until, kept)));
    std::map<Timestamp, MeterSums> found;
    for (const auto& [start, counts] : buckets) {
        for (const PaidUnits& line : counts.paid) {
            const std::string meter(meter_of_note(line));
            if (!meter.empty() && !is_built_in_meter(meter) && line.total() != 0)
                add_booked(found[start][meter], line.total());
        }
    }
    return found;
}

}}  // namespace keyledger::projections
