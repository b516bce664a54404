#pragma once
// Finds the keys that are due for a warning or a suspension under `suspendUnusedAfter`.
// docs/build/rotating.md and docs/contributing/notices.md have the rules.

#include "ledger/base/result.hpp"
#include "ledger/rules/command.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {

// Every check before `time` is in the ledger, or within a UsageGap that is.
struct RecordedUntil {
    Timestamp time = Timestamp::max();
    std::uint64_t slowest = 0;  // the node or light edge that is furthest behind
};

// A node makes one when it begins to lead, and uses it on one thread. Earlier warnings are read
// from the log, so a new leader repeats none.
class UnusedKeyFinder {
public:
    struct Hooks {
        // Returns once the log has the events, or false if it may not have them.
        std::function<bool(HandleUnusedKeys)> commit;
        std::function<RecordedUntil(const std::string& workspace)> recorded;
        // Is called hourly while suspensions wait for the checks of that node or edge.
        std::function<void(const std::string& workspace, std::uint64_t node)> held;
    };
    // Other writes wait for one command, so it must be short.
    static constexpr std::size_t due_keys_per_step = 256;

    UnusedKeyFinder(const Tables& tables, const History& history, Hooks hooks)
        : tables_(tables), history_(history), hooks_(std::move(hooks)) {}

    // Does a slice of the work, and returns whether more can be done at once.
    bool step(Timestamp now);
    const Result<void, LogFault>& status() const { return status_; }

private:
    struct Watch {
        Duration period{};
        std::uint64_t read_seq = 0;     // the workspace's newest event that was read
        std::uint64_t setting_seq = 0;  // the event that set `period`; older warnings are void
        Timestamp next_walk{};
        std::optional<Timestamp> awaited{};  // suspensions wait for the checks up to this time
    };
    // One pass over the keys of the workspace `next_workspace_`.
    struct Walk {
        Timestamp recorded_until{};
        Timestamp gap_end{};  // of the gaps that concern this workspace
        std::size_t next_key = 0;
    };

    Watch* watch_of(const WorkspaceEntry& workspace);
    bool begin_walk(const std::string& slug, Watch& watch);
    bool read_gaps(std::uint64_t newest);
    void take_gap(const UsageGap& gap);
    bool walk_on(const WorkspaceEntry& workspace, Watch& watch, std::uint64_t newest);
    // Returns nothing if the key's period began after `latest`, or if it has none.
    std::optional<Timestamp> unused_since(const KeyEntry& entry, Timestamp latest);
    Timestamp last_fresh_start(const KeyState& key);
    std::optional<UnusedStep> due_step(const UnusedKey& key, Watch& watch) const;
    std::optional<Event> read_event(std::uint64_t seq);

    const Tables& tables_;
    const History& history_;
    const Hooks hooks_;
    Result<void, LogFault> status_;

    Timestamp now_{};
    Timestamp steady_since_{};  // when this node began to lead, or the time last jumped
    std::map<std::string, Watch> watches_;
    std::size_t next_workspace_ = 0;
    std::optional<Walk> walk_;

    std::uint64_t next_gap_seq_ = 0;
    Timestamp gap_end_{};                             // of the gaps that concern all workspaces
    std::map<std::string, Timestamp> edge_gap_ends_;  // by workspace

    KeyState key_, account_;
    // By KeyState::seq, so that a walk reads an account's history once for all its keys.
    std::map<std::uint64_t, Timestamp> account_starts_;
};

}}  // namespace keyledger::replication
