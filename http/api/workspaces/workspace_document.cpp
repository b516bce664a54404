#include "http/api/workspaces/workspace_document.hpp"

#include "projections/export/value_json.hpp"

namespace keyledger { inline namespace http {
namespace {

void write_counts(JsonWriter& writer, const KeyCounts& counts) {
    writer.begin_object()
        .field("active", counts.active)
        .field("suspended", counts.suspended)
        .field("expired", counts.expired)
        .field("revoked", counts.revoked)
        .field("pending", counts.pending)
        .field("expiringIn7d", counts.expiring)
        .field("unusedFor90d", counts.unused)
        .end_object();
}

}  // namespace

void append_workspace(std::string& out, const WorkspaceState& workspace, const KeyCounts* counts) {
    JsonWriter writer(out);
    writer.begin_object();
    write_workspace_members(writer, workspace.document);
    writer.field("revision", workspace.revision)
        .field("seq", workspace.seq)
        .field("createdAt", workspace.created_at)
        .field("changedAt", workspace.changed_at);
    if (counts) write_counts(writer.key("keyCounts"), *counts);
    writer.end_object();
}

}}  // namespace keyledger::http
