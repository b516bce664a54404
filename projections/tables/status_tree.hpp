#pragma once
// Counts a workspace's keys, and finds them by kind, status and time.
//
// Each block of keys has a summary, and so does each group of 16 summaries, up to one for the whole
// workspace. A search skips all keys under a summary that rules them out. Statuses depend on the
// clock, so a summary says for which period it holds. A change to a key ends that period, and the
// next reader to come by reads the block again.

#include "ledger/base/time.hpp"
#include "ledger/rules/key_state.hpp"
#include "projections/tables/key_block.hpp"
#include "projections/tables/key_counts.hpp"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

namespace keyledger { inline namespace projections {

class KeyEntry;
struct WorkspaceEntry;

inline constexpr Duration unused_for_long = std::chrono::days(90);

// A member that is empty matches all keys. `unused_since` goes by KeyUse; LimitedChecks
// rules out more keys.
struct StatusFilter {
    std::vector<KeyStatus> statuses{};
    std::optional<bool> is_account{}, is_session{}, has_old_hash{};
    std::optional<Timestamp> unused_since{}, expires_before{}, rotated_before{};

    bool matches(const KeyState& key, const KeyUse& use, Timestamp at) const;
};

// Any thread that holds a ReadGuard may use it. The ledger thread never waits while keys are read.
class StatusTree {
public:
    explicit StatusTree(const WorkspaceEntry& workspace);
    ~StatusTree();
    StatusTree(const StatusTree&) = delete;
    StatusTree& operator=(const StatusTree&) = delete;

    // When a limit last denied a key that looks unused. The tables don't know.
    using LastLimited = std::function<std::optional<Timestamp>(const KeyId&, const KeyUse&)>;
    // A count that is made in several steps.
    struct Tally {
        Timestamp now{};
        KeyCounts counts{};
        std::size_t next_block = 0;
        LastLimited last_limited{};  // without it, `counts.unused` may be too high
    };
    // Reads about `keys_max` keys at most. True once the count is complete.
    bool count_on(Tally& tally, std::size_t keys_max);

    struct Moment {
        Timestamp now{};
        Timestamp at{};  // when the keys must have matched
        // The tree doesn't know how a key stood before, so all that changed later are candidates.
        std::uint64_t seq = std::numeric_limits<std::uint64_t>::max();
        // The caller itself finds the keys that have lost a start or an expiry since, up to this
        // event. Later changes can happen in the middle of a search.
        std::uint64_t redated_known_until = 0;
    };
    // The nearest block that may have matching keys, from block `from` on in the given order. It
    // reads one block at most, which may turn out to have no candidates. Without a filter, only
    // the keys that changed after the moment are wanted.
    std::optional<KeyBlock> next(const StatusFilter* filter, const Moment& moment, KeyOrder order,
                                 std::size_t from);

    // The ledger thread calls these once the tables show a change to the key, or a check of it.
    void note_change(const KeyEntry& key);
    void note_use(const KeyEntry& key, std::optional<Timestamp> used_before);

private:
    struct Summary;
    class Sieve;

    void take_changes(Timestamp now);
    void outdate(std::size_t block);
    void read_block(std::size_t block, Timestamp now, const LastLimited& last_limited = {});

    const WorkspaceEntry& workspace_;

    // Keys that were last used before this time may be counted as unused. It is the earliest
    // possible time until the tree has its first reader.
    std::atomic<Timestamp> unused_before_{Timestamp::min()};
    std::mutex changes_mutex_;
    std::set<std::size_t> changed_blocks_;

    std::mutex mutex_;                          // guards what follows
    std::vector<std::uint8_t> classes_;         // of each key, by place
    std::vector<std::vector<Summary>> levels_;  // first the blocks, last the root
};

}}  // namespace keyledger::projections
