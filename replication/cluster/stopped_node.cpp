#include "replication/cluster/stopped_node.hpp"

#include "replication/commit/old_format.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_tail.hpp"

#include <utility>

namespace keyledger { inline namespace replication {

namespace {

constexpr std::size_t batch_bytes_max = 4 * 1024 * 1024;

const RowRange whole_raft_log{Family::raft, std::string(1, '\0'), std::string(1, '\xff')};

RowRange meta_row(std::string_view key) {
    return {Family::meta, std::string(key), std::string(key) + '\0'};
}

// Removes all other members. This node becomes a voter, since a cluster needs one, and its
// addresses are cleared: another node may use them by now. It announces its own at the next start.
std::vector<Submission> others_removed(const Tables& tables, std::uint64_t self) {
    std::vector<Submission> all;
    const auto say = [&all](Command command) {
        all.emplace_back().command = std::move(command);
        all.back().reason = "the ledger continues without its former cluster";
    };
    const auto nodes = tables.nodes();
    const auto own = nodes->find(self);
    const bool is_named = own != nodes->end() && !own->second.removed;
    if (is_named && (own->second.edge || !own->second.peer.empty() || !own->second.api.empty()))
        say(AddNode{{.node = self, .peer = "", .api = "", .edge = false}});
    for (const auto& [id, node] : *nodes)
        if (!node.removed && id != self) say(RemoveNode{id});
    return all;
}

}  // namespace

// The cluster's id is written last: what was cut short before is begun anew.
Result<void, LogFault> found_if_none(EventLog& log, Tables& tables, const Clock& clock,
                                     Random& random) {
    if (cluster_id(log)) return {};
    const auto node = node_id(log);
    if (!node) return LogFault{"the node's id is missing"};
    RaftWrite founded = Replica::found_cluster(NodeId{*node}, log.next_seq());
    founded.changes.erased = {whole_raft_log};
    TRY(log.change(founded.changes, founded.durability));
    const std::vector<Submission> removals = others_removed(tables, *node);
    if (!removals.empty()) {
        auto alone = TRY(StoppedNode::open(log, tables, clock, random));
        // One that was named may stay where this node never was: nobody is left to vote then.
        for (const Submission& removal : removals) {
            const auto written = alone->commit({removal});
            if (!written && std::holds_alternative<LogFault>(written.error()))
                return std::get<LogFault>(written.error());
        }
    }
    const Row id{Family::meta, std::string(cluster_id_row), draw_cluster_id(random)};
    return log.change({.erased = {}, .written = {id}}, Durability::synced);
}

Result<void, LogFault> forget_cluster(EventLog& log) {
    const std::vector<RowRange> gone{whole_raft_log, meta_row(cluster_id_row), meta_row(edge_row)};
    return log.change({.erased = gone, .written = {row_of_copied(log.next_seq())}},
                      Durability::synced);
}

Result<void, LogFault> take_whole_raft_log(EventLog& log, Tables& tables) {
    const auto disk = TRY(RaftDisk::open(log));
    const std::uint64_t applied = disk.applied_index();
    const auto stored = TRY(disk.load(applied));
    AppliedSignal signal(tables);
    Applier applier(log, tables, signal);
    GrowingBatch batch(log, tables);
    for (const RaftEntry& entry : stored.entries) {
        if (entry.index <= applied) continue;
        batch.clear();
        if (auto wrong = batch.append_received(events_at(log.next_seq(), entry, log)))
            return LogFault{"entry " + std::to_string(entry.index) + " of the Raft log: " + *wrong};
        if (batch.events().empty()) continue;
        TRY(log.append(batch.batch()));
        applier.show(batch.events());
    }
    return {};
}

StoppedNode::StoppedNode(EventLog& log, Tables& tables, const Clock& clock, Random& random)
    : signal_(tables), applier_(log, tables, signal_), builder_(log, tables, clock, random) {}

Result<std::unique_ptr<StoppedNode>, LogFault> StoppedNode::open_if_alone(EventLog& log,
                                                                          Tables& tables,
                                                                          const Clock& clock,
                                                                          Random& random) {
    std::unique_ptr<StoppedNode> node(new StoppedNode(log, tables, clock, random));
    ReplicaSettings settings;
    settings.raft.node = NodeId{*node_id(log)};
    node->replica_ =
        TRY(Replica::open(log, tables, node->applier_, random, settings, std::nullopt));
    TRY(node->replica_->run_alone());
    if (!node->replica_->may_decide()) return std::unique_ptr<StoppedNode>();
    // A new ledger states its format itself, after its start.
    if (log.next_seq() > 0 && has_old_format(tables)) {
        if (const auto moved = node->commit({leave_old_format()}); !moved)
            return LogFault{reason_of(moved.error(), "the ledger refused to leave its old format")};
    }
    return node;
}

Result<std::unique_ptr<StoppedNode>, LogFault> StoppedNode::open(EventLog& log, Tables& tables,
                                                                 const Clock& clock,
                                                                 Random& random) {
    auto node = TRY(open_if_alone(log, tables, clock, random));
    if (!node)
        return LogFault{
            "this node belongs to a cluster of several voters; it can't change the ledger alone "
            "while it is stopped"};
    return node;
}

Result<void, NotWritten> StoppedNode::commit(const std::vector<Submission>& all) {
    builder_.clear();
    for (const Submission& submission : all) TRY(builder_.add(submission));
    return write_batch();
}

Result<Receipt, NotWritten> StoppedNode::commit_one(const Submission& submission) {
    builder_.clear();
    Receipt receipt = TRY(builder_.add(submission));
    if (!builder_.events().empty()) TRY(write_batch());
    return receipt;
}

Result<void, NotWritten> StoppedNode::commit_loss(const LostHistory& lost) {
    builder_.clear();
    builder_.add_loss(lost);
    return write_batch();
}

Result<void, NotWritten> StoppedNode::commit_each(const Next& next) {
    const Submission* submission = nullptr;
    do {
        builder_.clear();
        while (builder_.bytes() < batch_bytes_max) {
            submission = next(builder_.growing().view());
            if (!submission) break;
            TRY(builder_.add(*submission));
        }
        if (builder_.events().empty()) continue;
        TRY(write_batch());
    } while (submission);
    return {};
}

Result<void, NotWritten> StoppedNode::write_batch() {
    std::optional<CommitOutcome> outcome;
    replica_->propose(builder_.growing(), [&outcome](CommitOutcome ended) { outcome = ended; });
    TRY(replica_->run_alone());
    if (outcome != CommitOutcome::committed)
        return LogFault{"the ledger did not accept the change"};
    TRY(replica_->sync_applied());
    return {};
}

}}  // namespace keyledger::replication
