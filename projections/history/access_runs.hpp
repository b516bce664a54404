#pragma once
// The rows of an answer about access. Each is one scope of a key during a run of equal standings,
// whether the key is a customer's or an administrator's.

#include "projections/history/command_bounds.hpp"
#include "projections/history/standings.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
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

// The part of a run that is in the range; `to` is excluded. It is empty if the run began and ended
// at the same ledger time. Up to 0.6.0, that time stood still while a clock was behind it, so
// such access may have been long.
struct AblePeriod {
    Timestamp from{}, to{};
    friend bool operator==(const AblePeriod&, const AblePeriod&) = default;
};

// One scope in a key's list, and what it gives the key.
struct Hold {
    std::string scope;                      // empty for an empty list that grants everything
    std::vector<std::string> limited_to{};  // what limits leave of a wildcard, unless that is all
    std::string resource{};                 // of the key, as in access_rows.hpp
    std::vector<std::string> bound_to{};    // only in `system`: workspaces; empty for all
    Doubt doubt = Doubt::none;
    // The last event that changed any of the above but the doubt. What time alone does is counted
    // to the event that said so.
    std::uint64_t since_seq = 0;
};

// A key, a sign-on rule or an edge group.
struct AccessSubject {
    KeyId key{};
    std::string name{}, owner{};  // empty if it had none, or it was erased
    std::string hint{};           // of its newest secret; empty for an imported one
    // The rest is only for `system`.
    std::string_view kind{};
    std::string other_id{};         // in place of `key`
    std::optional<KeyId> holder{};  // whose session or link it is
    std::string holder_name{};
};

struct AccessItem : AccessSubject, Hold {
    std::optional<AblePeriod> period{};     // in a range,
    std::uint64_t changed_seq = 0;          // with the event that began the run
    std::optional<Timestamp> not_before{};  // only of a key that `with_pending` has added
};

// The scope and the resource of a group of the index.
struct AccessGroup {
    std::string scope, resource;
};

// Joins the standings of one subject, oldest first. The question only filters the rows, so that a
// row says the same in every answer that has it.
class AccessRuns {
public:
    // The question outlives it. With a group, it keeps only the rows that the index has there.
    explicit AccessRuns(const AccessQuestion& question, std::optional<AccessGroup> group = {})
        : question_(question), group_(std::move(group)) {}

    // An erasure or an export can lack the names, so the event must say that it changes them.
    enum class Names : std::uint8_t { kept, changed };
    void change(std::uint64_t cause, AccessSubject subject, std::vector<Hold> holds, Names names);
    // The newest standing was in force for this period, between the events `seq` and `next`. That
    // is 0 if the question ends first.
    void add(AblePeriod period, std::uint64_t seq, std::uint64_t next, CommandBounds& commands);
    // The newest standing is that of the moment which is asked about.
    void add_moment(std::optional<Timestamp> not_before = {});
    std::vector<AccessItem> take() { return std::move(items_); }

private:
    bool is_asked(const Hold& hold) const;

    const AccessQuestion& question_;
    std::optional<AccessGroup> group_;
    AccessSubject subject_;
    std::vector<Hold> holds_;
    std::uint64_t changed_seq_ = 0;
    std::vector<AccessItem> items_;
    std::size_t run_begin_ = 0;  // the items from here on are of the newest standing
};

// Follows one key from its creation to the end of a question. Its arguments outlive it.
class KeyWalk {
public:
    KeyWalk(const History& history, Standings& standings, CommandBounds& commands,
            const AccessQuestion& question, KeyState present, std::optional<AccessGroup> group);

    // Reads at most so many of the key's events. Returns the items once it has read all.
    std::optional<std::vector<AccessItem>> go_on(std::size_t events_max);

private:
    void judge(std::uint64_t cause, AccessRuns::Names names = AccessRuns::Names::kept);
    void pass_time(Timestamp end, std::uint64_t next);
    void pass_other_events(std::uint64_t end);

    const History& history_;
    Standings& standings_;
    CommandBounds& commands_;
    const AccessQuestion& question_;
    AccessRuns runs_;
    KeyState key_;  // as its own events have left it so far; its revision is 0 before the first
    bool is_unchanged_;
    Standing standing_;
    std::uint64_t seq_ = 0;  // where the walk is
    Timestamp time_{};
};

// The items of sign-on rules and edge groups, which aren't keys.
std::vector<AccessItem> other_ways_in(AdminHistory& admins, CommandBounds& commands,
                                      const AccessQuestion& question);

}}  // namespace keyledger::projections
