#pragma once
// An export as an event log. Events and hashes are read from its files, which never change, and
// the rows that a rebuild derives go to temporary files.

#include "ledger/base/result.hpp"
#include "ledger/log/export_directory.hpp"
#include "ledger/log/memory_log.hpp"
#include "ledger/log/sorted_runs.hpp"

#include <array>
#include <map>
#include <mutex>
#include <unordered_map>

namespace keyledger { inline namespace ledger {

// Trusts the files: call verify_export() first.
class ExportLog final : public EventLog {
public:
    using Visit = std::function<bool(std::string_view key, std::string_view value)>;
    // Erasable values by seq, from a proof. An export has none of its own.
    using Disclosed = std::map<std::uint64_t, std::string>;

    // The first `end` of the export's `size` events.
    ExportLog(const std::string& directory, std::uint64_t size, std::uint64_t end)
        : files_(directory), size_(size), end_(end) {}

    // After the last write. Until then, only the rows of `meta` and `tree` can be read.
    Result<void, LogFault> finish(Disclosed disclosed);
    // The first read that failed. No answer is reliable after it.
    Result<void, LogFault> status() const;

    std::uint64_t next_seq() const override { return end_; }
    std::optional<StoredEvent> read(std::uint64_t seq) const override;
    std::unique_ptr<EventCursor> scan(std::uint64_t seq) const override;
    std::optional<std::string> row(Family family, std::string_view key) const override;
    void rows(Family family, std::string_view from, std::string_view until,
              const Visit& visit) const override;
    void rows_backward(Family family, std::string_view from, std::string_view until,
                       const Visit& visit) const override;
    Result<void, LogFault> put(const std::vector<Row>& rows) override;
    Result<void, LogFault> ingest(const std::function<void(const RowSink& sink)>& rows) override;
    // A rebuild begins with this, when there is nothing to clear yet.
    Result<void, LogFault> clear(Family) override { return {}; }

    void set_ledger_time(Timestamp) override {}
    void set_details_from(Timestamp, std::uint64_t) override {}
    std::optional<std::uint64_t> next_personal(std::uint64_t) const override { return {}; }
    std::vector<std::string> outdated_files() const override { return {}; }

    Result<void, LogFault> append(const LogBatch&) override { return refusal(); }
    Result<void, LogFault> erase(Family, std::string_view, std::string_view) override {
        return refusal();
    }
    Result<void, LogFault> change(const RowChanges&, Durability) override { return refusal(); }
    Result<void, LogFault> replace(const std::vector<ReplacedEvent>&,
                                   const std::vector<Row>&) override {
        return refusal();
    }
    Result<bool, LogFault> compact_events(std::uint64_t, std::uint64_t) override {
        return refusal();
    }
    Result<bool, LogFault> purge() override { return refusal(); }

private:
    static LogFault refusal() { return {"an export can't be changed"}; }
    void note_fault(const Result<void, LogFault>& outcome) const;
    Result<void, LogFault> add(Family family, std::string_view key, std::string_view value);
    void read_rows(Family family, std::string_view from, std::string_view until,
                   SortedRuns::Order order, const Visit& visit) const;

    const ExportFiles files_;
    const std::uint64_t size_, end_;
    Disclosed disclosed_;
    MemoryLog few_rows_;  // `meta`, and `tree` without its tiles
    std::array<SortedRuns, families_count> rows_;

    mutable std::mutex mutex_;  // guards what follows
    mutable Result<void, LogFault> status_;
    // Where the entries of recently used bundles begin, so that `read` needn't load a whole one.
    mutable std::unordered_map<std::uint64_t, std::vector<std::uint32_t>> starts_;
    // Recently read parts of bundles. Searches often read an event again, or the one after it.
    struct Excerpt {
        std::uint64_t bundle = 0;
        std::uint32_t begin = 0;
        std::string bytes;
    };
    mutable std::vector<Excerpt> excerpts_;
};

}}  // namespace keyledger::ledger
