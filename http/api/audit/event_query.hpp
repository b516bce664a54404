#pragma once
// Which events are asked for, and finding them.

#include "http/api/audit/event_format.hpp"
#include "http/door/admin_door.hpp"
#include "projections/export/event_json.hpp"
#include "projections/indexes/index_cursor.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

inline constexpr std::size_t events_per_slice = 128;  // looked at before others get a turn
// Looked at for one page; a search that is longer goes on by its cursor.
inline constexpr std::size_t events_per_page_max = 16'384;

enum class EventOrder : std::uint8_t { oldest, newest };

struct EventFilter {
    std::vector<std::string> types;  // any of these; empty: all
    std::optional<std::string> workspace;
    std::optional<KeyId> key;
    std::optional<KeyId> actor;  // the key itself, or a session or link that it opened
    std::optional<Timestamp> since, until;
    // A caller that is bound to a workspace sees that one's events, and of uses its keys' rows.
    std::optional<std::string> bound_workspace;
    EventFormat format{};
    std::optional<AddressRange> address{};  // of the actor, or of a check
    bool only_refused = false;              // among requests; other types are unaffected
};

// Reads type, key, workspace, actor, address, refused, since, until; faults are noted in the query.
EventFilter read_event_filter(QueryReader& query, Timestamp now);
// Reads `order`: which events come first.
EventOrder read_event_order(QueryReader& query);

// Which events are searched, and from which end. The newest first are those that there are when the
// search begins: others come after them.
struct EventRange {
    EventOrder order = EventOrder::oldest;
    std::uint64_t begin = 0;  // the first event
    std::optional<std::uint64_t>
        end;  // behind the last one; newest first alone, which begins there
};

// Reads the events that the indexes suggest, and shows those that match.
// Used by one thread at a time.
class EventSearch {
public:
    EventSearch(const AdminDoor& door, EventFilter filter, const EventRange& range);

    // The next match, after at most a slice of looking. Oldest first, it is among the events up to
    // `newest`.
    struct Step {
        std::optional<std::uint64_t> seq;  // of a match, whose JSON is appended to `out`
        bool at_end = false;               // nothing more up to `newest`
    };
    Step step(std::uint64_t newest, std::string& out);

    // Where it goes on: with this event, or newest first, with the one before it.
    std::uint64_t next() const { return next_; }
    // The first event that it looks at, or newest first, the last one.
    std::uint64_t begin() const { return begin_; }
    // Nothing is left up to `newest`.
    bool is_at_end(std::uint64_t newest) const {
        return order_ == EventOrder::newest ? next_ <= begin_ : next_ > newest;
    }
    // Nothing can match any more: an event of `until` or later was seen.
    bool is_over() const { return is_over_; }
    // The search has stopped at an event that can't be read, so its result is incomplete.
    bool has_failed() const { return has_failed_; }
    const std::optional<Timestamp>& until() const { return filter_.until; }
    // From which event on nothing is missing that could match, but was removed by a rule.
    std::uint64_t whole_from() const;

private:
    void choose_lists();
    std::vector<KeyId> listed_actors() const;
    std::optional<std::uint64_t> next_listed(SeqRange range);
    std::optional<std::uint64_t> next_of_key(SeqRange range);
    bool show(std::uint64_t seq, std::string& out);
    bool matches(const Event& event) const;
    bool is_asked_actor(const Actor& actor) const;
    bool shows_row(const UseRow& row) const;

    const AdminDoor& door_;
    EventFilter filter_;
    EventOrder order_;
    std::uint64_t begin_;
    std::uint64_t next_ = 0;
    bool is_over_ = false;
    bool has_failed_ = false;
    std::optional<IndexCursor> lists_;  // none if the index can't narrow the search
    std::optional<std::uint64_t> chosen_at_;  // the newest event when the lists were chosen
    std::vector<std::uint64_t> key_events_;  // read ahead; the next one is last
    std::uint64_t end_ = 0;  // oldest first: the end of the events that may match so far
    mutable std::map<KeyId, bool> is_asked_actor_;  // of the keys that were met
};

}}  // namespace keyledger::http
