#pragma once
// What the log says of the past: single events, a key's events, a key as it stood, uses by bucket.

#include "ledger/log/event_log.hpp"
#include "ledger/log/usage_counts.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"
#include "projections/indexes/event_index.hpp"
#include "projections/indexes/use_tail.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

class OpenBooks;
class Tables;
class UsageIndex;

struct PastEvent {
    Event event;
    Digest leaf{};
};

struct PastKey {
    KeyState state;
    KeyUse use;
    // False where a rule has removed uses that are not in `use`: that is of the time `uses_as_of`,
    // or empty if there is none.
    bool has_all_uses = true;
    std::optional<Timestamp> uses_as_of{};
    // False if it had more uses than are read: then too much of its quota may be left.
    bool has_exact_quota = true;
    bool is_last_charged = false;  // its newest event is a charge; set only for a change to it
    AccountStanding account_standing{};  // History itself doesn't set it
};

// The key as the tables have it now; empty if they don't. It takes its own ReadGuard.
PastKey present_key(const Tables& tables, const KeyId& key);

// Nothing if the event can't be read. The second is quicker, and leaves out its erasable values.
std::optional<Event> read_whole_event(const EventLog& log, std::uint64_t seq);
std::optional<Event> read_impersonal_event(const EventLog& log, std::uint64_t seq);

enum class KeyEvents : std::uint8_t {
    life_cycle,
    with_uses,   // all that the key's sealed head speaks of
    with_leases  // those, and the leases of its quota
};

// The stored buckets of that width which begin in [since, until), without the newest uses.
std::map<Timestamp, UsageCounts> all_buckets(const EventLog& log, const KeyId& key,
                                             BucketWidth width, Timestamp since, Timestamp until);

// Any thread. Reads the disk, or its cache.
class History {
public:
    // All outlive it. `tail` has the uses that the log's rows do not hold yet. An index only makes
    // answers faster.
    History(const EventLog& log, const UseTail& tail, const EventIndex* index = nullptr,
            UsageIndex* usage_index = nullptr, OpenBooks* books = nullptr)
        : log_(log), tail_(tail), index_(index), usage_index_(usage_index), books_(books) {}

    const EventLog& log() const { return log_; }
    // Null outside a server.
    UsageIndex* usage_index() const { return usage_index_; }
    OpenBooks* books() const { return books_; }

    std::optional<PastEvent> event(std::uint64_t seq) const;

    // The seqs of a key's events, `from` and later, oldest first, at most `limit`.
    std::vector<std::uint64_t> key_events(const KeyId& key, std::uint64_t from, std::size_t limit,
                                          KeyEvents which) const;
    // The newest `limit` of those before `end`, in the same order.
    std::vector<std::uint64_t> newest_key_events(const KeyId& key, std::uint64_t end,
                                                 std::size_t limit, KeyEvents which) const;

    // The key after the event `seq`; nothing if it did not exist then. Of its use events the newest
    // `uses_max` are read at most: when it was last used is unknown if none of them was valid,
    // and of its quota no more is known to be spent than they spent.
    std::optional<PastKey> key_at(const KeyId& key, std::uint64_t seq,
                                  std::size_t uses_max = uses_read_max) const;
    // The same for a key from the tables, which reads less if the key was never changed.
    // `uses_from` is removed_uses().until, which a list reads once for several keys.
    std::optional<PastKey> rewind_key(const KeyState& key, std::uint64_t seq,
                                      std::uint64_t uses_from) const;

    // The seqs of a plan's events up to `until`, oldest first.
    std::vector<std::uint64_t> plan_events(std::string_view workspace, std::string_view slug,
                                           std::uint64_t until) const;
    // The plan after the event `seq`, even if it was deleted; nothing before its first event.
    std::optional<Plan> plan_at(std::string_view workspace, std::string_view slug,
                                std::uint64_t seq) const;
    // Gives a key from the tables the limits that its plan had after the event `seq`. False if the
    // plan has changed the key's counts since: then it takes key_at().
    bool rewind_plan(KeyState& key, std::uint64_t seq) const;

    // The workspace after the event `seq`, without its plans; nothing if there was none.
    // `each` sees every state on the way, oldest first.
    std::optional<WorkspaceState> workspace_at(
        std::string_view slug, std::uint64_t seq,
        const std::function<void(const WorkspaceState&)>& each = {}) const;
    // Each change of its `maxKeyLifetime` up to `seq`, oldest first.
    std::vector<PastLifetime> key_lifetimes(std::string_view slug, std::uint64_t seq) const;
    // Each change of its `emptyScopes` or `resourceScopes` up to `seq`, by the seq of the event.
    // The documents have only these two members.
    using ScopeRules = std::vector<std::pair<std::uint64_t, WorkspaceDocument>>;
    ScopeRules scope_rules(std::string_view slug, std::uint64_t seq) const;

    // What summaries have stated of the key, `from` and later, oldest first, at most `limit`.
    std::vector<StatedUse> summaries(const KeyId& key, std::uint64_t from, std::size_t limit) const;

    // The last event not later than `time`, among those up to `newest`.
    std::optional<std::uint64_t> seq_at(Timestamp time, std::uint64_t newest) const;
    // The first event that isn't earlier than `time`, or else the one after `newest`.
    std::uint64_t seq_from(Timestamp time, std::uint64_t newest) const {
        const std::optional<std::uint64_t> before = seq_at(time - Duration(1), newest);
        return before ? *before + 1 : 0;
    }

    // Buckets that begin in [since, until), oldest first, at most `limit`; empty ones are left out.
    std::vector<std::pair<Timestamp, UsageCounts>> usage(const KeyId& key, BucketWidth width,
                                                         Timestamp since, Timestamp until,
                                                         std::size_t limit) const;

    // Adds those of all these keys together to `sums`.
    void add_usage(std::map<Timestamp, UsageCounts>& sums, std::span<const KeyId> keys,
                   BucketWidth width, Timestamp since, Timestamp until) const;

    // What no summary has stated of the key's uses on days before `until`, at most `limit` rows.
    // `newest` are its uses that have no rows yet. No use was recorded more than `lateness` late.
    // It fills only `days` and `paid`, whose entries count twice.
    StatedUse unstated_days(const KeyId& key, Timestamp until, std::size_t limit,
                            std::span<const RecordedUse> newest, Duration lateness) const;

    // What the checks of each of `keys` came to, in buckets of a minute that begin in [since,
    // until). The newest uses, which are in no order, are looked at once for all of them.
    std::map<KeyId, UsageCounts> usage_of(std::span<const KeyId> keys, Timestamp since,
                                          Timestamp until) const;

    static constexpr std::size_t uses_read_max = 1000;

private:
    // The seqs of its life-cycle events up to `until`.
    std::vector<std::uint64_t> life_cycle(const KeyId& key, std::uint64_t until) const;
    // What the newest summary up to `seq` says of the key.
    struct PastSummary {
        std::uint64_t seq = 0;
        Timestamp time{};
        KeyUse use;
    };
    std::optional<PastSummary> summary_at(const KeyId& key, std::uint64_t seq) const;
    // The key after those of its events; sets `had_quota` if it ever had one on the way.
    std::optional<PastKey> told(std::span<const std::uint64_t> seqs, std::uint64_t until,
                                bool& had_quota) const;
    // Of the key's rows whose kind is among `kinds` (index_rows.hpp), and of its uses that have
    // none yet, the newest `limit` before `end`, in ascending order.
    std::vector<std::uint64_t> newest_rows(const KeyId& key, std::uint64_t end, std::size_t limit,
                                           std::string_view kinds) const;
    // Sets `past.use` of a key that never had a quota.
    void tell_use(PastKey& past, std::uint64_t uses_from, std::uint64_t until) const;
    // From the key's newest uses, `seqs`. False if an older one may be the last valid use.
    bool tell_last_use(PastKey& past, std::span<const std::uint64_t> seqs,
                       const std::optional<PastSummary>& summary) const;
    // Calls `read_rows`, which reads the rows of these keys, and returns their uses that were not
    // among them, oldest first. Calls it again where rows were written in between.
    std::vector<RecordedUse> with_tail(std::span<const KeyId> keys,
                                       const std::function<void()>& read_rows) const;

    const EventLog& log_;
    const UseTail& tail_;
    const EventIndex* index_;
    UsageIndex* usage_index_;
    OpenBooks* books_;
};

}}  // namespace keyledger::projections
