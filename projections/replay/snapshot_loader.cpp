#include "ledger/base/bytes.hpp"
#include "projections/replay/pieces_ahead.hpp"
#include "projections/replay/snapshot.hpp"
#include "projections/replay/snapshot_rows.hpp"
#include "projections/tables/record_codec.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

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

bool load_base_chunk(RecordReader& reader, Tables& tables) {
    if (reader.number() != record_format_version) return false;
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
    base.missing = MissingDetails{static_cast<std::uint8_t>(reader.number(2))};
    base.summary_mismatches = reader.number();
    base.keys = reader.number(base.next_seq);  // each was created by an event
    if (!load_webhooks(reader, base.webhooks) || reader.failed()) return false;
    tables.load_base(base);
    return true;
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
    const std::string place = snapshot_row_key(end.snapshot, static_cast<std::uint32_t>(number));
    const std::optional<std::string> row = log.row(Family::snapshots, place);
    const auto bytes = row ? unsealed(*row, place, end.writing) : std::nullopt;
    ReadChunk chunk;
    chunk.is_right = bytes.has_value();
    if (!bytes) return chunk;
    if (!bytes->starts_with('k')) {
        chunk.bytes = *bytes;
        return chunk;
    }
    chunk.is_of_keys = true;
    RecordReader reader(bytes->substr(1));
    const std::uint64_t seq = reader.number();
    chunk.grants.resize(reader.count());
    for (std::string& grant : chunk.grants) reader.text(grant);
    while (chunk.is_right && !reader.at_end()) {
        Tables::LoadedKey& key = chunk.keys.emplace_back();
        const std::string_view uuid = reader.bytes(key.id.uuid.size());
        std::copy(uuid.begin(), uuid.end(), key.id.uuid.begin());
        key.workspace = reader.number();
        const std::string_view record = reader.bytes(reader.number());
        key.use = reader.use();
        load_secret_uses(reader, key.secret_uses);
        key.rate_bits = reader.number();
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
    if (chunk.bytes.empty()) return false;
    RecordReader reader(std::string_view(chunk.bytes).substr(1));
    if (chunk.bytes[0] == 'b') return load_base_chunk(reader, tables);
    if (chunk.bytes[0] != 'w') return false;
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

}  // namespace

std::uint64_t load_newest_snapshot(const EventLog& log, Tables& tables) {
    for (const FoundSnapshot& found : all_snapshots(log)) {
        if (!found.end || !is_usable(log, *found.end)) continue;
        if (load(log, *found.end, tables)) return tables.next_seq();
        tables.begin_anew();
    }
    return 0;
}

}}  // namespace keyledger::projections
