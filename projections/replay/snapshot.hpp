#pragma once
// The tables as they stand, kept in the log's family `snapshots`, so that a start need not replay
// all.
//
//   row key := snapshot:u64be chunk:u32be
//   chunk   := kind:u8 body crc32c:u32be     'b' base, 'w' workspaces, 'k' keys, 'e' end
//   keys    := seq:number grants:(count text*) key*      the grants that no chunk before has
//   key     := id:16 workspace:number record:text use secrets rate:number
//   secrets := count (version:number time seq:number)*     the last use of each, where there are
//   several end     := chunks:u32be until:u64be writing:u64be
//
// `snapshot` is the first seq that the base does not hold. The end is numbered 0xffffffff;
// `writing` is what the checksums of its chunks begin with (snapshot_rows.hpp), and `until` the
// first seq that no record holds: without a right end, with a chunk that is missing or another, or
// with fewer events, the snapshot is passed over. Chunks are made between batches, while the
// tables move on: a key's record may be newer than the base, and says of itself up to which event;
// replay passes over what a record holds already.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

inline constexpr std::size_t snapshot_chunk_bytes = 256 * 1024;

// Lives on the ledger thread. One at a time; `tables` outlives it.
class SnapshotWriter {
public:
    explicit SnapshotWriter(const Tables& tables);

    // The next row to put; nothing after the end chunk, or once the snapshot is outdated.
    std::optional<Row> next();
    // Whether the tables have changed in a way that the format can't express. Such a snapshot gets
    // no end, so it is never loaded.
    bool is_outdated() const;
    std::uint64_t snapshot() const { return base_.next_seq; }

private:
    std::string workspaces_chunk();
    std::string keys_chunk();

    const Tables& tables_;
    const Tables::Base base_;
    // Of each workspace, as of `base_`: newer keys are replayed with the plans of their time.
    std::vector<Plans> plans_;
    std::size_t workspaces_total_, keys_total_;
    std::size_t workspaces_done_ = 0, keys_done_ = 0, grants_done_ = 0;
    std::uint32_t chunks_ = 0;
    std::uint64_t writing_;
    bool ended_ = false;
};

// A key's record, as a view into its chunk, where its length precedes it.
struct ChunkRecord {
    KeyId id;
    std::string_view bytes;
};
// Returns an empty list for a chunk of another kind, and nothing for a malformed one.
std::optional<std::vector<ChunkRecord>> records_in_chunk(std::string_view chunk);

// Fills empty tables from the newest whole snapshot that the log holds and whose events it holds
// too. Returns the first seq to replay: 0, with the tables untouched, if there is none.
std::uint64_t load_newest_snapshot(const EventLog& log, Tables& tables);

// The newest snapshot that could be loaded if all its chunks are intact, as the first seq that its
// base does not hold; 0 if there is none. Cheap: reads the first and the last chunk alone.
std::uint64_t newest_snapshot(const EventLog& log);

// Leaves the newest `keep` snapshots that have an end, and takes the others away, those that were
// cut short too. Not while one is being written.
Result<void, LogFault> drop_old_snapshots(EventLog& log, std::size_t keep);
// Does most of that, and usually all, beside the thread that writes.
Result<void, LogFault> delete_files_of_old_snapshots(EventLog& log, std::size_t keep);

}}  // namespace keyledger::projections
