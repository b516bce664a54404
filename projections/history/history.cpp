#include "projections/history/history.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/quota_lease.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/history/archived_uses.hpp"
#include "projections/indexes/access_rows.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/use_list.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <map>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Among so many uses there is most often a valid one.
constexpr std::size_t few_uses = 8;
constexpr std::string_view uses_and_leases = "UQ";

std::uint64_t after(std::uint64_t seq) {
    return seq == no_end ? seq : seq + 1;
}

const StatedUse* stated_of(const UsageSummarized& summarized, const KeyId& key) {
    const auto found = std::ranges::find(summarized.rows, key, &StatedUse::key);
    return found == summarized.rows.end() ? nullptr : &*found;
}

void go_on(PastKey& past, const PastEvent& read) {
    const Event& event = read.event;
    if (holds_alternative<EventRemoved>(event.body)) return;  // a moment ago
    if (const auto* used = get_if<KeysUsed>(&event.body)) {
        for (const UseRow& row : used->rows) {
            if (row.key != past.state.id) continue;
            evolve(past.use, row, quota_spent_by(*used, past.state), event.envelope.seq);
        }
        return;
    }
    if (const auto* summarized = get_if<UsageSummarized>(&event.body)) {
        if (const StatedUse* stated = stated_of(*summarized, past.state.id)) past.use = stated->use;
        return;
    }
    if (const auto* leased = get_if<QuotaLeased>(&event.body)) return evolve(past.use, *leased);
    if (const auto* returned = get_if<QuotaReturned>(&event.body))
        return evolve(past.use, *returned);
    if (const auto* recounted = get_if<QuotaRecounted>(&event.body))
        return evolve(past.use, *recounted);
    evolve(past.use, past.state, event);
    evolve(past.state, event, read.leaf);
}

// The last event of a command that changes a quota at `seq`, since its recounts belong to it.
std::uint64_t end_of_quota_change(const History& history, const KeyState& key, std::uint64_t seq) {
    const auto past = seq == key.seq || seq == key.plan.seq ? history.event(seq) : std::nullopt;
    if (!past || past->event.envelope.command_events < 2) return seq;
    const auto* changed = get_if<KeyChanged>(&past->event.body);
    const bool may_recount =
        seq == key.plan.seq || (changed && changed->changes_quota()) || !key.named_limits().empty();
    return may_recount ? seq + past->event.envelope.command_events - 1 : seq;
}

// Replays the events of a key's plans between the key's own.
class PlanFollower {
public:
    PlanFollower(const History& history, std::uint64_t until) : history_(history), until_(until) {}

    // Applies the plan's events up to `seq`. False if one can't be read.
    bool catch_up(PastKey& past, std::uint64_t seq, bool& had_quota) {
        KeyState& key = past.state;
        if (key.settings.plan != plan_.slug) {
            plan_ = {.slug = key.settings.plan};
            seqs_ = history_.plan_events(key.workspace, plan_.slug, until_);
            next_ = 0;
        }
        for (; next_ < seqs_.size() && seqs_[next_] <= seq; ++next_) {
            const std::optional<PastEvent> read = history_.event(seqs_[next_]);
            const auto* set = read ? get_if<PlanSet>(&read->event.body) : nullptr;
            if (!set) return false;
            const Envelope& envelope = read->event.envelope;
            if (envelope.seq > key.seq) evolve(past.use, key, *set, envelope.time);
            evolve(plan_, *set, envelope.seq, envelope.time);
            had_quota = had_quota || plan_.terms.quota || !plan_.terms.named_limits.empty();
        }
        apply_plan(key, &plan_);
        return true;
    }

private:
    const History& history_;
    std::uint64_t until_;
    Plan plan_;
    std::vector<std::uint64_t> seqs_;
    std::size_t next_ = 0;
};

// Of two parts that ascend, the second from `middle` on, makes one that ascends without repeats.
void merge_at(std::vector<std::uint64_t>& seqs, std::size_t middle) {
    std::ranges::inplace_merge(seqs, seqs.begin() + static_cast<std::ptrdiff_t>(middle));
    seqs.erase(std::unique(seqs.begin(), seqs.end()), seqs.end());
}

// The key's last `limit` events before `end`, ascending. A busy key can fill the whole tail.
std::vector<std::uint64_t> last_uses_in_tail(const UseTail& tail, const KeyId& key,
                                             std::uint64_t end, std::size_t limit) {
    std::vector<std::uint64_t> seqs;
    for (UseTail::Blocks blocks = tail.blocks(end); !blocks.empty(); blocks.pop_back()) {
        const auto& [uses, keys] = *blocks.back();
        if (!keys.may_hold(key)) continue;
        for (auto use = uses.rbegin(); use != uses.rend() && seqs.size() < limit; ++use) {
            if (use->key != key || use->seq >= end) continue;
            end = use->seq;
            seqs.push_back(end);
        }
    }
    std::ranges::reverse(seqs);
    return seqs;
}

struct ShortHistory {
    std::vector<std::uint64_t> uses;  // and leases, ascending
    bool has_summaries = false;
};

// Reads all of a key's rows with one seek, where searching them takes four. Nothing if it has many.
std::optional<ShortHistory> short_history(const EventLog& log, const UseTail& tail,
                                          const KeyId& key, SeqRange range) {
    constexpr std::size_t bytes_max = 768;
    // Taken first, so that a use that moves to the rows meanwhile is seen at least once.
    const UseTail::Blocks blocks = tail.blocks(range.until);
    const std::string summaries = summary_row_key(key, 0);
    ShortHistory found;
    std::vector<std::uint64_t>& uses = found.uses;
    std::size_t bytes = 0;
    log.rows(Family::history, history_row_key(key, 0), summary_row_key(key, no_end),
             [&](std::string_view row_key, std::string_view value) {
                 found.has_summaries = row_key >= summaries;
                 bytes += row_key.size() + value.size();
                 if (found.has_summaries || bytes > bytes_max) return false;
                 if (const auto listed = listed_uses(row_key, value))
                     uses.insert(uses.end(), listed->begin(), listed->end());
                 else if (value != "L")
                     uses.push_back(load_u64(row_key.substr(row_key.size() - u64_bytes)));
                 return true;
             });
    if (bytes > bytes_max) return {};
    for (const RecordedUse& use : uses_of({&key, 1}, blocks, range.from)) uses.push_back(use.seq);
    std::erase_if(uses, [&](std::uint64_t seq) { return seq < range.from || seq >= range.until; });
    std::ranges::sort(uses);
    uses.erase(std::unique(uses.begin(), uses.end()), uses.end());
    if (uses.size() > History::uses_read_max) return {};
    return found;
}

// Of which the seconds can still be rounded.
constexpr Timestamp behind_all{Duration::max() / 2};

// Row keys count whole seconds from 1970 on, and so do the buckets.
std::string usage_rows_from(const KeyId& key, BucketWidth width, Timestamp time) {
    return usage_row_key(key, width,
                         std::chrono::ceil<std::chrono::seconds>(std::max(time, Timestamp{})));
}

// The newest day that a summary has stated of the key.
std::optional<Timestamp> newest_stated_day(const EventLog& log, const KeyId& key) {
    std::optional<Timestamp> day;
    log.rows_backward(Family::usage, usage_rows_from(key, BucketWidth::stated_day, {}),
                      usage_rows_from(key, BucketWidth::stated_day, behind_all),
                      [&](std::string_view row_key, std::string_view) {
                          if (const auto parsed = parse_usage_row_key(row_key)) day = parsed->start;
                          return false;
                      });
    return day;
}

std::uint64_t what_is_left(std::uint64_t all, std::uint64_t stated) {
    return all - std::min(all, stated);
}

}  // namespace

std::map<Timestamp, UsageCounts> all_buckets(const EventLog& log, const KeyId& key,
                                             BucketWidth width, Timestamp since, Timestamp until) {
    std::map<Timestamp, UsageCounts> found;
    log.rows(Family::usage, usage_rows_from(key, width, since), usage_rows_from(key, width, until),
             [&](std::string_view row_key, std::string_view value) {
                 const auto parsed = parse_usage_row_key(row_key);
                 const auto counts = decode_usage_counts(value);
                 if (parsed && counts) found.emplace(parsed->start, *counts);
                 return true;
             });
    return found;
}

PastKey present_key(const Tables& tables, const KeyId& key) {
    const ReadGuard reading = tables.read();
    const KeyEntry* entry = tables.find_key(key);
    return entry ? PastKey{entry->state(), entry->use()} : PastKey{};
}

std::optional<Event> read_whole_event(const EventLog& log, std::uint64_t seq) {
    const std::optional<StoredEvent> stored = log.read(seq);
    return stored ? decode(stored->leaf, stored->personal) : std::nullopt;
}

std::optional<Event> read_impersonal_event(const EventLog& log, std::uint64_t seq) {
    const std::optional<StoredEvent> stored = log.read(seq);
    return stored ? decode(stored->leaf, {}) : std::nullopt;
}

std::optional<PastEvent> History::event(std::uint64_t seq) const {
    const std::optional<StoredEvent> stored = log_.read(seq);
    if (!stored) return {};
    std::optional<Event> event = decode(stored->leaf, stored->personal);
    if (!event) return {};
    return PastEvent{std::move(*event), stored_leaf_hash(stored->leaf)};
}

std::vector<RecordedUse> History::with_tail(std::span<const KeyId> keys,
                                            const std::function<void()>& read_rows) const {
    for (;;) {
        const UseTail::Blocks blocks = tail_.blocks();
        const std::uint64_t end = use_rows_end(log_);
        read_rows();
        if (use_rows_end(log_) == end) return uses_of(keys, blocks, end);
    }
}

std::vector<std::uint64_t> History::key_events(const KeyId& key, std::uint64_t from,
                                               std::size_t limit, KeyEvents which) const {
    std::vector<std::uint64_t> seqs;
    if (limit == 0) return seqs;
    if (which == KeyEvents::life_cycle) {
        // These are few; a key's uses, among which they stand in `history`, can be very many.
        log_.rows(Family::streams, stream_row_key(key, 0), stream_row_key(key, no_end),
                  [&](std::string_view, std::string_view seq) {
                      if (load_u64(seq) >= from) seqs.push_back(load_u64(seq));
                      return seqs.size() < limit;
                  });
        return seqs;
    }
    // The rows and the tail may still have uses and leases that a rule has removed. Only an export
    // lists those that it took from an archive.
    const std::uint64_t uses_from = first_kept_use(log_, 0);
    const std::vector<RecordedUse> newest = with_tail({&key, 1}, [&] {
        seqs = first_listed_uses(log_, key, std::max(from, uses_from), limit);
        const std::size_t listed = seqs.size();
        log_.rows(
            Family::history, history_row_key(key, from), history_row_key(key, use_lists_begin),
            [&](std::string_view row_key, std::string_view kind) {
                if (kind == "Q" && which == KeyEvents::with_uses) return true;
                const std::uint64_t seq = load_u64(row_key.substr(row_key.size() - u64_bytes));
                if (kind != "L" && seq < uses_from) return true;
                seqs.push_back(seq);
                return seqs.size() - listed < limit;
            });
        merge_at(seqs, listed);
    });
    const std::size_t in_rows = seqs.size();
    for (const RecordedUse& use : newest) {
        if (use.seq >= std::max(from, uses_from)) seqs.push_back(use.seq);
    }
    // Life-cycle events have their rows at once, so that some are newer than the tail's first.
    merge_at(seqs, in_rows);
    if (seqs.size() > limit) seqs.resize(limit);
    return seqs;
}

std::vector<std::uint64_t> History::newest_key_events(const KeyId& key, std::uint64_t end,
                                                      std::size_t limit, KeyEvents which) const {
    if (which != KeyEvents::life_cycle)
        return newest_rows(key, end, limit, which == KeyEvents::with_uses ? "LU" : "LUQ");
    std::vector<std::uint64_t> seqs = life_cycle(key, no_end);
    std::erase_if(seqs, [end](std::uint64_t seq) { return seq >= end; });
    if (seqs.size() > limit)
        seqs.erase(seqs.begin(), seqs.end() - static_cast<std::ptrdiff_t>(limit));
    return seqs;
}

std::vector<std::uint64_t> History::life_cycle(const KeyId& key, std::uint64_t until) const {
    std::vector<std::uint64_t> seqs;
    log_.rows(Family::streams, stream_row_key(key, 0), stream_row_key(key, no_end),
              [&](std::string_view, std::string_view value) {
                  const std::uint64_t seq = load_u64(value);
                  if (seq <= until) seqs.push_back(seq);
                  return seq <= until;
              });
    return seqs;
}

std::optional<PastKey> History::told(std::span<const std::uint64_t> seqs, std::uint64_t until,
                                     bool& had_quota) const {
    PlanFollower plans(*this, until);
    std::optional<PastKey> past;
    for (const std::uint64_t at : seqs) {
        const std::optional<PastEvent> read = event(at);
        if (!read) return {};
        if (const auto* created = get_if<KeyCreated>(&read->event.body)) {
            past = PastKey{born(read->event.envelope, *created, read->leaf), {}};
            past->use.last_seq = at;
        } else if (past) {
            if (!plans.catch_up(*past, at, had_quota)) return {};
            go_on(*past, *read);
        }
        had_quota = had_quota ||
                    (past && (past->state.quota() || !past->state.settings.named_limits.empty()));
    }
    if (past && !plans.catch_up(*past, until, had_quota)) return {};
    return past;
}

std::vector<StatedUse> History::summaries(const KeyId& key, std::uint64_t from,
                                          std::size_t limit) const {
    std::vector<StatedUse> found;
    log_.rows(Family::history, summary_row_key(key, from), summary_row_key(key, no_end),
              [&](std::string_view row_key, std::string_view) {
                  const auto read = event(load_u64(row_key.substr(row_key.size() - u64_bytes)));
                  const auto* all = read ? get_if<UsageSummarized>(&read->event.body) : nullptr;
                  if (const auto* own = all ? stated_of(*all, key) : nullptr) found.push_back(*own);
                  return found.size() < limit;
              });
    return found;
}

std::optional<History::PastSummary> History::summary_at(const KeyId& key, std::uint64_t seq) const {
    std::optional<PastSummary> found;
    log_.rows_backward(
        Family::history, summary_row_key(key, 0), summary_row_key(key, after(seq)),
        [&](std::string_view row_key, std::string_view) {
            const std::uint64_t at = load_u64(row_key.substr(row_key.size() - u64_bytes));
            const std::optional<PastEvent> read = event(at);
            const auto* summarized = read ? get_if<UsageSummarized>(&read->event.body) : nullptr;
            const StatedUse* stated = summarized ? stated_of(*summarized, key) : nullptr;
            if (stated) found = PastSummary{at, read->event.envelope.time, stated->use};
            return false;
        });
    return found;
}

// Each change of a quota looks at what was spent: then its uses are told in between, in the log's
// order. Else the newest ones say all. What was before a summary, that says.
std::optional<PastKey> History::key_at(const KeyId& key, std::uint64_t seq,
                                       std::size_t uses_max) const {
    std::vector<std::uint64_t> seqs = life_cycle(key, seq);
    bool had_quota = false;
    std::optional<PastKey> past = told(seqs, seq, had_quota);
    if (!past) return {};
    if (!had_quota) {
        tell_use(*past, first_kept_use(log_, after(seq)), seq);
        return past;
    }
    const std::optional<PastSummary> summary = summary_at(key, seq);
    past->has_all_uses = seq >= first_kept_use(log_, after(seq));
    if (!past->has_all_uses && summary) past->uses_as_of = summary->time;
    std::vector<std::uint64_t> uses = newest_rows(key, after(seq), uses_max, uses_and_leases);
    const bool is_cut = uses.size() >= uses_max && (!summary || uses.front() > summary->seq);
    if (summary) {
        std::erase_if(uses, [&](std::uint64_t use) { return use <= summary->seq; });
        uses.insert(uses.begin(), summary->seq);
    }
    const auto life_cycle_end = static_cast<std::ptrdiff_t>(seqs.size());
    seqs.insert(seqs.end(), uses.begin(), uses.end());
    std::ranges::inplace_merge(seqs, seqs.begin() + life_cycle_end);
    std::optional<PastKey> whole = told(seqs, seq, had_quota);
    if (!whole) return {};
    whole->has_all_uses = past->has_all_uses;
    whole->uses_as_of = past->uses_as_of;
    whole->has_exact_quota = !is_cut;
    const std::uint64_t end = end_of_quota_change(*this, whole->state, seq);
    if (const auto recounted = end > seq ? key_at(key, end, uses_max) : std::nullopt) {
        const KeyUse before = std::exchange(whole->use, recounted->use);
        whole->use.total = before.total;
        whole->use.last_seq = before.last_seq;
    }
    return whole;
}

std::optional<PastKey> History::rewind_key(const KeyState& key, std::uint64_t seq,
                                           std::uint64_t uses_from) const {
    if (key.revision > 1 || key.seq > seq || key.quota() || needs_plan(key))
        return key_at(key.id, seq);
    PastKey past{key, {}};
    past.use.last_seq = key.seq;
    tell_use(past, uses_from, seq);
    return past;
}

void History::tell_use(PastKey& past, std::uint64_t uses_from, std::uint64_t until) const {
    const KeyId& key = past.state.id;
    const auto all = short_history(log_, tail_, key, {uses_from, after(until)});
    std::optional<PastSummary> summary;
    if (!all || all->has_summaries) summary = summary_at(key, until);
    past.has_all_uses = until >= uses_from;
    if (!past.has_all_uses && summary) past.uses_as_of = summary->time;
    for (const std::size_t limit : {few_uses, uses_read_max}) {
        const auto seqs = all ? all->uses : newest_rows(key, after(until), limit, uses_and_leases);
        if (tell_last_use(past, seqs, summary) || all || seqs.size() < limit) return;
    }
}

// An event holds no use that is later than itself: once one is older than the last use that
// was found, no older event has a later one.
bool History::tell_last_use(PastKey& past, std::span<const std::uint64_t> seqs,
                            const std::optional<PastSummary>& summary) const {
    KeyUse use = summary ? summary->use : KeyUse();
    bool is_settled = false;
    for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq) {
        is_settled = summary && *seq < summary->seq;
        // The index is more likely to be cached than the event.
        if (!is_settled && index_ && use.last_used_at)
            is_settled = *seq < index_->first_after(*use.last_used_at - Duration(1)).seq;
        if (is_settled) break;
        const auto used = log_.read_uses(*seq, past.state.id, past.state.created_seq);
        // If it was removed a moment ago, so were all before it.
        is_settled = !used || used->recorded_at < use.last_used_at;
        if (is_settled) break;
        use.total = std::max(use.total, used->total);
        use.last_used_at = std::max(use.last_used_at, used->last_use);
    }
    past.use.total = use.total;
    past.use.last_used_at = use.last_used_at;
    past.use.last_seq = std::max(past.use.last_seq, use.last_seq);
    if (!seqs.empty()) past.use.last_seq = std::max(past.use.last_seq, seqs.back());
    return is_settled;
}

std::vector<std::uint64_t> History::newest_rows(const KeyId& key, std::uint64_t end,
                                                std::size_t limit, std::string_view kinds) const {
    // Taken first, so that a use that moves to the rows meanwhile is seen at least once.
    std::vector<std::uint64_t> found = last_uses_in_tail(tail_, key, end, limit);
    if (found.size() < limit) {
        const std::vector<std::uint64_t> listed = last_listed_uses(log_, key, end, limit);
        found.insert(found.begin(), listed.begin(), listed.end());
        merge_at(found, listed.size());
    }
    const std::uint64_t uses_from = first_kept_use(log_, end);
    std::erase_if(found, [&](std::uint64_t seq) { return seq < uses_from; });
    const std::size_t uses = found.size();
    const auto take = [&](std::string_view row_key, std::string_view kind) {
        if (kinds.find(kind) == kinds.npos) return true;
        const std::uint64_t seq = load_u64(row_key.substr(row_key.size() - u64_bytes));
        if (kind == "L" || seq >= uses_from) found.push_back(seq);
        return found.size() - uses < limit;
    };
    log_.rows_backward(Family::history, history_row_key(key, 0),
                       history_row_key(key, std::min(end, use_lists_begin)), take);
    std::reverse(found.begin() + static_cast<std::ptrdiff_t>(uses), found.end());
    merge_at(found, uses);
    if (found.size() > limit)
        found.erase(found.begin(), found.end() - static_cast<std::ptrdiff_t>(limit));
    return found;
}

std::vector<std::uint64_t> History::plan_events(std::string_view workspace, std::string_view slug,
                                                std::uint64_t until) const {
    return life_cycle(plan_id(workspace, slug), until);
}

std::optional<Plan> History::plan_at(std::string_view workspace, std::string_view slug,
                                     std::uint64_t seq) const {
    Plan plan;
    for (const std::uint64_t at : plan_events(workspace, slug, seq)) {
        const std::optional<PastEvent> read = event(at);
        const auto* set = read ? get_if<PlanSet>(&read->event.body) : nullptr;
        if (!set) return {};
        evolve(plan, *set, at, read->event.envelope.time);
    }
    return plan.revision == 0 ? std::nullopt : std::optional(plan);
}

bool History::rewind_plan(KeyState& key, std::uint64_t seq) const {
    if (key.plan.seq <= seq) return true;
    if (key.plan.recounted_seq > seq) return false;
    const std::optional<Plan> plan = plan_at(key.workspace, key.settings.plan, seq);
    if (plan) apply_plan(key, &*plan);
    return plan.has_value();
}

std::optional<WorkspaceState> History::workspace_at(
    std::string_view slug, std::uint64_t seq,
    const std::function<void(const WorkspaceState&)>& each) const {
    std::optional<WorkspaceState> workspace;
    const std::string first = workspace_prefix(slug);
    const auto go_on = [&](std::string_view row_key, std::string_view) {
        const std::uint64_t at = load_u64(row_key.substr(first.size()));
        const std::optional<PastEvent> read = at <= seq ? event(at) : std::nullopt;
        if (!read) return false;
        if (!workspace) workspace.emplace();
        evolve(*workspace, read->event);
        if (each) each(*workspace);
        return true;
    };
    log_.rows(Family::access, first, workspace_prefix_end(slug), go_on);
    return workspace;
}

std::vector<PastLifetime> History::key_lifetimes(std::string_view slug, std::uint64_t seq) const {
    std::vector<PastLifetime> lifetimes;
    workspace_at(slug, seq, [&](const WorkspaceState& workspace) {
        note_lifetime(lifetimes, workspace.seq, workspace.document);
    });
    return lifetimes;
}

History::ScopeRules History::scope_rules(std::string_view slug, std::uint64_t seq) const {
    ScopeRules changes;
    const std::string first = workspace_prefix(slug);
    const auto go_on = [&](std::string_view row_key, std::string_view value) {
        const std::uint64_t at = load_u64(row_key.substr(first.size()));
        if (at > seq) return false;
        WorkspaceDocument rules;
        if (value.starts_with('a')) rules.empty_scopes = EmptyScopes::all;
        if (const auto read = value.ends_with('r') ? event(at) : std::nullopt) {
            WorkspaceState workspace;
            evolve(workspace, read->event);
            rules.resource_scopes = std::move(workspace.document.resource_scopes);
        }
        if (changes.empty() || changes.back().second != rules)
            changes.emplace_back(at, std::move(rules));
        return true;
    };
    log_.rows(Family::access, first, workspace_prefix_end(slug), go_on);
    return changes;
}

std::optional<std::uint64_t> History::seq_at(Timestamp time, std::uint64_t newest) const {
    const auto indexed = index_ ? index_->first_after(time) : EventIndex::TimeBound{};
    std::uint64_t low = std::min(indexed.seq, newest + 1);
    std::uint64_t first_later = indexed.is_found ? low : newest + 1;
    while (low < first_later) {
        const std::uint64_t middle = low + (first_later - low) / 2;
        const std::optional<PastEvent> read = event(middle);
        if (!read) return {};
        if (read->event.envelope.time <= time) {
            low = middle + 1;
        } else {
            first_later = middle;
        }
    }
    if (low == 0) return {};
    return low - 1;
}

// How often keys were checked.

std::vector<std::pair<Timestamp, UsageCounts>> History::usage(const KeyId& key, BucketWidth width,
                                                              Timestamp since, Timestamp until,
                                                              std::size_t limit) const {
    std::map<Timestamp, UsageCounts> found;
    add_usage(found, {&key, 1}, width, since, until);
    std::vector<std::pair<Timestamp, UsageCounts>> buckets(found.begin(), found.end());
    if (buckets.size() > limit) buckets.resize(limit);
    return buckets;
}

void History::add_usage(std::map<Timestamp, UsageCounts>& sums, std::span<const KeyId> keys,
                        BucketWidth width, Timestamp since, Timestamp until) const {
    // Where a rule has removed the details, summaries tell of whole days.
    const Timestamp details_from = removed_uses(log_).before;
    const bool asks_summaries = width == BucketWidth::day && since < details_from;
    const Timestamp stated_end = std::min(until, details_from);
    const Timestamp counted_from = std::max(since, details_from);
    std::map<Timestamp, UsageCounts> found;
    const auto add_all = [&found](const std::map<Timestamp, UsageCounts>& buckets) {
        for (const auto& [start, counts] : buckets) found[start].add(counts);
    };
    const std::vector<RecordedUse> newest = with_tail(keys, [&] {
        found.clear();
        for (const KeyId& key : keys) {
            if (asks_summaries)
                add_all(all_buckets(log_, key, BucketWidth::stated_day, since, stated_end));
            add_all(all_buckets(log_, key, width, counted_from, until));
        }
    });
    for (const RecordedUse& use : newest) {
        const Timestamp start = bucket_start(use.last, width);
        if (start >= counted_from && start < until) add(found[start], use, width);
    }
    for (auto& [start, counts] : found) {
        counts.paid.clear();  // it depends on the width, and callers compare sums across widths
        sums[start].add(counts);
    }
}

std::map<KeyId, UsageCounts> History::usage_of(std::span<const KeyId> keys, Timestamp since,
                                               Timestamp until) const {
    constexpr BucketWidth width = BucketWidth::minute;
    since = std::max(since, removed_uses(log_).before);
    std::map<KeyId, UsageCounts> sums;
    for (const KeyId& key : keys) sums.try_emplace(key);
    const std::vector<RecordedUse> newest = with_tail(keys, [&] {
        for (auto& of_key : sums) {
            UsageCounts& sum = of_key.second;
            sum = {};
            log_.rows(Family::usage, usage_rows_from(of_key.first, width, since),
                      usage_rows_from(of_key.first, width, until),
                      [&](std::string_view, std::string_view value) {
                          if (const auto counts = decode_usage_counts(value)) sum.add(*counts);
                          return true;
                      });
        }
    });
    for (const RecordedUse& use : newest) {
        const Timestamp start = bucket_start(use.last, width);
        if (start >= since && start < until) add(sums.at(use.key), use, width);
    }
    return sums;
}

StatedUse History::unstated_days(const KeyId& key, Timestamp until, std::size_t limit,
                                 std::span<const RecordedUse> newest, Duration lateness) const {
    Timestamp since = removed_uses(log_).before;
    if (const auto stated = newest_stated_day(log_, key))
        since = std::max(since, *stated - lateness);
    auto days = all_buckets(log_, key, BucketWidth::day, since, until);
    for (const RecordedUse& use : newest) {
        const Timestamp day = bucket_start(use.last, BucketWidth::day);
        if (day >= since && day < until) add(days[day], use, BucketWidth::day);
    }
    const auto stated = all_buckets(log_, key, BucketWidth::stated_day, since, until);
    StatedUse row;
    std::vector<DayOfUse>& unstated = row.days;
    const auto is_full = [&] { return unstated.size() + 2 * row.paid.size() >= limit; };
    for (const auto& [day, counts] : days) {
        const auto found = stated.find(day);
        const UsageCounts before = found == stated.end() ? UsageCounts() : found->second;
        UsageCounts rest = counts;
        rest.add(before, -1);
        for (const PaidUnits& line : rest.paid) {
            if (is_full()) return row;
            row.paid.push_back({day, line});
        }
        std::uint64_t cost = what_is_left(counts.cost, before.cost);
        std::uint64_t refunded = what_is_left(counts.refunded, before.refunded);
        std::uint64_t excess = what_is_left(counts.excess, before.excess);
        for (std::size_t i = 0; i < counts.by_outcome.size(); ++i) {
            const std::uint64_t count = what_is_left(counts.by_outcome[i], before.by_outcome[i]);
            if (count == 0) continue;
            if (is_full()) return row;
            unstated.push_back({.day = day,
                                .outcome = static_cast<Outcome>(i),
                                .count = count,
                                .cost = std::exchange(cost, 0),
                                .refunded = std::exchange(refunded, 0),
                                .excess = std::exchange(excess, 0)});
        }
        // Charges, and the rows of an account, have a cost but no checks.
        if (cost == 0 && refunded == 0) continue;
        if (is_full()) return row;
        unstated.push_back({.day = day, .cost = cost, .refunded = refunded, .excess = excess});
    }
    return row;
}

}}  // namespace keyledger::projections
