#pragma once
// A whole log in memory that loses what was not synced.

#include "ledger/base/result.hpp"
#include "ledger/log/memory_log.hpp"
#include "tests/support/forwarding_log.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <variant>
#include <vector>

namespace keyledger {

// A base, so that it is there before what forwards to it.
struct EventsSeen {
    MemoryLog seen;
};

// Remembers all that was written to it, in order. Reads see what was written last, synced or not.
class CrashingLog final : private EventsSeen, public ForwardingLog {
public:
    CrashingLog() : ForwardingLog(seen) {}

    Result<void, LogFault> append(const LogBatch& batch) override;
    Result<void, LogFault> put(const std::vector<Row>& rows) override;
    Result<void, LogFault> ingest(const std::function<void(const RowSink&)>& rows) override;
    Result<void, LogFault> erase(Family family, std::string_view from,
                                 std::string_view until) override;
    Result<void, LogFault> change(const RowChanges& changes, Durability durability) override;

    // Broken on purpose: of a batch that is not synced, the rows of the Raft log become a write of
    // their own, before its events.
    void tear() { torn_ = true; }

    std::size_t writes() const { return written_.size(); }
    std::size_t unsynced() const { return written_.size() - synced_; }
    // A sync has ended that began after so many writes.
    void sync_first(std::size_t count) { synced_ = std::max(synced_, count); }
    // What the next start finds: all that was synced, and the first `kept` writes after it.
    // Broken on purpose, it lacks the first `skipped` of those.
    std::unique_ptr<CrashingLog> crashed(std::size_t kept, std::size_t skipped = 0) const;

private:
    std::vector<std::variant<LogBatch, RowChanges>> written_;
    bool torn_ = false;
    std::size_t synced_ = 0;  // the first so many are on the disk
};

}  // namespace keyledger
