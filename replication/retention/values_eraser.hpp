#pragma once
// Deletes from this node the values that the ledger has erased, until no file of it holds them.
//
// A value stands beside its event, in the Raft log and in snapshots; and what is overwritten or
// deleted in these stays in older files. A row of `meta` says how far this node is:
//
//   "values.erased"   seq:u64               it has none of those that events before this one erased

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/stored/erased_value.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"
#include "replication/retention/details_remover.hpp"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {

// What only others can do for it.
struct ErasureHelp {
    WriteBeside write;
    // Replica::forget_events; returns when that is known.
    std::function<bool(std::uint64_t seq)> forget_entries;
    std::function<void(const std::set<KeyId>&, std::function<void()> scrubbed)> scrub_snapshots;
    // Which backup is being made, in any words; empty if none is. It has links to the log's files.
    std::function<std::string()> running_backup;
};

// On a thread of its own. All outlive it.
class ValuesEraser {
public:
    using Moment = std::chrono::steady_clock::time_point;

    ValuesEraser(EventLog& log, const Tables& tables, ErasureHelp help);

    // Does a part of the work; false if there is none, or it has to wait. A crash between two steps
    // does no harm: the next start begins anew.
    bool step(Moment now = std::chrono::steady_clock::now());
    const Result<void, LogFault>& status() const { return status_; }

    // Of "values.erased".
    static std::uint64_t erased_until(const EventLog& log);

private:
    // Values are deleted first, whatever an earlier erasure still waits for. Then their copies go,
    // in this order.
    enum class Stage : std::uint8_t { idle, entries, snapshots, files, readers };

    bool advance(Moment now);
    bool next_erasure(Moment now);
    bool erase_indexed();
    bool erase_unindexed();
    std::optional<KeyId> erase_values(std::uint64_t seq);
    bool begin(Moment now);
    void write_changes();
    bool snapshots_are_scrubbed();
    bool delete_files(Moment now);
    bool are_readers_gone(Moment now);
    void finish();

    EventLog& log_;
    const Tables& tables_;
    const ErasureHelp help_;
    const History history_;
    Result<void, LogFault> status_;
    Stage stage_ = Stage::idle;

    std::uint64_t until_ = 0;      // the stages are about the erasures before this event
    std::uint64_t next_;           // the first event that may be an erasure which wasn't read yet
    ErasedSet erased_;             // the values that are being deleted
    std::vector<ErasedKey> keys_;  // of these, whose events are still to be looked up
    std::uint64_t place_ = 0;      // the next event to look at
    std::map<std::uint64_t, std::string> changed_;  // values to be written, by seq
    // The erasures whose values are deleted, and whose copies wait for the next pass.
    struct Waiting {
        std::size_t erasures = 0;
        Moment first{}, last{};
        std::set<KeyId> keys{};
    } waiting_;
    std::set<KeyId> pass_keys_;
    // Shared with the sequencer, which may set it when this is gone. Null until that was asked.
    std::shared_ptr<std::atomic<bool>> scrubbed_;
    Moment next_purge_{};  // where the disk had no room for one
    Moment next_listing_{};
    std::vector<std::string> outdated_;
    std::string backup_;
};

}}  // namespace keyledger::replication
