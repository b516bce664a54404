#include "replication/raft/raft_tail.hpp"

#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/removed_event.hpp"
#include "replication/commit/checkpoint_signer.hpp"
#include "replication/raft/entry_codec.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_disk.hpp"

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

Result<RaftStored, LogFault> load_raft_log(const EventLog& log) {
    const auto opened = TRY(RaftDisk::open(log));
    return opened.load(opened.applied_index());
}

}  // namespace

std::vector<StoredEvent> events_from(std::uint64_t next_seq, std::uint64_t first_seq,
                                     std::vector<StoredEvent> events, const EventLog& log) {
    if (first_seq > next_seq || next_seq - first_seq >= events.size()) return {};
    const std::uint64_t known = next_seq - first_seq;
    if (known == 0) return events;
    const auto there = log.read(first_seq);
    // Either may have been removed since.
    if (!there || stored_leaf_hash(there->leaf) != stored_leaf_hash(events.front().leaf)) return {};
    events.erase(events.begin(), events.begin() + static_cast<std::ptrdiff_t>(known));
    return events;
}

std::vector<StoredEvent> events_at(std::uint64_t next_seq, const RaftEntry& entry,
                                   const EventLog& log) {
    if (entry.kind != EntryKind::normal) return {};
    const auto header = decode_entry_header(entry.data);
    if (!header || header->term != entry.term) return {};
    auto events = decode_entry_events(entry.data);
    if (!events) return {};
    return events_from(next_seq, header->first_seq, std::move(*events), log);
}

Result<std::uint64_t, std::string> committed_by(const TreeHead& checkpoint,
                                                const EventLog& log,
                                                const RaftStored& stored) {
    if (checkpoint.size <= log.next_seq()) {
        if (auto problem = contradiction(log, checkpoint)) return std::move(*problem);
        return stored.applied;
    }
    const std::string size = std::to_string(checkpoint.size);
    auto tree = TreeWriter::open(log);
    if (!tree) return "the stored tree does not match the events";
    std::vector<Row> tiles;
    for (const RaftEntry& entry : stored.entries) {
        if (entry.index <= stored.applied) continue;
        for (const StoredEvent& event : events_at(tree->size(), entry, log)) {
            tree->append(stored_leaf_hash(event.leaf), tiles);
            if (tree->size() < checkpoint.size) continue;
            if (tree->head().root == checkpoint.root) return entry.index;
            return "the first " + size + " events, including those in the Raft log, do not match " +
                   "the last checkpoint";
        }
    }
    return "events are missing: the last checkpoint covers size=" + size +
           ", but the ledger and the Raft log have only " + std::to_string(tree->size());
}

std::vector<StoredEvent> events_behind(const EventLog& log) {
    std::vector<StoredEvent> behind;
    if (!cluster_id(log)) return behind;
    const auto stored = load_raft_log(log);
    if (!stored) return behind;  // who begins to use it says why
    for (const RaftEntry& entry : stored->entries) {
        if (entry.index <= stored->applied) continue;
        for (StoredEvent& event : events_at(log.next_seq() + behind.size(), entry, log))
            behind.push_back(std::move(event));
    }
    return behind;
}

std::optional<std::string> contradiction_with_tail(const EventLog& log,
                                                   const TreeHead& checkpoint) {
    if (checkpoint.size <= log.next_seq() || !cluster_id(log))
        return contradiction(log, checkpoint);
    const auto stored = load_raft_log(log);
    if (!stored) return stored.error().what;
    if (committed_by(checkpoint, log, *stored)) return {};
    return contradiction(log, checkpoint);
}

}}  // namespace keyledger::replication
