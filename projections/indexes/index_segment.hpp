#pragma once
// What the event index knows about a run of events, in memory and as rows of Family::index.
// docs/contributing/storage.md describes the rows.

#include "ledger/log/event_log.hpp"
#include "ledger/log/usage_counts.hpp"
#include "ledger/rules/event.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

// Segments begin at multiples of this, so the rows don't depend on when they were written.
inline constexpr std::uint64_t events_per_segment = 4096;

// A type of event, by its position in AnyFact, or one of these groups. The numbers are stored.
enum class EventClass : std::uint8_t {
    lasting = 240,    // all that no retention rule removes
    reads,            // the stream `audit`
    leases,           // the stream `uses`, without KeysUsed
    denials,          // KeysUsed with a denied check
    forged_sign_ins,  // KeyChanged that makes a key look like a session
    account_charges,  // charges and refunds to an account itself
    refusals,         // RequestAnswered of a refused request
};

EventClass class_of(const EventBody& body);
// One of `lasting`, `reads`, `leases` and the class of KeysUsed, which together cover all events.
EventClass group_of(EventClass events);
// The retention rule that removes such events, if any.
std::optional<Details> details_of(EventClass events);

// Names one list of events. Every combination has its own, so no search has to intersect lists.
struct IndexTerm {
    EventClass events = EventClass::lasting;
    std::uint32_t workspace = 0;  // from workspace_in_index(), or 0 for any
    KeyId actor{};                // all zeros for any
    KeyId account{};              // only for account_charges, which aren't listed by actor
    friend bool operator==(const IndexTerm&, const IndexTerm&) = default;
};

// Checks in a workspace, during a minute or on a day that a summary states.
struct IndexedUse {
    std::uint32_t workspace = 0;  // WorkspaceEntry::number
    BucketWidth width = BucketWidth::minute;
    Outcome outcome = Outcome::valid;
    Timestamp start{};
    std::uint64_t count = 0, cost = 0, refunded = 0, excess = 0;
};

// What one event adds to the index.
struct IndexEntry {
    std::uint64_t seq = 0;
    Timestamp time{};
    Digest leaf{};                 // needed only for the last event of a segment
    std::vector<IndexTerm> terms;  // may repeat
    std::vector<IndexedUse> uses;
};

using UsageBuckets = std::map<Timestamp, UsageCounts>;

// The buckets of one width that begin in [since, until).
struct BucketRange {
    BucketWidth width = BucketWidth::day;
    Timestamp since{}, until{};
};

class IndexSegment {
public:
    explicit IndexSegment(std::uint64_t begin) : begin_(begin) {}

    void add(const IndexEntry& entry);

    std::uint64_t begin() const { return begin_; }
    std::uint64_t end() const { return begin_ + times_.size(); }
    bool is_full() const { return times_.size() == events_per_segment; }

    void append_seqs(std::vector<std::uint64_t>& seqs, const IndexTerm& term, SeqRange range) const;
    // The first event that is later than `time`, or end().
    std::uint64_t first_after(Timestamp time) const;
    void add_usage(UsageBuckets& sums, std::uint32_t workspace, const BucketRange& range) const;

    // The rows of a full segment. Its sums are added to those that `log` has.
    std::vector<Row> rows(const EventLog& log) const;

private:
    struct TermHash {
        std::size_t operator()(const IndexTerm& term) const noexcept;
    };
    using Sums = std::map<std::pair<Timestamp, BucketWidth>, UsageCounts>;

    std::uint64_t begin_;
    Digest last_leaf_{};
    std::vector<Timestamp> times_;
    std::unordered_map<IndexTerm, std::vector<std::uint16_t>, TermHash> offsets_;
    std::unordered_map<std::uint32_t, Sums> sums_;  // by workspace
};

inline constexpr std::string_view index_end_row = "end";
// The end of the stored segments.
std::uint64_t claimed_index_end(const EventLog& log);
// The same, but 0 if they have another layout, or were made from other events than the log's.
std::uint64_t stored_index_end(const EventLog& log);

// The key of the term's row in the segment that has the event `seq`.
std::string list_row_key(const IndexTerm& term, std::uint64_t seq);
// The segment that a list's row belongs to.
SeqRange segment_of_row(std::string_view key);
// In ascending order. A malformed row lists its whole segment, so that it hides no event.
std::vector<std::uint64_t> listed_events(std::string_view key, std::string_view value);

// The first event in a stored segment that is later than `time`, if there is one.
std::optional<std::uint64_t> first_stored_after(const EventLog& log, Timestamp time);
void add_stored_usage(UsageBuckets& sums, const EventLog& log, std::uint32_t workspace,
                      const BucketRange& range);

}}  // namespace keyledger::projections
