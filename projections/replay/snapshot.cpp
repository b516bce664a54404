#include "projections/replay/snapshot.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "ledger/values/ledger_format.hpp"
#include "projections/replay/base_chunk.hpp"
#include "projections/replay/pieces_ahead.hpp"
#include "projections/replay/snapshot_rows.hpp"
#include "projections/tables/record_codec.hpp"

#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

void fields(auto& io, MaybeConst<SecretUse> auto& use) {
    io(use.version, use.time, use.seq);
}

namespace {

std::uint64_t draw_number() {
    std::uint64_t number = 0;
    system_random().fill({reinterpret_cast<std::uint8_t*>(&number), sizeof number});
    return number;
}

void chunk_head_fields(auto& io, std::uint64_t& seq, std::vector<std::string>& grants) {
    io.literal("k");
    io(seq, grants);
}

// `record` stands for the key's own. A start reads millions of these, so the calls are inlined.
[[gnu::flatten]] void chunk_key_fields(auto& io, Tables::LoadedKey& key, std::string_view& record) {
    // Few keys have further rate counts, so the workspace's number says whether they follow.
    constexpr std::uint64_t has_rates = std::uint64_t{1} << 32;
    std::uint64_t workspace = key.workspace | (key.further_rates.empty() ? 0 : has_rates);
    io(key.id, workspace, record, key.use, key.secret_uses, key.rate_bits);
    key.workspace = workspace & ~has_rates;
    if ((workspace & has_rates) != 0) io(key.further_rates);
}

// A chunk as it was read ahead: what was made of its bytes, or these, where it is not one of keys.
struct ReadChunk {
    std::string bytes{};
    bool is_of_keys = false;  // though it may hold nothing but grants
    std::vector<std::string> grants{};
    std::vector<Tables::LoadedKey> keys{};
    bool is_right = true;
};

ReadChunk read_chunk(const EventLog& log, const EndChunk& end, std::uint64_t number) {
    const auto bytes = stored_chunk(log, end, static_cast<std::uint32_t>(number));
    ReadChunk chunk;
    chunk.is_right = bytes.has_value();
    if (!bytes) return chunk;
    if (!bytes->starts_with('k')) {
        chunk.bytes = *bytes;
        return chunk;
    }
    chunk.is_of_keys = true;
    FieldReader reader(*bytes);
    std::uint64_t seq = 0;
    chunk_head_fields(reader, seq, chunk.grants);
    chunk.is_right = !reader.failed();
    while (chunk.is_right && !reader.at_end()) {
        Tables::LoadedKey& key = chunk.keys.emplace_back();
        std::string_view record;
        chunk_key_fields(reader, key, record);
        key.seq = seq;
        chunk.is_right = !reader.failed() && key.take(record);
    }
    return chunk;
}

bool load_chunk(ReadChunk chunk, Tables& tables) {
    if (!chunk.is_right) return false;
    if (chunk.is_of_keys) {
        for (const std::string& grant : chunk.grants)
            if (!tables.load_grant(grant)) return false;
        return tables.load_keys(chunk.keys);
    }
    if (const auto base = read_base_chunk(chunk.bytes)) {
        tables.load_base(*base);
        return true;
    }
    FieldReader reader(chunk.bytes);
    reader.literal("w");
    while (!reader.at_end()) {
        WorkspaceState workspace;
        reader(workspace);
        if (!reader.failed()) tables.load_workspace(std::move(workspace));
    }
    return !reader.failed();
}

bool load(const EventLog& log, const EndChunk& end, Tables& tables) {
    PiecesAhead<ReadChunk> chunks(
        end.chunks, [&](std::uint64_t number) { return read_chunk(log, end, number); });
    while (std::optional<ReadChunk> chunk = chunks.next())
        if (!load_chunk(std::move(*chunk), tables)) return false;
    return true;
}

std::vector<std::uint64_t> old_snapshots(const EventLog& log, std::size_t keep) {
    std::vector<std::uint64_t> old;
    for (const FoundSnapshot& found : all_snapshots(log)) {
        if (found.end && keep > 0)
            --keep;
        else
            old.push_back(found.snapshot);
    }
    return old;
}

}  // namespace

std::optional<std::vector<ChunkRecord>> records_in_chunk(std::string_view chunk) {
    std::vector<ChunkRecord> records;
    if (!chunk.starts_with('k')) return records;
    FieldReader reader(chunk);
    std::uint64_t seq = 0;
    std::vector<std::string> grants;
    chunk_head_fields(reader, seq, grants);
    while (!reader.at_end()) {
        Tables::LoadedKey key;
        std::string_view record;
        chunk_key_fields(reader, key, record);
        records.push_back({key.id, record});
    }
    if (reader.failed()) return {};
    return records;
}

SnapshotWriter::SnapshotWriter(const Tables& tables)
    : tables_(tables),
      base_(tables.base()),
      workspaces_total_(tables.workspaces().size()),
      keys_total_(tables.keys().size()),
      writing_(draw_number()) {
    for (const WorkspaceEntry& workspace : tables.workspaces())
        plans_.push_back(workspace.state.load()->plans);
}

std::string SnapshotWriter::workspaces_chunk() {
    std::string chunk = "w";
    while (workspaces_done_ < workspaces_total_ && chunk.size() < snapshot_chunk_bytes) {
        WorkspaceState workspace = *tables_.workspaces()[workspaces_done_].state.load();
        workspace.plans = plans_[workspaces_done_++];
        FieldWriter{chunk}(workspace);
    }
    return chunk;
}

std::string SnapshotWriter::keys_chunk() {
    std::string chunk;
    FieldWriter writer(chunk);
    std::uint64_t seq = tables_.next_seq() - 1;  // no underflow: keys imply events
    // Those that came since the last chunk: these records may name them.
    std::vector<std::string> grants;
    while (grants_done_ < tables_.grants().size())
        grants.emplace_back(tables_.grants()[++grants_done_]);
    chunk_head_fields(writer, seq, grants);
    Tables::LoadedKey key;
    while (keys_done_ < keys_total_ && chunk.size() < snapshot_chunk_bytes) {
        const KeyEntry& entry = tables_.keys()[keys_done_++];
        key.id = entry.id;
        key.workspace = entry.workspace.number;
        key.use = entry.use();
        key.secret_uses = tables_.secret_uses().of(entry.id).value_or(SecretUses::OfKey());
        key.rate_bits = entry.rate.bits();
        key.further_rates = further_rates_of(tables_, entry);
        std::string_view record = entry.record().bytes();
        chunk_key_fields(writer, key, record);
    }
    return chunk;
}

// A key's record from after the recount couldn't tell a replay whether its leases ended then.
bool SnapshotWriter::is_outdated() const {
    return keys_done_ < keys_total_ && tables_.has_recounted_leases(base_.next_seq);
}

std::optional<Row> SnapshotWriter::next() {
    if (ended_ || is_outdated()) return {};
    const EndChunk end{base_.next_seq, chunks_, tables_.next_seq(), writing_};
    if (chunks_ == 0) return chunk_row(end, chunks_++, base_chunk(base_));
    if (workspaces_done_ < workspaces_total_) return chunk_row(end, chunks_++, workspaces_chunk());
    if (keys_done_ < keys_total_) return chunk_row(end, chunks_++, keys_chunk());
    ended_ = true;
    return end_row(end);
}

std::uint64_t newest_snapshot(const EventLog& log) {
    for (const FoundSnapshot& found : all_snapshots(log)) {
        if (found.end && is_usable(log, *found.end)) return found.snapshot;
    }
    return 0;
}

Result<void, LogFault> delete_files_of_old_snapshots(EventLog& log, std::size_t keep) {
    for (const std::uint64_t snapshot : old_snapshots(log, keep))
        TRY(log.delete_files(Family::snapshots, snapshot_row_key(snapshot, 0),
                             snapshot_row_key(snapshot, end_chunk)));
    return {};
}

Result<void, LogFault> drop_old_snapshots(EventLog& log, std::size_t keep) {
    for (const std::uint64_t snapshot : old_snapshots(log, keep)) TRY(drop_snapshot(log, snapshot));
    return {};
}

std::uint64_t load_newest_snapshot(const EventLog& log, Tables& tables) {
    for (const FoundSnapshot& found : all_snapshots(log)) {
        if (!found.end || !is_usable(log, *found.end)) continue;
        if (load(log, *found.end, tables)) return tables.next_seq();
        tables.begin_anew();
    }
    return 0;
}

}}  // namespace keyledger::projections
