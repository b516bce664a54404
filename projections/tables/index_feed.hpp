#pragma once
// Turns events into entries of the event index. An entry uses only facts that never change, so it
// is the same whether it is made at once or years later. It holds no erasable value.

#include "projections/indexes/event_index.hpp"
#include "projections/tables/tables.hpp"

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// The value for IndexTerm::workspace. All slugs that name no workspace share one.
std::uint32_t workspace_in_index(const Tables& tables, std::string_view slug);

// Each thread needs its own. The arguments outlive it.
class IndexFeed {
public:
    IndexFeed(const EventLog& log, const Tables& tables, EventIndex& index)
        : log_(log), tables_(tables), index_(index) {}

    // Adds an event that the tables have applied, if it is the next one for the index.
    void offer(const Event& event, const Digest& leaf);
    // Adds events before `end` from the log, at most to the end of a segment. False if the index
    // didn't advance.
    bool catch_up(std::uint64_t end);

private:
    bool find_actors(const Actor& actor);
    void add_terms(EventClass events, std::uint32_t workspace);
    void add_checks(const KeysUsed& used, EventClass checks);
    void add_summary(const UsageSummarized& summarized);

    const EventLog& log_;
    const Tables& tables_;
    EventIndex& index_;
    IndexEntry entry_;
    std::vector<KeyId> actors_;       // that the event counts for, beginning with "any"
    std::map<KeyId, KeyId> openers_;  // of recent actors; all zeros unless it is a session or link
};

}}  // namespace keyledger::projections
