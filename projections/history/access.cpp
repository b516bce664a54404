#include "projections/history/access.hpp"

#include "ledger/base/bytes.hpp"

#include <algorithm>
#include <iterator>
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

}  // namespace

AccessSearch::AccessSearch(const History& history, const Tables& tables, AccessQuestion question,
                           std::string cursor)
    : history_(history),
      tables_(tables),
      question_(std::move(question)),
      cursor_(std::move(cursor)) {
    if (question_.begin && question_.with_instants)
        first_seq_ = history_.seq_at(question_.begin->at - Duration(1), first_seq_).value_or(0);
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
    if (!asks_system()) return {};
    return other_ways_in(standings_.admins(), commands_, question_);
}

std::vector<AccessItem> AccessSearch::step_through_people(Budget budget, std::size_t limit) {
    const bool has_begun =
        cursor_.starts_with(people_cursor) && cursor_.size() == people_cursor.size() + u64_bytes;
    std::uint64_t next = has_begun ? load_u64(cursor_.substr(people_cursor.size())) : 0;
    const std::size_t events_end = events_read() + budget.events;
    const std::vector<KeyId> people = tables_.identities().list(Origin::person, next, budget.rows);
    std::vector<AccessItem> items;
    for (const KeyId& person : people) {
        if (items.size() >= limit || events_read() >= events_end) return items;
        KeyWalk walk(history_, standings_, commands_, question_, present_key(tables_, person).state,
                     {});
        std::ranges::move(*walk.go_on(SIZE_MAX), std::back_inserter(items));
        cursor_ = people_cursor;
        append_u64(cursor_, ++next);
    }
    if (people.size() < budget.rows) cursor_ = ranges_[range_++].second;
    return items;
}

void AccessSearch::begin_walk(const AccessRowKey& row) {
    KeyState key;
    {
        const ReadGuard reading = tables_.read();
        const KeyEntry* entry = tables_.find_key(row.key);
        if (!entry) return;
        entry->read(key);
    }
    // Most rows of `system` are those of sessions that expired long ago.
    const Timestamp begin = question_.begin ? question_.begin->at : question_.at;
    if (key.origin == Origin::person || (key.revision == 1 && has_ended(key, begin))) return;
    AccessGroup group{std::string(row.scope == without_scopes ? "" : row.scope),
                      std::string(row.resource)};
    walk_.emplace(history_, standings_, commands_, question_, std::move(key), std::move(group));
}

std::vector<AccessItem> AccessSearch::step(Budget budget, std::size_t limit) {
    std::vector<AccessItem> items;
    if (at_end() || limit == 0) return items;
    if (ranges_[range_].first == people_cursor) return step_through_people(budget, limit);
    std::vector<Candidate> candidates;
    const bool more = gather(budget.rows, candidates);
    const std::size_t events_end = events_read() + budget.events;
    for (Candidate& candidate : candidates) {
        if (items.size() >= limit || events_read() >= events_end) return items;
        const std::string row_key = candidate.group + std::string(u64_bytes, '\0');
        const AccessRowKey row = *parse_access_row_key(row_key);
        if (question_.only_wildcards && !stands_for_many_scopes(row.scope)) {
            // The next step begins behind all the keys that have this scope.
            cursor_ = range_of(access_prefix(row.slug, row.scope)).second;
            continue;
        }
        const std::size_t events_left = events_end - events_read();
        if (candidate.granted && !walk_) begin_walk(row);
        if (walk_) {
            std::optional<std::vector<AccessItem>> found = walk_->go_on(events_left);
            if (!found) return items;
            walk_.reset();
            std::ranges::move(*found, std::back_inserter(items));
        }
        cursor_ = std::move(candidate.group);
    }
    if (!more) cursor_ = ranges_[range_++].second;
    return items;
}

}}  // namespace keyledger::projections
