#include "projections/usage/old_formats.hpp"

#include "ledger/rules/quota.hpp"
#include "projections/indexes/statement_rows.hpp"

#include <algorithm>
#include <set>

namespace keyledger { inline namespace projections {
namespace {

// The seqs of the summaries that name the key.
std::set<std::uint64_t> summaries_naming(const LogBefore& past, const KeyId& key) {
    std::set<std::uint64_t> seqs;
    const auto add_seq = [&](std::string_view row, std::string_view) {
        return seqs.insert(load_u64(row.substr(row.size() - u64_bytes))).second;
    };
    past.history.log().rows(Family::history, summary_row_key(key, 0),
                            summary_row_key(key, past.end), add_seq);
    return seqs;
}

}  // namespace

std::uint64_t ReplayedCredits::with_purchases(std::uint64_t held, SeqRange events) const {
    auto sum = static_cast<std::int64_t>(held);
    for (auto one = credited_.lower_bound(events.from);
         one != credited_.end() && one->first < events.until; ++one)
        sum = std::clamp(sum + one->second, -1000 * credits_max, 1000 * credits_max);
    return static_cast<std::uint64_t>(std::max<std::int64_t>(sum, 0));
}

void ReplayedCredits::read(const LogBefore& past, const KeyState& payer, const UnitTally& own,
                           Timestamp since) {
    const EventLog& log = past.history.log();
    const std::uint64_t first = past.seq_from(since), raised = split_format_seq(log);
    const std::uint64_t first_credit = credited_.empty() ? past.end : credited_.begin()->first;
    const bool is_stated = payer.is_customer() ? !own.has_unstated_units() && raised < past.end
                                               : raised < std::max(first, first_credit);
    if (is_stated) return;
    first_seq_ = first;
    // No replay is needed if the payer had bought no credits by then, or has never spent any.
    held_ = with_purchases(0, {0, first});
    if (held_ == 0) return;
    {
        const ReadGuard reading = past.tables.read();
        const KeyEntry& entry = *past.tables.find_key(payer.id);
        const bool is_unspent = credits_of(entry.use()) >= with_purchases(0, {0, no_end});
        if (is_unspent && entry.state().seq < past.end) return;
    }
    // A replay begins at a summary, and needs all details from there on.
    const std::set<std::uint64_t> summaries = summaries_naming(past, payer.id);
    const auto next = summaries.lower_bound(first);
    const std::uint64_t base = next == summaries.begin() ? payer.created_seq : *std::prev(next);
    if (const auto begun = base < past.removed.until ? past.history.event(base) : std::nullopt) {
        const Timestamp day = bucket_start(begun->event.envelope.time, BucketWidth::day);
        const Timestamp until = std::min(since, past.removed.before);
        is_known_ = all_buckets(log, payer.id, BucketWidth::stated_day, day, until).empty();
    }
    const auto then = is_known_ ? past.history.key_at(payer.id, first - 1, SIZE_MAX) : std::nullopt;
    held_ = then ? credits_of(then->use) : 0;
}

bool ReplayedCredits::fill_in(UnitsAnswer& answer) const {
    answer.knows_credits = is_known_;
    if (first_seq_) answer.credits_had = with_purchases(held_, {*first_seq_, no_end});
    return first_seq_ && is_known_;
}

std::uint64_t old_checks_of(const LogBefore& past, std::multimap<KeyId, UnitTally> stays,
                            const Envelope& raise) {
    std::uint64_t checks = 0;
    for (auto& [key, stay] : stays) {
        UnitTally::Scope& scope = stay.scope();
        if (scope.question.after_seq > raise.seq) continue;
        scope.question.meter.clear();
        if (scope.until.seq == 0 || scope.until.seq > raise.seq)
            scope.until = {raise.time, raise.seq + 1};
        stay.read(past);
        checks += stay.answer().checks;
    }
    return checks;
}

OldSummaries::OldSummaries(const History& history, const Tables& tables)
    : history_(history),
      tables_(tables),
      events_(tables.event_index()),
      unread_{0, tables.applied() + 1} {
    events_.add({.events = class_of(LedgerStarted{})});
    events_.add({.events = class_of(LedgerStopped{})});
}

bool OldSummaries::read_on() {
    constexpr int reads_max = 256;
    std::uint64_t& seq = unread_.from;
    for (int read = 0; read < reads_max && events_.seek(seq, unread_.until); ++read, ++seq) {
        const std::optional<PastEvent> past = history_.event(seq);
        if (!past) return false;
        const auto* started = get_if<LedgerStarted>(&past->event.body);
        const auto* stopped = get_if<LedgerStopped>(&past->event.body);
        if (!started && !stopped) continue;
        if (const auto run = open_.extract(started ? started->node : stopped->node))
            runs_[run.mapped()].until = seq;
        // Release 0.3.0 calls itself 0.2.0, and 0.1.0 wrote no summaries.
        if (started && started->version.starts_with("0.2.")) {
            open_[started->node] = runs_.size();
            runs_.push_back(unread_);
        } else if (started) {
            // A node that was lost or restored never records its end, so assume that it was here.
            for (const auto& [node, run] : open_)
                runs_[run].until = std::min(runs_[run].until, seq);
        }
    }
    return true;
}

bool OldSummaries::contains(std::uint64_t seq) const {
    return std::ranges::any_of(runs_,
                               [seq](auto run) { return run.from <= seq && seq < run.until; });
}

// The first summary after a day's end states it.
bool OldSummaries::has_stated(Timestamp day) const {
    IndexCursor summaries(tables_.event_index());
    summaries.add({.events = class_of(UsageSummarized{})});
    std::uint64_t seq = history_.seq_from(day + std::chrono::days(1), tables_.applied());
    return summaries.seek(seq, tables_.applied() + 1) && contains(seq);
}

// What the account's own rows include depends on its quota: every unit if that was exact, only the
// charges to the account if it had none, and something in between if it was leased or changed.
bool OldSummaries::correct(const KeyId& account, Timestamp day, const UsageCounts& own,
                           const UsageCounts& charges, UsageCounts& counts) const {
    const std::uint64_t created = present_key(tables_, account).state.created_seq;
    bool was_exact = true, was_unlimited = true;
    for (const Timestamp time : {day, day + std::chrono::days(1)}) {
        const auto seq = history_.seq_at(time - Duration(1), tables_.applied());
        const auto past = history_.key_at(account, std::max(created, seq.value_or(0)));
        if (!past) return false;
        const auto& quota = past->state.quota();
        was_exact = was_exact && quota && !quota->lease;
        was_unlimited = was_unlimited && !quota;
    }
    if (was_unlimited) {
        counts.cost += own.cost - charges.cost;
        counts.refunded += own.refunded - charges.refunded;
    } else if (was_exact || own.cost > counts.cost) {
        counts.cost = own.cost;
        counts.refunded = own.refunded;
    }
    return true;
}

bool has_old_summary_since(const LogBefore& past, const KeyId& account, Timestamp since) {
    const std::set<std::uint64_t> summaries = summaries_naming(past, account);
    const auto first = summaries.lower_bound(past.seq_from(since));
    if (first == summaries.end()) return false;
    OldSummaries old(past.history, past.tables);
    while (!old.is_complete())
        if (!old.read_on()) return true;
    return old.contains(*first);
}

}}  // namespace keyledger::projections
