#include "projections/replay/snapshot.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "projections/replay/snapshot_rows.hpp"
#include "projections/tables/record_codec.hpp"

#include <string>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

void append_formats(std::string& out, const NodeFormats& formats) {
    append_number(out, formats.agreed);
    append_number(out, formats.said.size());
    for (const auto& [node, format] : formats.said) {
        append_number(out, node);
        append_number(out, format);
    }
}

void append_leases(std::string& out, const std::map<KeyId, QuotaLeases>& all) {
    append_number(out, all.size());
    for (const auto& [key, leases] : all) {
        out.append(reinterpret_cast<const char*>(key.uuid.data()), key.uuid.size());
        append_number(out, leases.size());
        for (const QuotaLease& lease : leases) {
            append_number(out, lease.holder.node);
            append_number(out, lease.holder.boot);
            append_number(out, lease.holder.number);
            append_number(out, lease.units);
            append_signed(out, lease.window);
            append_number(out, lease.key_revision);
            append_signed(out, lease.lasts.count());
        }
    }
}

void append_secret_uses(std::string& out, const SecretUses::OfKey& uses) {
    append_number(out, uses.size());
    for (const SecretUse& use : uses) {
        append_number(out, use.version);
        append_time(out, use.time);
        append_number(out, use.seq);
    }
}

void append_summary(std::string& out, const std::optional<WrittenSummary>& summary) {
    append_number(out, summary ? 1 : 0);
    if (!summary) return;
    append_number(out, summary->first_seq);
    append_number(out, summary->last_seq);
    append_time(out, summary->begun);
    append_time(out, summary->ended);
}

// Last in the chunk, and absent if there are none.
void append_webhooks(std::string& out, const Webhooks& webhooks) {
    for (const auto& [id, webhook] : webhooks) {
        append_text(out, ledger::to_text(id));
        append_text(out, webhook.workspace);
        append_text(out, webhook.url);
        append_number(out, webhook.types);
        append_number(out, webhook.log_key);
        append_number(out, webhook.revision);
        append_number(out, webhook.created_seq);
        append_time(out, webhook.created_at);
        append_time(out, webhook.changed_at);
        append_number(out, webhook.start_seq);
        append_number(out, webhook.after);
    }
}

void append_retention(std::string& out, const RetentionState& retention) {
    append_signed(out, retention.rule.uses.count());
    append_signed(out, retention.rule.reads.count());
    append_number(out, retention.rule.needs_archive ? 1 : 0);
    append_number(out, retention.revision);
    append_number(out, retention.set_seq);
    append_time(out, retention.set_at);
    append_summary(out, retention.newest_summary);
    append_summary(out, retention.open_summary);
    append_number(out, retention.next_part);
    for (const RemovedRange& removal : retention.removed) {
        append_number(out, removal.until);
        append_time(out, removal.before);
        append_number(out, removal.seq);
    }
    append_number(out, retention.archived_until);
    append_number(out, retention.erased_until);
    append_number(out, retention.erasure_finished.size());
    for (const auto& [node, until] : retention.erasure_finished) {
        append_number(out, node);
        append_number(out, until);
    }
    append_time(out, retention.jumped_at);
}

std::uint64_t draw_number() {
    std::uint64_t number = 0;
    system_random().fill({reinterpret_cast<std::uint8_t*>(&number), sizeof number});
    return number;
}

}  // namespace

SnapshotWriter::SnapshotWriter(const Tables& tables)
    : tables_(tables),
      base_(tables.base()),
      workspaces_total_(tables.workspaces().size()),
      keys_total_(tables.keys().size()),
      writing_(draw_number()) {}

std::string SnapshotWriter::base_chunk() const {
    std::string chunk = "b";
    append_number(chunk, record_format_version);
    append_number(chunk, base_.next_seq);
    append_signed(chunk, base_.ledger_time.time_since_epoch().count());
    for (const StreamHead& head : base_.heads) {
        append_number(chunk, head.revision);
        chunk += view_of(head.leaf);
    }
    append_number(chunk, base_.runs.size());
    for (const auto& [node, run] : base_.runs) {
        append_number(chunk, node);
        append_number(chunk, run.boot);
        append_number(chunk, run.last_flush);
        append_signed(chunk, run.last_counted.time_since_epoch().count());
        append_number(chunk, run.stopped ? 1 : 0);
    }
    append_number(chunk, base_.nodes.size());
    for (const auto& [node, member] : base_.nodes) {
        append_number(chunk, node);
        append_text(chunk, member.peer);
        append_text(chunk, member.api);
        append_number(chunk, member.edge ? 1 : 0);
        append_number(chunk, member.removed ? 1 : 0);
        append_text(chunk, member.cosigner);
    }
    append_formats(chunk, base_.formats);
    append_leases(chunk, base_.quota_leases);
    append_retention(chunk, base_.retention);
    append_number(chunk, static_cast<std::uint64_t>(base_.missing));
    append_number(chunk, base_.summary_mismatches);
    append_number(chunk, base_.keys);
    append_webhooks(chunk, base_.webhooks);
    return chunk;
}

std::string SnapshotWriter::workspaces_chunk() {
    std::string chunk = "w";
    while (workspaces_done_ < workspaces_total_ && chunk.size() < snapshot_chunk_bytes) {
        append_workspace_record(chunk, *tables_.workspaces()[workspaces_done_++].state.load());
    }
    return chunk;
}

std::string SnapshotWriter::keys_chunk() {
    std::string chunk = "k";
    append_number(chunk, tables_.next_seq() - 1);  // who has keys has events
    // Those that came since the last chunk: these records may name them.
    const Grants& grants = tables_.grants();
    append_number(chunk, grants.size() - grants_done_);
    while (grants_done_ < grants.size()) append_text(chunk, grants[++grants_done_]);
    while (keys_done_ < keys_total_ && chunk.size() < snapshot_chunk_bytes) {
        const KeyEntry& entry = tables_.keys()[keys_done_++];
        chunk.append(reinterpret_cast<const char*>(entry.id.uuid.data()), entry.id.uuid.size());
        append_number(chunk, entry.workspace.number);
        append_text(chunk, entry.record().bytes());
        append_use(chunk, entry.use());
        append_secret_uses(chunk, tables_.secret_uses().of(entry.id).value_or(SecretUses::OfKey()));
        append_number(chunk, entry.rate.bits());
    }
    return chunk;
}

Row SnapshotWriter::chunk_row(std::uint32_t number, std::string chunk, std::uint64_t writing) {
    std::string key = snapshot_row_key(base_.next_seq, number);
    std::string row = sealed(std::move(chunk), key, writing);
    return {Family::snapshots, std::move(key), std::move(row)};
}

std::optional<Row> SnapshotWriter::next() {
    if (ended_) return {};
    std::string chunk;
    if (chunks_ == 0) {
        chunk = base_chunk();
    } else if (workspaces_done_ < workspaces_total_) {
        chunk = workspaces_chunk();
    } else if (keys_done_ < keys_total_) {
        chunk = keys_chunk();
    } else {
        ended_ = true;
        chunk = "e";
        append_u32(chunk, chunks_);
        append_u64(chunk, tables_.next_seq());
        append_u64(chunk, writing_);
        return chunk_row(end_chunk, std::move(chunk), 0);
    }
    return chunk_row(chunks_++, std::move(chunk), writing_);
}

std::uint64_t newest_snapshot(const EventLog& log) {
    for (const FoundSnapshot& found : all_snapshots(log)) {
        if (found.end && is_usable(log, *found.end)) return found.snapshot;
    }
    return 0;
}

std::optional<LogFault> drop_old_snapshots(EventLog& log, std::size_t keep) {
    std::size_t kept = 0;
    for (const FoundSnapshot& found : all_snapshots(log)) {
        if (found.end && kept < keep) {
            ++kept;
            continue;
        }
        if (auto fault = log.erase(Family::snapshots, snapshot_row_key(found.snapshot, 0),
                                   snapshot_row_key(found.snapshot, end_chunk) + '\0')) {
            return fault;
        }
    }
    return {};
}

}}  // namespace keyledger::projections
