#include "projections/export/edge_json.hpp"

#include "projections/export/value_json.hpp"

namespace keyledger { inline namespace projections {
namespace {

// Exports show no digests, but `keys compare` must be able to tell two tokens apart.
std::string edge_token_id(const Digest& digest) {
    constexpr std::size_t shown_bytes = 6;
    return to_hex(view_of(digest).substr(0, shown_bytes));
}

void write_group_settings(JsonWriter& writer, const OneOf<EdgeGroup, EdgeGroupSet> auto& group) {
    write_texts(writer.key("workspaces"), group.workspaces);
    write_texts(writer.key("disclose"), disclosed_names(group.disclose));
    writer.field("tokenId", edge_token_id(group.token));
    if (const auto& older = group.older_token) {
        writer.key("olderToken").begin_object().field("id", edge_token_id(older->digest));
        writer.field("validUntil", older->valid_until).end_object();
    } else {
        writer.field("olderToken", nullptr);
    }
}

// Both are strings, like the `node` and `boot` of the edge's KeysUsed and UsageGap events.
void write_edge_run_id(JsonWriter& writer, const EdgeRunId& run) {
    writer.field("edge", std::to_string(run.edge)).field("boot", std::to_string(run.boot));
}

}  // namespace

void write_edge_members(JsonWriter& writer, const EdgeGroup& group) {
    writer.field("id", ledger::to_text(group.id)).field("name", group.name);
    write_group_settings(writer, group);
    writer.field("revision", group.revision)
        .field("createdAt", group.created_at)
        .field("changedAt", group.changed_at);
}

void write_edge_members(JsonWriter& writer, const EdgeGroupSet& set) {
    writer.field("groupId", ledger::to_text(set.group)).field("name", set.name);
    writer.field("removed", set.removes());
    if (!set.removes()) write_group_settings(writer, set);
}

void write_edge_members(JsonWriter& writer, const EdgeStarted& started) {
    write_edge_run_id(writer, {started.edge, started.boot});
    write_text_or_null(writer.key("name"), started.name);
    writer.field("groupId", ledger::to_text(started.group))
        .field("version", started.version)
        .field("publicKey", to_base64(view_of(started.public_key)));
}

void write_edge_members(JsonWriter& writer, const EdgeStopped& stopped) {
    write_edge_run_id(writer, {stopped.edge, stopped.boot});
    writer.field("clean", stopped.clean);
}

void write_edge_members(JsonWriter& writer, const UsageReported& reported) {
    writer.key("reports").begin_array();
    for (const ReportHeader& report : reported.reports) {
        const std::string signature(report.signature.begin(), report.signature.end());
        write_edge_run_id(writer.begin_object(), {report.edge, report.boot});
        writer.field("number", report.number)
            .field("from", report.from)
            .field("until", report.until)
            .field("checks", report.checks)
            .field("rowsHash", to_base64(view_of(report.rows)))
            .field("signature", to_base64(signature))
            .end_object();
    }
    writer.end_array();
}

void write_edge_members(JsonWriter& writer, const FeedSealed& sealed) {
    writer.field("atSeq", sealed.at_seq).key("heads").begin_array();
    for (const auto& [group, head] : sealed.heads) {
        writer.begin_object()
            .field("groupId", ledger::to_text(group))
            .field("seq", head.seq)
            .field("hash", to_base64(view_of(head.hash)))
            .end_object();
    }
    writer.end_array();
}

}}  // namespace keyledger::projections
