#include "projections/replay/snapshot.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/replay/pieces_ahead.hpp"
#include "projections/replay/snapshot_edges.hpp"
#include "projections/replay/snapshot_reviews.hpp"
#include "projections/replay/snapshot_rows.hpp"
#include "projections/tables/feed_record.hpp"
#include "projections/tables/record_codec.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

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

constexpr unsigned webhook_has_older_secret = 1, webhook_has_name = 2;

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
        append_number(out, webhook.secret_id);
        append_number(out, (webhook.older_secret ? webhook_has_older_secret : 0) |
                               (webhook.name.empty() ? 0 : webhook_has_name));
        if (!webhook.name.empty()) append_text(out, webhook.name);
        if (const auto& older = webhook.older_secret) {
            append_number(out, older->log_key);
            append_number(out, older->secret_id);
            append_time(out, older->valid_until);
        }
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
    append_number(out, retention.recent_erasures.size());
    for (const RecentErasure& erasure : retention.recent_erasures) {
        append_number(out, erasure.seq);
        append_time(out, erasure.time);
        append_text(out, erasure.marks);
    }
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

void load_formats(RecordReader& reader, NodeFormats& formats) {
    formats.agreed = static_cast<std::uint32_t>(reader.number());
    for (std::size_t left = reader.count(); left > 0; --left) {
        const std::uint64_t node = reader.number();
        formats.said[node] = static_cast<std::uint32_t>(reader.number());
    }
}

void load_leases(RecordReader& reader, std::map<KeyId, QuotaLeases>& all) {
    for (std::size_t left = reader.count(); left > 0; --left) {
        KeyId key;
        const std::string_view uuid = reader.bytes(key.uuid.size());
        std::copy(uuid.begin(), uuid.end(), key.uuid.begin());
        QuotaLeases& leases = all[key];
        leases.resize(reader.count());
        for (QuotaLease& lease : leases) {
            lease.holder = {reader.number(), reader.number(), reader.number()};
            lease.units = reader.number();
            lease.window = reader.signed_number();
            lease.key_revision = reader.number();
            lease.lasts = Duration(reader.signed_number());
        }
    }
}

void load_summary(RecordReader& reader, std::optional<WrittenSummary>& summary) {
    if (reader.number(1) == 0) return;
    summary.emplace();
    summary->first_seq = reader.number();
    summary->last_seq = reader.number();
    summary->begun = reader.time();
    summary->ended = reader.time();
}

bool load_webhooks(RecordReader& reader, Webhooks& webhooks) {
    while (!reader.at_end() && !reader.failed()) {
        const std::optional<WebhookId> id = parse_webhook_id(reader.text());
        if (!id) return false;
        Webhook& webhook = webhooks[*id];
        webhook.id = *id;
        webhook.workspace = reader.text();
        webhook.url = reader.text();
        webhook.types = reader.number_u32();
        webhook.log_key = reader.number_u32();
        webhook.revision = reader.number();
        webhook.created_seq = reader.number();
        webhook.created_at = reader.time();
        webhook.changed_at = reader.time();
        webhook.start_seq = reader.number();
        webhook.after = reader.number();
        webhook.secret_id = reader.number();
        const std::uint64_t parts = reader.number(webhook_has_older_secret | webhook_has_name);
        if ((parts & webhook_has_name) != 0) webhook.name = reader.text();
        if ((parts & webhook_has_older_secret) != 0)
            webhook.older_secret = {reader.number_u32(), reader.number(), reader.time()};
    }
    return true;
}

void load_retention(RecordReader& reader, RetentionState& retention) {
    retention.rule.uses = Duration(reader.signed_number());
    retention.rule.reads = Duration(reader.signed_number());
    retention.rule.needs_archive = reader.number(1) != 0;
    retention.revision = reader.number();
    retention.set_seq = reader.number();
    retention.set_at = reader.time();
    load_summary(reader, retention.newest_summary);
    load_summary(reader, retention.open_summary);
    retention.next_part = reader.number();
    for (RemovedRange& removal : retention.removed) {
        removal.until = reader.number();
        removal.before = reader.time();
        removal.seq = reader.number();
    }
    retention.archived_until = reader.number();
    retention.erased_until = reader.number();
    for (std::size_t left = reader.count(); left > 0; --left)
        retention.recent_erasures.push_back({reader.number(), reader.time(), reader.text()});
    for (std::size_t left = reader.count(); left > 0; --left) {
        const std::uint64_t node = reader.number();
        retention.erasure_finished[node] = reader.number();
    }
    retention.jumped_at = reader.time();
}

void load_secret_uses(RecordReader& reader, SecretUses::OfKey& uses) {
    uses.resize(reader.count());
    for (SecretUse& use : uses) {
        use.version = reader.number_u32();
        use.time = reader.time();
        use.seq = reader.number();
    }
}

// Reads all but the record, whose bytes it returns.
std::string_view read_chunk_key(RecordReader& reader, Tables::LoadedKey& key) {
    std::ranges::copy(reader.bytes(key.id.uuid.size()), key.id.uuid.begin());
    key.workspace = reader.number();
    const std::string_view record = reader.bytes(reader.number());
    key.use = reader.use();
    load_secret_uses(reader, key.secret_uses);
    key.rate_bits = reader.number();
    return record;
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
    RecordReader reader(std::string_view(*bytes).substr(1));
    const std::uint64_t seq = reader.number();
    chunk.grants.resize(reader.count());
    for (std::string& grant : chunk.grants) reader.text(grant);
    while (chunk.is_right && !reader.at_end()) {
        Tables::LoadedKey& key = chunk.keys.emplace_back();
        const std::string_view record = read_chunk_key(reader, key);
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
    RecordReader reader(chunk.bytes);
    if (reader.bytes(1) != "w") return false;
    while (!reader.at_end() && !reader.failed()) tables.load_workspace(reader.workspace());
    return !reader.failed();
}

bool load(const EventLog& log, const EndChunk& end, Tables& tables) {
    PiecesAhead<ReadChunk> chunks(
        end.chunks, [&](std::uint64_t number) { return read_chunk(log, end, number); });
    while (std::optional<ReadChunk> chunk = chunks.next())
        if (!load_chunk(std::move(*chunk), tables)) return false;
    return true;
}

// The document is kept in the encoding of its event.
void append_identity(std::string& out, const IdentityState& identity) {
    append_number(out, identity.revision);
    if (identity.revision == 0) return;
    append_text(out, encode_leaf({.envelope = {}, .body = IdentitySet{identity.document}}));
    append_number(out, identity.sso_seq);
    for (const TrustedIssuer& issuer : identity.document.issuers)
        append_number(out, identity.issuer_seqs.at(issuer.issuer));
}

bool load_identity(RecordReader& reader, IdentityState& identity) {
    identity.revision = reader.number();
    if (identity.revision == 0) return true;
    const std::optional<Event> event = decode(reader.text(), {});
    const auto* set = event ? std::get_if<IdentitySet>(&event->body) : nullptr;
    if (!set) return false;
    identity.document = set->document;
    identity.sso_seq = reader.number();
    for (const TrustedIssuer& issuer : identity.document.issuers)
        identity.issuer_seqs[issuer.issuer] = reader.number();
    return true;
}

}  // namespace

std::string base_chunk(const Tables::Base& base) {
    std::string chunk = "b";
    append_number(chunk, record_format_version);
    append_number(chunk, base.next_seq);
    append_signed(chunk, base.ledger_time.time_since_epoch().count());
    for (const StreamHead& head : base.heads) {
        append_number(chunk, head.revision);
        chunk += view_of(head.leaf);
    }
    append_number(chunk, base.runs.size());
    for (const auto& [node, run] : base.runs) {
        append_number(chunk, node);
        append_number(chunk, run.boot);
        append_number(chunk, run.last_flush);
        append_signed(chunk, run.last_counted.time_since_epoch().count());
        append_number(chunk, run.stopped ? 1 : 0);
    }
    append_number(chunk, base.nodes.size());
    for (const auto& [node, member] : base.nodes) {
        append_number(chunk, node);
        append_text(chunk, member.peer);
        append_text(chunk, member.api);
        append_number(chunk, member.edge ? 1 : 0);
        append_number(chunk, member.removed ? 1 : 0);
        append_text(chunk, member.cosigner);
    }
    append_formats(chunk, base.formats);
    append_leases(chunk, base.quota_leases);
    append_retention(chunk, base.retention);
    append_identity(chunk, base.identity);
    append_edges(chunk, base.edges);
    append_feed_heads(chunk, base.feeds);
    append_open_reviews(chunk, base.reviews);
    append_number(chunk, static_cast<std::uint64_t>(base.missing));
    append_number(chunk, base.summary_mismatches);
    append_number(chunk, base.keys);
    append_webhooks(chunk, base.webhooks);
    return chunk;
}

std::optional<Tables::Base> read_base_chunk(std::string_view chunk) {
    RecordReader reader(chunk);
    if (reader.bytes(1) != "b" || reader.number() != record_format_version) return {};
    Tables::Base base;
    base.next_seq = reader.number();
    base.ledger_time = Timestamp(Duration(reader.signed_number()));
    for (StreamHead& head : base.heads) {
        head.revision = reader.number();
        head.leaf = digest_from_bytes(reader.bytes(sizeof(Digest))).value_or(Digest{});
    }
    for (std::size_t left = reader.count(); left > 0; --left) {
        const std::uint64_t node = reader.number();
        NodeRun run;
        run.boot = reader.number();
        run.last_flush = reader.number();
        run.last_counted = Timestamp(Duration(reader.signed_number()));
        run.stopped = reader.number() != 0;
        base.runs[node] = run;
    }
    for (std::size_t left = reader.count(); left > 0; --left) {
        const std::uint64_t node = reader.number();
        MemberNode member;
        member.peer = reader.text();
        member.api = reader.text();
        member.edge = reader.number() != 0;
        member.removed = reader.number() != 0;
        member.cosigner = reader.text();
        base.nodes[node] = std::move(member);
    }
    load_formats(reader, base.formats);
    load_leases(reader, base.quota_leases);
    load_retention(reader, base.retention);
    if (!load_identity(reader, base.identity)) return {};
    base.edges = read_edges(reader);
    base.feeds = read_feed_heads(reader);
    base.reviews = read_open_reviews(reader);
    base.missing = MissingDetails{static_cast<std::uint8_t>(reader.number(2))};
    base.summary_mismatches = reader.number();
    base.keys = reader.number(base.next_seq);  // each was created by an event
    if (!load_webhooks(reader, base.webhooks) || reader.failed()) return {};
    return base;
}

std::optional<std::vector<ChunkRecord>> records_in_chunk(std::string_view chunk) {
    std::vector<ChunkRecord> records;
    RecordReader reader(chunk);
    if (reader.bytes(1) != "k") return records;
    reader.number();
    for (std::size_t grants = reader.count(); grants > 0; --grants) reader.text();
    Tables::LoadedKey key;
    while (!reader.at_end() && !reader.failed()) {
        const std::string_view record = read_chunk_key(reader, key);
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
        append_workspace_record(chunk, workspace);
    }
    return chunk;
}

std::string SnapshotWriter::keys_chunk() {
    std::string chunk = "k";
    append_number(chunk, tables_.next_seq() - 1);  // no underflow: keys imply events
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
        append_secret_uses(chunk,
                           tables_.secret_uses().of(entry.id).value_or(SecretUses::OfKey()));
        append_number(chunk, entry.rate.bits());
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

std::optional<LogFault> drop_old_snapshots(EventLog& log, std::size_t keep) {
    std::size_t kept = 0;
    for (const FoundSnapshot& found : all_snapshots(log)) {
        if (found.end && kept < keep) {
            ++kept;
            continue;
        }
        if (auto fault = drop_snapshot(log, found.snapshot)) return fault;
    }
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
