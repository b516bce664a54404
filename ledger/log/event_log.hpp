#pragma once
// The append-only log of events, and the rows derived from it that are written with them.

#include "ledger/base/bytes.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/time.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/packed_uses.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// What stands beside the events. Names are those of the column families.
enum class Family : std::uint8_t {
    streams,
    history,
    idempotency,
    usage,
    snapshots,
    meta,
    tree,
    access,
    raft,
    index  // named `default`: older programs open that one, and would refuse a new family
};
inline constexpr std::size_t families_count = 10;

// One row to write beside the events. `usage` rows are added to what is there (usage_counts.hpp);
// all others replace it.
struct Row {
    Family family;
    std::string key;
    std::string value;
};

// The rows with `from <= key < until`.
struct RowRange {
    Family family;
    std::string from, until;
};

// What happens to rows at once, or not at all: first ranges go, then rows are written.
struct RowChanges {
    std::vector<RowRange> erased;
    std::vector<Row> written;
};

enum class Durability : std::uint8_t {
    synced,    // when the call returns
    deferred,  // only with the next synced write; never without the writes before it
};

// Events that become durable together with their rows, or not at all.
struct LogBatch {
    std::uint64_t first_seq = 0;
    std::vector<StoredEvent> events;  // first_seq, first_seq + 1, ...
    std::vector<RowRange> erased{};   // before the rows are written
    std::vector<Row> rows;
    // Deferred where the events can be made again from elsewhere after a crash.
    Durability durability = Durability::synced;
};

// A fault of the disk or of what it holds. Never retried: the process says it and ends.
struct LogFault {
    std::string what;  // one line: the operation, the file if known, the library's own words
};

// The events with `from <= seq < until`.
struct SeqRange {
    std::uint64_t from = 0, until = 0;
    friend bool operator==(const SeqRange&, const SeqRange&) = default;
};

// An event, or what is left of it, that takes the place of another one with its seq. Where its leaf
// is empty, only its values change.
struct ReplacedEvent {
    std::uint64_t seq = 0;
    StoredEvent event;
};

// Walks forward; made by EventLog, must not outlive it. Lives on the thread that made it.
class EventCursor {
public:
    virtual ~EventCursor() = default;
    // The next event, or nothing at the end (or at a fault: then `status()` says so). The views
    // last until the next call.
    struct Item {
        std::uint64_t seq;
        std::string_view leaf;
        std::string_view personal;
    };
    virtual std::optional<Item> next() = 0;
    virtual const Result<void, LogFault>& status() const = 0;
};

// Rows on their way into a log, in the order that EventLog::ingest asks for. Without `finish`, none
// arrives. Made by EventLog, must not outlive it; used by one thread at a time.
class Ingestion {
public:
    Ingestion() = default;
    Ingestion(const Ingestion&) = delete;
    Ingestion& operator=(const Ingestion&) = delete;
    virtual ~Ingestion() = default;

    virtual void add(Family family, std::string_view key, std::string_view value) = 0;
    // All rows or none; durable when it returns. A fault of `add` shows here.
    virtual Result<void, LogFault> finish() = 0;
};

// Reading may be done on any thread. `append`, and what else writes, is called by one thread at a
// time.
class EventLog {
public:
    virtual ~EventLog() = default;

    // As durable as the batch says when it returns without a fault. `batch.first_seq` is
    // next_seq(), asserted.
    virtual Result<void, LogFault> append(const LogBatch& batch) = 0;
    virtual std::uint64_t next_seq() const = 0;

    virtual std::optional<StoredEvent> read(std::uint64_t seq) const = 0;
    // What the event `seq` says about the key that the event `created` made. Nothing unless it is
    // a KeysUsed.
    virtual std::optional<UsesOfKey> read_uses(std::uint64_t seq, const KeyId& key,
                                               std::uint64_t created) const {
        const std::optional<StoredEvent> stored = read(seq);
        return stored ? uses_of_key(stored->leaf, key, created) : std::nullopt;
    }
    // From `seq` on; sees what was appended when it was made.
    virtual std::unique_ptr<EventCursor> scan(std::uint64_t seq) const = 0;

    // Rows beside the events.
    virtual std::optional<std::string> row(Family family, std::string_view key) const = 0;
    // Rows with `from <= key < until` in order, until `visit` returns false. The views last for the
    // call.
    virtual void rows(
        Family family, std::string_view from, std::string_view until,
        const std::function<bool(std::string_view key, std::string_view value)>& visit) const = 0;
    // The same from the last to the first.
    virtual void rows_backward(
        Family family, std::string_view from, std::string_view until,
        const std::function<bool(std::string_view key, std::string_view value)>& visit) const = 0;
    // Writes rows without events (snapshots); durable only with the next append.
    virtual Result<void, LogFault> put(const std::vector<Row>& rows) = 0;
    // Writes rows that come in order: family after family, in the order of their numbers, and each
    // family's by key, which may come once. All of them or none; durable when it returns. May be
    // called beside the thread that appends.
    using RowSink =
        std::function<void(Family family, std::string_view key, std::string_view value)>;
    virtual Result<void, LogFault> ingest(const std::function<void(const RowSink& sink)>& rows) = 0;
    // The same for a few megabytes, but durable only with the next sync. It costs more for each
    // row, and never makes other writes wait for the disk.
    virtual Result<void, LogFault> put_beside(
        const std::function<void(const RowSink& sink)>& rows) {
        return ingest(rows);
    }
    // `ingest` for rows that come one by one. By default they gather in memory for `ingest`.
    virtual std::unique_ptr<Ingestion> begin_ingestion();
    // Deletes the files that have only rows with `first <= key <= last`. That holds up no write,
    // and is far cheaper than `erase`, which must follow if rows are left. Any thread.
    virtual Result<void, LogFault> delete_files(Family /*family*/, std::string_view /*first*/,
                                                std::string_view /*last*/) {
        return {};
    }
    // Takes the rows with `from <= key < until` away; durable only with the next append.
    virtual Result<void, LogFault> erase(Family family, std::string_view from,
                                         std::string_view until) = 0;
    // Several of these at once. In the order of the calls that write, whichever they are.
    virtual Result<void, LogFault> change(const RowChanges& changes, Durability durability) = 0;
    // Empties a family that can be derived again: any but `meta` and `raft`, asserted. Durable when
    // it returns.
    virtual Result<void, LogFault> clear(Family family) = 0;

    // How far the time of the events has come; never goes back. Rows whose time is over
    // (expiry.hpp) go some day after, so who reads them looks at their time too. Any thread.
    virtual void set_ledger_time(Timestamp time) = 0;
    // The same for details that were removed, as RowTimes has them.
    virtual void set_details_from(Timestamp time, std::uint64_t seq) = 0;
    virtual void set_reads_from(std::uint64_t /*seq*/) {}

    // Writes other bytes for events that are there, and the rows, at once; durable only with the
    // next append. Cursors that are open may see what was there before.
    virtual Result<void, LogFault> replace(const std::vector<ReplacedEvent>& events,
                                           const std::vector<Row>& rows) = 0;
    // Deletes what was there before from the files that hold the events `from` to `until`. Waits
    // for the disk; false if that has no room for it now. Any thread, one at a time.
    virtual Result<bool, LogFault> compact_events(std::uint64_t from, std::uint64_t until) = 0;

    // The first event from `seq` on that has values which may be erased.
    virtual std::optional<std::uint64_t> next_personal(std::uint64_t seq) const = 0;
    // Visits the values of such events in order, until `visit` returns false. The result is false
    // if some can't be read.
    using PersonalVisit = std::function<bool(std::uint64_t seq, std::string_view personal)>;
    virtual bool each_personal(std::uint64_t from, const PersonalVisit& visit) const {
        const std::unique_ptr<EventCursor> cursor = scan(from);
        while (const auto item = cursor->next())
            if (!item->personal.empty() && !visit(item->seq, item->personal)) break;
        return cursor->status().has_value();
    }
    // Removes from all files the replaced and deleted versions of erasable values, snapshots and
    // Raft entries. Waits for the disk; false if that has no room for it now. Any thread, one at a
    // time.
    virtual Result<bool, LogFault> purge() = 0;
    // Names of files that are no part of the log any more, and may hold what was deleted from it:
    // they go once nobody reads them. Any thread.
    virtual std::vector<std::string> outdated_files() const = 0;
};

}}  // namespace keyledger::ledger
