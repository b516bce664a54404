#include "projections/history/access.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/rules/authority.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/judge.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/values/scope.hpp"
#include "projections/history/admin_access.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <limits>
#include <span>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Behind all rows of a group, and before those of the next.
const std::string after_group(u64_bytes + 1, '\xff');

// A rule can give people scopes that they have no rows for. They follow the rows of `system`, and
// the cursor is this text with the position of the next person.
const std::string people_cursor = std::string(system_slug) + '\x01';

std::pair<std::string, std::string> range_of(const std::string& prefix) {
    std::string end = prefix;
    end.back() = '\x01';
    return {prefix, end};
}

// All that can stand in a key's list and covers `scope`, in the rows' order.
std::vector<std::string> covering(std::string_view slug, std::string_view scope) {
    std::vector<std::string> names{"*", std::string(without_scopes)};
    for (const std::string_view one : {scope, slug == system_slug ? implying_scope(scope) : ""}) {
        const std::size_t colon = one.find(':');
        if (colon == one.npos) continue;
        names.emplace_back(one);
        names.push_back(std::string(one.substr(0, colon)) + ":*");
    }
    std::ranges::sort(names);
    names.erase(std::unique(names.begin(), names.end()), names.end());
    return names;
}

bool stands_for_many_scopes(std::string_view held) {
    return held == without_scopes || held.ends_with('*');
}

bool has_lasted(const AccessItem& item) {
    return item.period->from != item.period->to;
}

// An empty list counts as the name `without_scopes`.
bool lists_by_name(const KeyState& key, std::string_view scope) {
    return key.scopes.empty() ? scope == without_scopes : std::ranges::count(key.scopes, scope) > 0;
}

// A key that will only begin is as able as it will be then.
Timestamp begun(const KeyState& key, Timestamp at) {
    return key.settings.not_before ? std::max(at, *key.settings.not_before) : at;
}

}  // namespace

AccessSearch::AccessSearch(const History& history, const Tables& tables, AccessQuestion question,
                           std::string cursor)
    : history_(history),
      tables_(tables),
      question_(std::move(question)),
      cursor_(std::move(cursor)) {
    if (question_.begin && question_.with_instants)
        first_seq_ = history_.seq_at(question_.begin->at - Duration(1), begin_seq()).value_or(0);
    std::ranges::sort(question_.workspaces);
    for (const std::string& slug : question_.workspaces) {
        add_ranges(slug);
        if (slug == system_slug && tables_.identity()->revision > 0)
            ranges_.emplace_back(people_cursor, people_cursor + after_group);
    }
    while (range_ < ranges_.size() && ranges_[range_].second <= cursor_) ++range_;
}

void AccessSearch::add_ranges(const std::string& slug) {
    if (!question_.scope) {
        ranges_.push_back(range_of(access_prefix(slug)));
        return;
    }
    for (const std::string& scope : covering(slug, *question_.scope)) {
        if (!question_.resource || slug == system_slug) {
            ranges_.push_back(range_of(access_prefix(slug, scope)));
            continue;
        }
        ranges_.push_back(range_of(access_prefix(slug, scope, "")));
        const std::string bound = resource_text(question_.resource);
        ranges_.push_back(range_of(access_prefix(slug, scope, bound)));
    }
}

bool AccessSearch::gather(std::size_t rows_max, std::vector<Candidate>& candidates) const {
    const auto& [first, until] = ranges_[range_];
    const std::string from = cursor_.empty() ? first : std::max(first, cursor_ + after_group);
    std::size_t looked = 0;
    bool more = false;
    history_.log().rows(
        Family::access, from, until, [&](std::string_view row_key, std::string_view sign) {
            const std::optional<AccessRowKey> row = parse_access_row_key(row_key);
            if (!row) return true;  // what a workspace's empty list means
            more = looked == rows_max;
            if (more) return false;
            ++looked;
            const std::string_view group = row_key.substr(0, row_key.size() - u64_bytes);
            if (candidates.empty() || candidates.back().group != group) {
                candidates.push_back({std::string(group), false});
            }
            bool& granted = candidates.back().granted;
            const bool is_kept = granted && row->seq > first_seq_;
            if (row->seq <= question_.as_of) granted = is_kept || sign == "+";
            return true;
        });
    // The last group may have more rows, and its newest says all.
    if (more) candidates.back().granted = is_granted(candidates.back().group, first_seq_);
    return more;
}

bool AccessSearch::is_granted(const std::string& group, std::uint64_t first) const {
    std::string until = group;
    append_u64(until, question_.as_of + 1);
    bool granted = false;
    history_.log().rows_backward(
        Family::access, group, until, [&](std::string_view row_key, std::string_view sign) {
            granted = sign == "+";
            return !granted && parse_access_row_key(row_key)->seq > first;
        });
    return granted;
}

bool AccessSearch::asks_system() const {
    return std::ranges::count(question_.workspaces, system_slug) > 0;
}

std::vector<AccessItem> AccessSearch::other_ways() {
    return asks_system() ? other_ways_in(admins_, question_) : std::vector<AccessItem>();
}

std::vector<AccessItem> AccessSearch::step_through_people(Budget budget, std::size_t limit) {
    const bool has_begun =
        cursor_.starts_with(people_cursor) && cursor_.size() == people_cursor.size() + u64_bytes;
    std::uint64_t next = has_begun ? load_u64(cursor_.substr(people_cursor.size())) : 0;
    const std::size_t events_end = admins_.events_read() + budget.events;
    const std::vector<KeyId> people = tables_.identities().list(Origin::person, next, budget.rows);
    std::vector<AccessItem> items;
    for (const KeyId& person : people) {
        if (items.size() >= limit || admins_.events_read() >= events_end) return items;
        std::ranges::move(admin_access(admins_, question_, person), std::back_inserter(items));
        cursor_ = people_cursor;
        append_u64(cursor_, ++next);
    }
    if (people.size() < budget.rows) cursor_ = ranges_[range_++].second;
    return items;
}

std::vector<AccessItem> AccessSearch::admin_items(const AccessRowKey& row) {
    {
        const ReadGuard reading = tables_.read();
        const KeyEntry* entry = tables_.find_key(row.key);
        if (!entry) return {};
        const KeyState key = entry->state();
        // Most rows are those of sessions that expired long ago.
        const Timestamp begin = question_.begin ? question_.begin->at : question_.at;
        if (key.origin == Origin::person || (key.revision == 1 && has_ended(key, begin))) return {};
    }
    const std::size_t read_before = admins_.events_read();
    std::vector<AccessItem> items = admin_access(admins_, question_, row.key);
    events_read_ += admins_.events_read() - read_before + 1;
    if (!question_.scope)
        std::erase_if(items, [&](const AccessItem& item) { return item.scope != row.scope; });
    // A key may have several rows. That of its last period has all the items.
    if (items.empty() || items.back().scope != row.scope) return {};
    const AccessItem& last = items.back();
    const auto binding = workspace_binding(last.bound_to.empty() ? "" : last.bound_to.front());
    if (!last.holder && row.resource != resource_text(binding)) return {};
    return items;
}

std::vector<AccessItem> AccessSearch::step(Budget budget, std::size_t limit) {
    std::vector<AccessItem> items;
    if (at_end() || limit == 0) return items;
    if (ranges_[range_].first == people_cursor) return step_through_people(budget, limit);
    std::vector<Candidate> candidates;
    const bool more = gather(budget.rows, candidates);
    events_read_ = 0;
    for (Candidate& candidate : candidates) {
        if (items.size() >= limit || events_read_ >= budget.events) return items;
        const std::string row_key = candidate.group + std::string(u64_bytes, '\0');
        const AccessRowKey row = *parse_access_row_key(row_key);
        if (question_.only_wildcards && !stands_for_many_scopes(row.scope)) {
            // The next step begins behind all the keys that have this scope.
            cursor_ = range_of(access_prefix(row.slug, row.scope)).second;
            continue;
        }
        if (candidate.granted) {
            std::vector<AccessItem> found = judged(row, budget.events - events_read_);
            events_read_ += standings_.take_events_read();
            if (is_within_key()) return items;
            // The key may have lost this scope as the range began, and kept a wildcard for it.
            if (first_seq_ != begin_seq() && row.slug != system_slug &&
                !is_granted(candidate.group, begin_seq()))
                std::erase_if(found, has_lasted);
            std::ranges::move(found, std::back_inserter(items));
        }
        cursor_ = std::move(candidate.group);
    }
    if (!more) cursor_ = ranges_[range_++].second;
    return items;
}

std::vector<AccessItem> AccessSearch::judged(const AccessRowKey& row, std::size_t events_max) {
    if (row.slug == system_slug) return admin_items(row);
    if (question_.resource && !row.resource.empty() &&
        row.resource != resource_text(question_.resource)) {
        return {};
    }
    const bool is_without = row.scope == without_scopes;
    if (!walk_) {
        KeyState state;
        {
            const ReadGuard reading = tables_.read();
            const KeyEntry* entry = tables_.find_key(row.key);
            if (!entry) return {};
            entry->read(state);
        }
        const std::string_view held = is_without ? "*" : row.scope;
        const std::string scope(question_.scope ? *question_.scope : held);
        const auto is_newer = [&](const auto& change) { return change.first > state.seq; };
        const bool has_newer_rules =
            (state.settings.resource && std::ranges::any_of(rule_changes(row.slug), is_newer)) ||
            !standings_.plan_changes(state.workspace, state.settings.plan).empty();
        // Of a key that nothing has happened to yet, its making says all.
        if (state.seq <= question_.as_of && state.revision == 1 && !is_without &&
            standings_.changes(state).empty() && !has_newer_rules) {
            const Timestamp time = state.created_at;
            if (!is_able(state, scope, state.seq, begun(state, time))) return {};
            const std::uint64_t since = state.created_seq;
            return items_of(row, {.scope = scope,
                                  .state = std::move(state),
                                  .since = since,
                                  .time = time,
                                  .seq = since});
        }
        walk_ = Walk{.scope = scope, .row_scope = std::string(row.scope), .state = {}, .since = {}};
    }
    if (!go_on(*walk_, row, events_max)) return {};
    Walk walk = std::move(*walk_);
    walk_.reset();
    return items_of(row, std::move(walk));
}

std::vector<AccessItem> AccessSearch::items_of(const AccessRowKey& row, Walk walk) {
    const Timestamp at = question_.with_pending ? begun(walk.state, question_.at) : question_.at;
    if (question_.begin) {
        add_period(walk, question_.at);
        trim_instants(walk);
    } else if (walk.since && is_able(walk.state, walk.scope, question_.as_of, at)) {
        walk.lasting = {
            .periods = {{.since_seq = *walk.since, .from = question_.at, .to = question_.at}},
            .most_exact = most_exact(walk.state),
            .usable = usable_parts(walk.state, walk.scope, question_.as_of)};
    }
    std::vector<AccessItem> items;
    const auto add_items = [&](const Holding& holding) {
        // Another of its scopes says it more exactly: that one's row has the items.
        if (question_.scope && row.scope != holding.most_exact) return;
        // Likewise of the resources that it was bound to, one after the other.
        if (question_.begin && row.resource != holding.bound_to) return;
        for (const AblePeriod& period : holding.periods) {
            std::optional<AccessItem> item = item_of(row, walk.state, period.since_seq);
            if (!item) continue;
            if (question_.begin)
                item->period = period;
            else if (at > question_.at)
                item->not_before = at;
            if (!covers(holding.usable, walk.scope))
                item->limited_to = in_canonical_order(holding.usable);
            items.push_back(std::move(*item));
        }
    };
    std::ranges::for_each(walk.instants, add_items);
    add_items(walk.lasting);
    if (!walk.instants.empty())
        std::ranges::stable_sort(items, {}, [](const auto& item) { return item.period->from; });
    return items;
}

void AccessSearch::add_period(Walk& walk, Timestamp end) {
    if (!question_.begin || !walk.since) return;
    const Timestamp from = std::max(begun(walk.state, walk.time), question_.begin->at);
    const auto shared_expiry = standings_.rewind(walk.state, walk.seq).expires_at;
    const Timestamp to = std::min({end, walk.state.settings.expires_at.value_or(end),
                                   shared_expiry.value_or(end)});
    if (from >= to) return;
    note_scope(walk, walk.lasting);
    std::vector<AblePeriod>& periods = walk.lasting.periods;
    if (!periods.empty() && periods.back().to == from && periods.back().since_seq == *walk.since)
        periods.back().to = to;
    else
        periods.push_back({.since_seq = *walk.since, .from = from, .to = to});
}

void AccessSearch::add_instant(Walk& walk, std::uint64_t next, Timestamp time) {
    if (!question_.with_instants || !question_.begin || !walk.since) return;
    if (begun(walk.state, walk.time) != time || time < question_.begin->at) return;
    const std::size_t read_before = commands_.events_read();
    const bool is_unseen = commands_.are_of_one_command(walk.seq, next);
    events_read_ += commands_.events_read() - read_before;
    if (is_unseen) return;
    const AblePeriod period{.since_seq = *walk.since, .from = time, .to = time};
    if (walk.instants.empty() || walk.instants.back().periods.front() != period)
        walk.instants.push_back({.periods = {period}});
    note_scope(walk, walk.instants.back());
}

void AccessSearch::note_scope(const Walk& walk, Holding& holding) {
    for (std::string& part : usable_parts(walk.state, walk.scope, walk.seq))
        if (!covers(holding.usable, part)) holding.usable.push_back(std::move(part));
    // The scope and the resource must be of one moment, because only then has the key a row for
    // them. Unless the question names a scope, that is a moment when it had the row's by name.
    const bool is_by_name = !question_.scope && lists_by_name(walk.state, walk.row_scope);
    std::string scope = most_exact(walk.state);
    if (std::tie(is_by_name, scope) < std::tie(holding.is_by_name, holding.most_exact)) return;
    holding.is_by_name = is_by_name;
    holding.most_exact = std::move(scope);
    holding.bound_to = resource_text(walk.state.settings.resource);
}

void AccessSearch::trim_instants(Walk& walk) {
    const Holding& lasting = walk.lasting;
    const auto is_said = [&](const std::string& part) { return covers(lasting.usable, part); };
    for (Holding& instant : walk.instants) {
        const AblePeriod empty = instant.periods.front();
        const auto touches = [&](const AblePeriod& period) {
            return period.since_seq == empty.since_seq && period.from <= empty.to;
        };
        // Periods don't overlap, and are in order.
        auto period = std::ranges::lower_bound(lasting.periods, empty.from, {}, &AblePeriod::to);
        if (std::none_of(period, std::ranges::next(period, 2, lasting.periods.end()), touches))
            continue;
        std::erase_if(instant.usable, is_said);
        if (instant.usable.empty()) instant.periods.clear();
    }
}

// The scope by which the key may use the one that is asked for.
std::string AccessSearch::most_exact(const KeyState& key) const {
    std::string best(key.scopes.empty() ? without_scopes : "");
    for (const std::string& scope : key.scopes)
        if (question_.scope && covers(scope, *question_.scope)) best = std::max(best, scope);
    return best;
}

std::optional<AccessItem> AccessSearch::item_of(const AccessRowKey& row, const KeyState& state,
                                                std::uint64_t since) {
    const bool is_without = row.scope == without_scopes;
    const std::optional<PastEvent> event = history_.event(since);
    ++events_read_;
    if (!event) return {};
    return AccessItem{.key = row.key,
                      .name = state.settings.name,
                      .owner = state.settings.owner,
                      .hint = state.secrets.back().hint,
                      .scope = std::string(is_without ? "" : row.scope),
                      .since_seq = since,
                      .since = event->event.envelope.time,
                      .actor = event->event.envelope.actor,
                      .reason = event->event.envelope.reason.value,
                      .is_from_portal =
                          event->event.envelope.request_id.starts_with(portal_request_prefix)};
}

// The question is what the key could do at all, so the client's address and origin don't count.
bool AccessSearch::is_able(KeyState& key, std::string_view scope, std::uint64_t seq, Timestamp at) {
    if (standings_.rewind(key, seq).outcome(at) != Outcome::valid) return false;
    const WorkspaceDocument& workspace = rules_at(key.workspace, seq);
    // Unless one scope is asked for, a wildcard counts as long as any part of it is left.
    const std::vector<std::string> parts = usable_parts(key, scope, seq);
    if (!question_.scope && !parts.empty() && covers(granted_scopes(key, workspace), scope))
        scope = parts.front();
    Question question{
        .workspace = {}, .environment = {}, .scopes = {&scope, 1}, .resource = {}, .address = {}};
    const std::optional<Resource>& resource =
        question_.resource ? question_.resource : key.settings.resource;
    if (resource) question.resource = {resource->kind, resource->id};
    const JudgeCase asked{key, key.secrets.back(), workspace, question, at};
    return std::ranges::none_of(judge_rules(), [&](const JudgeRule& rule) {
        return rule.code != Outcome::ip_not_allowed && rule.code != Outcome::origin_not_allowed &&
               rule.fails(asked);
    });
}

std::vector<std::uint64_t> AccessSearch::next_events(const Walk& walk, const AccessRowKey& row,
                                                     std::size_t events_max, bool& more) {
    std::vector<std::uint64_t> seqs;
    more = false;
    history_.log().rows(Family::streams, stream_row_key(row.key, walk.state.revision + 1),
                        stream_row_key(row.key, no_end),
                        [&](std::string_view, std::string_view value) {
                            const std::uint64_t seq = load_u64(value);
                            if (seq > question_.as_of) return false;
                            more = seqs.size() == events_max;
                            if (!more) seqs.push_back(seq);
                            return !more;
                        });
    if (seqs.empty()) return seqs;
    const std::uint64_t after = walk.state.revision == 0 ? seqs.front() : walk.state.seq;
    const std::uint64_t until = more ? seqs.back() : question_.as_of;
    for (const auto& [seq, rules] : rule_changes(row.slug)) {
        if (seq > after && seq <= until) seqs.push_back(seq);
    }
    std::ranges::sort(seqs);
    return seqs;
}

bool AccessSearch::go_on(Walk& walk, const AccessRowKey& row, std::size_t events_max) {
    bool more = false;
    const std::vector<std::uint64_t> seqs = next_events(walk, row, events_max, more);
    const auto pass = [&](std::uint64_t seq) {
        return pass_standings(walk, seq) && pass_event(walk, seq);
    };
    if (std::ranges::all_of(seqs, pass) && (more || pass_standings(walk, question_.as_of + 1)))
        return !more;
    walk.since.reset();
    return true;
}

// Passes the changes in the standing of the key's account, and in its plan, before the event `end`.
bool AccessSearch::pass_standings(Walk& walk, std::uint64_t end) {
    const AccountStandings::Changes& changes = standings_.changes(walk.state);
    const auto& of_plan = standings_.plan_changes(walk.state.workspace, walk.state.settings.plan);
    const auto next_in = [&](const auto& all) {
        const auto next = all.upper_bound(walk.seq);
        return next == all.end() ? end : next->first;
    };
    for (;;) {
        const std::uint64_t seq = std::min(next_in(changes), next_in(of_plan));
        if (seq >= end) return true;
        if (!pass_event(walk, seq)) return false;
    }
}

bool AccessSearch::pass_event(Walk& walk, std::uint64_t seq) {
    const std::optional<PastEvent> past = history_.event(seq);
    ++events_read_;
    if (!past) return false;
    KeyState& state = walk.state;
    const Timestamp time = past->event.envelope.time;
    add_period(walk, time);
    add_instant(walk, seq, time);
    const auto* created = std::get_if<KeyCreated>(&past->event.body);
    const bool was_able = !created && is_able(state, walk.scope, seq - 1, begun(state, time));
    if (created) {
        state = born(past->event.envelope, *created, past->leaf);
    } else if (const KeyId* id = key_of(past->event.body); id && *id == state.id) {
        evolve(state, past->event, past->leaf);
    }
    if (!is_able(state, walk.scope, seq, begun(state, time))) {
        walk.since.reset();
    } else if (!was_able || !walk.since) {
        walk.since = seq;
    }
    walk.time = time;
    walk.seq = seq;
    return true;
}

std::vector<std::string> AccessSearch::usable_parts(const KeyState& key, std::string_view scope,
                                                    std::uint64_t seq) {
    return within_scope_limits(key, rules_at(key.workspace, seq), {std::string(scope)});
}

const History::ScopeRules& AccessSearch::rule_changes(std::string_view slug) {
    auto known = rule_changes_.find(slug);
    if (known == rule_changes_.end())
        known = rule_changes_.emplace(slug, history_.scope_rules(slug, question_.as_of)).first;
    return known->second;
}

const WorkspaceDocument& AccessSearch::rules_at(std::string_view slug, std::uint64_t seq) {
    static const WorkspaceDocument defaults{};
    const WorkspaceDocument* found = &defaults;
    for (const auto& [at, rules] : rule_changes(slug))
        if (at <= seq) found = &rules;
    return *found;
}

}}  // namespace keyledger::projections
