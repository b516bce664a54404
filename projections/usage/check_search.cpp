#include "projections/usage/check_search.hpp"

#include "ledger/rules/typed_row.hpp"
#include "projections/tables/key_search.hpp"
#include "projections/usage/daily_feed.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <variant>

namespace keyledger { inline namespace projections {

CheckSearch::CheckSearch(const History& history, const Tables& tables, const KeyEntry& subject,
                         const CheckQuestion& question)
    : history_(history),
      tables_(tables),
      subject_(subject),
      question_(question),
      indexed_(tables.event_index()) {}

bool CheckSearch::go_on() {
    constexpr std::size_t steps_per_turn = 64;
    if (!is_prepared_) {
        is_prepared_ = prepare();
        return true;
    }
    if (!unqueued_.empty()) {
        queue_members();
        return true;
    }
    for (std::size_t steps = 0; steps < steps_per_turn; ++steps) {
        if (step()) continue;
        std::ranges::stable_sort(checks_, std::greater(),
                                 [](const FoundCheck& check) { return check.row.last; });
        return false;
    }
    return true;
}

std::optional<Timestamp> CheckSearch::details_from() const {
    const auto retention = tables_.retention();
    const auto& removal = retention->removal(Details::uses);
    const std::uint64_t reached = next_ ? next_->seq : begin_;
    return reached < removal.until ? std::optional(removal.before) : std::nullopt;
}

// False while the workspace's keys are still being indexed.
bool CheckSearch::prepare() {
    const KeyState subject = present_key(tables_, subject_.id).state;
    if (subject.is_account() &&
        !index_terms(tables_, subject_.workspace, {account_term(subject.id)}))
        return false;
    since_ = std::max(subject.created_at, question_.since.value_or(subject.created_at));
    begin_ = subject.created_seq;
    if (question_.since)
        begin_ = std::max(begin_, history_.seq_from(*question_.since, tables_.applied()));
    rest_ = {std::max(begin_, tables_.retention()->removal(Details::uses).until),
             question_.start.seq + 1};
    indexed_.add({.events = class_of(UsageGap{})});
    if (subject.is_account()) {
        indexed_.add({.events = EventClass::account_charges, .account = subject.id});
        unqueued_ = history_.usage_index()->possible_members(subject_);
    } else {
        sources_.push({.key = subject.id, .rest = rest_});
    }
    return true;
}

void CheckSearch::queue_members() {
    constexpr std::size_t members_queued_per_turn = 4096;
    const ReadGuard reading = tables_.read();
    for (std::size_t count = 0; count < members_queued_per_turn && !unqueued_.empty(); ++count) {
        const std::uint32_t place = unqueued_.back();
        unqueued_.pop_back();
        const KeyEntry& key = *subject_.workspace.keys[place];
        const SeqRange rest{std::max(rest_.from, key.state().created_seq + 1),
                            std::min(rest_.until, key.use().last_seq + 1)};
        if (rest.from < rest.until)
            sources_.push({.key = key.id, .rest = rest, .unopened_place = place});
    }
}

// Reads one key's list of events, or one event. False at the end of the page.
bool CheckSearch::step() {
    if (rest_.from >= rest_.until) return false;
    const bool is_newest_known = sources_.empty() || (!sources_.top().read_ahead.empty() &&
                                                      sources_.top().rest.until <= rest_.until);
    if (!is_newest_known) {
        Source source = sources_.top();
        sources_.pop();
        if (source.unopened_place)
            open(source);
        else
            advance(std::move(source));
        return !has_failed_;
    }
    std::optional<std::uint64_t> seq = indexed_.last_in(rest_);
    if (!sources_.empty()) seq = std::max(seq.value_or(0), sources_.top().read_ahead.back());
    if (!seq) return false;
    if (events_read_++ == events_max || rows_read_ >= rows_max) {
        stopped_at_ = reached_;
        next_ = CheckPosition{.seq = *seq};
        return false;
    }
    rest_.until = *seq;
    return read(*seq);
}

// Queues the key once for each time in which it belonged to the account.
void CheckSearch::open(const Source& source) {
    std::vector<Membership>& memberships = memberships_[source.key];
    memberships = history_.usage_index()->memberships(subject_, source.unopened_place.value_or(0));
    has_failed_ = memberships.empty();
    const Membership* following = nullptr;
    for (const Membership& membership : memberships) {
        if (membership.is_member) {
            SeqRange rest{std::max(source.rest.from, membership.since.seq), source.rest.until};
            if (following) {
                const Timestamp too_late = following->since.time + lateness_max + Duration(1);
                rest.until = std::min(rest.until, history_.seq_from(too_late, tables_.applied()));
            }
            if (rest.from < rest.until) sources_.push({.key = source.key, .rest = rest});
        }
        following = &membership;
    }
}

// Queues the source again at its newest event that is left, if it has one.
void CheckSearch::advance(Source source) {
    constexpr std::size_t read_ahead = 32;
    std::vector<std::uint64_t>& seqs = source.read_ahead;
    const std::uint64_t end = std::min(source.rest.until, rest_.until);
    while (!seqs.empty() && seqs.back() >= end) seqs.pop_back();
    if (seqs.empty())
        seqs = history_.newest_key_events(source.key, end, read_ahead, KeyEvents::with_uses);
    if (seqs.empty() || seqs.back() < source.rest.from) return;
    source.rest.until = seqs.back() + 1;
    sources_.push(std::move(source));
}

// False if the page is full, or the event can't be read.
bool CheckSearch::read(std::uint64_t seq) {
    const std::optional<PastEvent> past = history_.event(seq);
    has_failed_ = !past;
    if (!past) return false;
    const Event& event = past->event;
    reached_ = event.envelope.time;
    if (const auto* gap = get_if<UsageGap>(&event.body); gap && gap->until >= since_)
        gaps_.push_back(*gap);
    const auto* used = get_if<KeysUsed>(&event.body);
    if (!used) return true;
    rows_read_ += used->rows.size();
    std::vector<const UseRow*> rows;
    for (auto row = used->rows.rbegin(); row != used->rows.rend(); ++row)
        if (matches(*row, event)) rows.push_back(&*row);
    std::ranges::stable_sort(rows, std::greater(), &UseRow::last);
    std::size_t place = seq == question_.start.seq ? question_.start.skipped : 0;
    for (; place < rows.size(); ++place) {
        if (checks_.size() == question_.limit) {
            next_ = CheckPosition{.seq = seq, .skipped = place};
            return false;
        }
        checks_.push_back({*rows[place], seq, used->flush.node, event.envelope.time});
    }
    return true;
}

bool CheckSearch::matches(const UseRow& row, const Event& event) const {
    // Other rows without checks repeat a key's cost for its account, or only state a balance.
    const bool has_units = row.cost > 0 || row.refunded > 0 || !row.meters->uses.empty();
    if (row.count == 0 && (!has_units || &row != charged_row(event))) return false;
    if (question_.only_denied && row.outcome == Outcome::valid) return false;
    if (question_.since && row.last < *question_.since) return false;
    if (row.key == subject_.id) return true;
    const auto found = memberships_.find(row.key);
    if (found == memberships_.end()) return false;
    const Timestamp time =
        std::max<Timestamp>(time_of_use(row.first, row.last), event.envelope.time - lateness_max);
    return membership_at(found->second, moment_of_use(time, event.envelope.seq))->is_member;
}

}}  // namespace keyledger::projections
