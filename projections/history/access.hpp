#pragma once
// Who could use what, at a moment or in a range of time, and since when: from the rows of
// access_rows.hpp, not from the whole history.

#include "projections/history/account_standings.hpp"
#include "projections/history/admin_history.hpp"
#include "projections/history/command_bounds.hpp"
#include "projections/history/history.hpp"
#include "projections/indexes/access_rows.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

struct AccessQuestion {
    std::vector<std::string> workspaces;  // slugs, each once
    std::optional<std::string> scope;     // nothing: whatever is granted
    std::optional<Resource> resource;     // nothing: whichever a key is bound to
    std::uint64_t as_of = 0;              // after this event,
    Timestamp at{};                       // at this time
    // Where it is set: at any time from there on, until before `at`.
    struct Begin {
        std::uint64_t as_of = 0;  // the last event not later than `at`
        Timestamp at{};
    };
    std::optional<Begin> begin{};
    bool only_wildcards = false;  // an empty list that grants everything counts as one
    // At a moment: also the keys that lack nothing but the arrival of their `notBefore`.
    bool with_pending = false;
    bool with_instants = false;  // in a range: also the empty periods; see AblePeriod
};

// When a key could without a break, in the range that is asked for; `to` is excluded.
// It is empty if the access began and ended at the same ledger time. That time stands still while a
// clock that was set back catches up, so such access may have been long.
struct AblePeriod {
    std::uint64_t since_seq = 0;
    Timestamp from{}, to{};
    friend bool operator==(const AblePeriod&, const AblePeriod&) = default;
};

// One key by one of the scopes that it holds. Where several cover the scope that was asked for, it
// is the one that says most exactly so.
struct AccessItem {
    KeyId key;
    std::string name, owner;  // as of then; empty if it had none, or it was erased
    std::string hint;         // of its newest secret then; empty for an imported one
    std::string scope;  // as the key holds it; empty where it has none, and may do all
    // The last event by which it came to be able to. What time alone does (a key that begins or
    // ends at a moment) is counted to the event that said so.
    std::uint64_t since_seq = 0;
    Timestamp since{};                   // that event's time,
    Actor actor;                         // and who caused it,
    std::string reason;                  // and why, if it says so
    std::optional<AblePeriod> period{};  // of a range, in which each period is an item
    bool is_from_portal = false;         // then the reason begins with the customer
    // What `resourceScopes` left of a wildcard, in any of the periods. Empty if it left all.
    std::vector<std::string> limited_to{};
    std::optional<Timestamp> not_before{};  // only of a key that `with_pending` has added

    // Only in `system`.
    std::string_view kind{};
    std::string other_id{};               // in place of `key`, for a rule or an edge group
    std::vector<std::string> bound_to{};  // workspaces; empty: all
    std::optional<KeyId> holder{};        // whose session or link it is
    std::string holder_name{};
    Doubt doubt = Doubt::none;
};

// Walks the rows of a question. Lives on one thread; reads the disk, or its cache.
class AccessSearch {
public:
    // Begins behind `cursor`, which an earlier search of the same question gave; empty: at the
    // start.
    AccessSearch(const History& history, const Tables& tables, AccessQuestion question,
                 std::string cursor);

    // How much to look at, at least one of each: rows, and events of the keys that they speak of,
    // where a key has changed since it was made.
    struct Budget {
        std::size_t rows;
        std::size_t events;
    };
    // Looks at about so much, and gives what it found there, at most `limit`; but all periods of
    // the last key.
    std::vector<AccessItem> step(Budget budget, std::size_t limit);
    bool at_end() const { return range_ == ranges_.size(); }
    // A key has more events than that step could read. Only this search goes on within its life:
    // one that begins at the cursor walks it anew.
    bool is_within_key() const { return walk_.has_value(); }
    // Where the next search goes on: the row that this one ended with.
    const std::string& cursor() const { return cursor_; }

    // Reads a part of what answers about `system` need, and returns true while more is left.
    bool prepare() { return asks_system() && admins_.read_on(question_.as_of); }
    // The sign-on rules and edge groups, if the question covers `system`.
    std::vector<AccessItem> other_ways();
    bool has_failed() const { return admins_.has_failed(); }

private:
    struct Candidate {
        std::string group;  // the row key without its seq
        bool granted = false;
    };
    // Periods of a key that are listed with the same scope.
    struct Holding {
        std::vector<AblePeriod> periods{};
        std::string most_exact{};           // of the scopes by which it could in these periods
        std::string bound_to{};             // its resource while it had that scope, at last
        bool is_by_name = false;            // it then had the row's scope in its own list
        std::vector<std::string> usable{};  // the parts of the asked scope that it could use
    };
    // A key's life as far as it was read, with what its workspace made of an empty list meanwhile.
    struct Walk {
        std::string scope;                   // that is asked of the key
        std::string row_scope{};             // of the row that it is walked for
        KeyState state;                      // as it stood then; its revision is 0 at the start
        std::optional<std::uint64_t> since;  // by which event it had come to be able to
        Timestamp time{};                    // of the newest event so far
        std::uint64_t seq = 0;               // of the newest event so far
        Holding lasting{};
        // One for each empty period, so that asking for those changes no other item.
        std::vector<Holding> instants{};
    };

    bool asks_system() const;
    std::vector<AccessItem> step_through_people(Budget budget, std::size_t limit);
    std::vector<AccessItem> admin_items(const AccessRowKey& row);
    void add_ranges(const std::string& slug);
    // Fills `candidates` from the range at hand; true if there is more of it.
    bool gather(std::size_t rows_max, std::vector<Candidate>& candidates) const;
    // Whether the key had the group's scope after the event `first`, or got it later in the range.
    bool is_granted(const std::string& group, std::uint64_t first) const;
    // Nothing also where the key's life is longer than `events_max`: then is_within_key().
    std::vector<AccessItem> judged(const AccessRowKey& row, std::size_t events_max);
    std::vector<AccessItem> items_of(const AccessRowKey& row, Walk walk);
    std::optional<AccessItem> item_of(const AccessRowKey& row, const KeyState& state,
                                      std::uint64_t since);
    std::string most_exact(const KeyState& key) const;
    std::uint64_t begin_seq() const {
        return question_.begin ? question_.begin->as_of : question_.as_of;
    }
    // Notes when the key could between its newest event so far and `end`.
    void add_period(Walk& walk, Timestamp end);
    // Notes that it could until the event `next`, if no time has passed before that event.
    void add_instant(Walk& walk, std::uint64_t next, Timestamp time);
    // Notes by which scope it could after its newest event so far.
    void note_scope(const Walk& walk, Holding& holding);
    // Removes from the instants what an adjacent period of the same grant already says.
    static void trim_instants(Walk& walk);
    // Reads on in the key's life, about `events_max` events; false if there are more.
    bool go_on(Walk& walk, const AccessRowKey& row, std::size_t events_max);
    std::vector<std::uint64_t> next_events(const Walk& walk, const AccessRowKey& row,
                                           std::size_t events_max, bool& more);
    // These return false if an event can't be read.
    bool pass_standings(Walk& walk, std::uint64_t end);
    bool pass_event(Walk& walk, std::uint64_t seq);
    // `key` is as it stood after the event `seq`, and gets the scopes of its plans as of then.
    bool is_able(KeyState& key, std::string_view scope, std::uint64_t seq, Timestamp at);
    // The parts of `scope` that the limits for the key's resource and plans leave.
    std::vector<std::string> usable_parts(const KeyState& key, std::string_view scope,
                                          std::uint64_t seq);
    const History::ScopeRules& rule_changes(std::string_view slug);
    const WorkspaceDocument& rules_at(std::string_view slug, std::uint64_t seq);

    const History& history_;
    const Tables& tables_;
    AccountStandings standings_{history_, tables_};
    AdminHistory admins_{history_, tables_};
    CommandBounds commands_{history_};
    AccessQuestion question_;
    std::vector<std::pair<std::string, std::string>> ranges_;  // ascending, apart
    std::size_t range_ = 0;
    // The first state that counts. Instants can lie between the events at the range's beginning.
    std::uint64_t first_seq_ = begin_seq();
    std::string cursor_;
    std::size_t events_read_ = 0;  // in this step
    std::optional<Walk> walk_;     // of the first key behind the cursor, where it is unfinished
    std::map<std::string, History::ScopeRules, std::less<>> rule_changes_;  // by slug
};

}}  // namespace keyledger::projections
