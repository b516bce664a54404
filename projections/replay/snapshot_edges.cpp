#include "projections/replay/snapshot_edges.hpp"

#include "projections/tables/feed_record.hpp"

namespace keyledger { inline namespace projections {
namespace {

std::vector<std::string> read_slug_list(RecordReader& reader) {
    std::vector<std::string> slugs(reader.count());
    for (std::string& slug : slugs) reader.text(slug);
    return slugs;
}

void append_edge_group(std::string& out, const EdgeGroup& group) {
    append_fixed(out, group.id.uuid);
    append_text(out, group.name);
    append_setting(out, group.workspaces);
    append_number(out, group.disclose);
    append_fixed(out, group.token);
    append_number(out, group.older_token ? 1 : 0);
    if (group.older_token) {
        append_fixed(out, group.older_token->digest);
        append_time(out, group.older_token->valid_until);
    }
    append_number(out, group.revision);
    append_time(out, group.created_at);
    append_time(out, group.changed_at);
}

EdgeGroup read_edge_group(RecordReader& reader) {
    EdgeGroup group;
    group.id.uuid = read_fixed<Uuid>(reader);
    group.name = reader.text();
    group.workspaces = read_slug_list(reader);
    group.disclose = reader.number_u32();
    group.token = read_fixed<Digest>(reader);
    if (reader.number(1) != 0) {
        OlderEdgeToken& older = group.older_token.emplace();
        older.digest = read_fixed<Digest>(reader);
        older.valid_until = reader.time();
    }
    group.revision = reader.number();
    group.created_at = reader.time();
    group.changed_at = reader.time();
    return group;
}

void append_edge_run(std::string& out, const EdgeRun& run) {
    append_number(out, run.edge);
    append_number(out, run.boot);
    append_fixed(out, run.group.uuid);
    append_fixed(out, run.public_key);
    append_text(out, run.name);
    append_text(out, run.version);
    append_time(out, run.started);
    append_number(out, static_cast<std::uint64_t>(run.state));
    append_number(out, run.seq);
    append_setting(out, run.former_workspaces);
    append_setting(out, run.once_disclosed);
    append_number(out, run.erasures_due.size());
    for (const std::uint64_t seq : run.erasures_due) append_number(out, seq);
}

EdgeRun read_edge_run(RecordReader& reader) {
    EdgeRun run;
    run.edge = reader.number();
    run.boot = reader.number();
    run.group.uuid = read_fixed<Uuid>(reader);
    run.public_key = read_fixed<Digest>(reader);
    run.name = reader.text();
    run.version = reader.text();
    run.started = reader.time();
    constexpr auto last_state = static_cast<std::uint64_t>(EdgeRunState::stopped);
    run.state = static_cast<EdgeRunState>(reader.number(last_state));
    run.seq = reader.number();
    run.former_workspaces = read_slug_list(reader);
    run.once_disclosed = read_slug_list(reader);
    run.erasures_due.resize(reader.count());
    for (std::uint64_t& seq : run.erasures_due) seq = reader.number();
    return run;
}

}  // namespace

void append_edges(std::string& out, const EdgeTable::Contents& contents) {
    const auto& [groups, running, ended] = contents.edges;
    append_number(out, groups.size());
    for (const auto& [id, group] : groups) append_edge_group(out, group);
    append_number(out, running.size() + ended.size());
    for (const auto& [edge, run] : running) append_edge_run(out, run);
    for (const auto& [id, run] : ended) append_edge_run(out, run);
    append_number(out, contents.progress.size());
    for (const auto& [id, progress] : contents.progress) {
        append_number(out, id.edge);
        append_number(out, id.boot);
        append_number(out, progress.last_report);
        append_time(out, progress.last_counted);
    }
}

EdgeTable::Contents read_edges(RecordReader& reader) {
    EdgeTable::Contents contents;
    for (std::size_t left = reader.count(); left > 0; --left) {
        const EdgeGroup group = read_edge_group(reader);
        contents.edges.groups[group.id] = group;
    }
    for (std::size_t left = reader.count(); left > 0; --left) {
        const EdgeRun run = read_edge_run(reader);
        if (run.state == EdgeRunState::running)
            contents.edges.running[run.edge] = run;
        else
            contents.edges.ended[run.id()] = run;
    }
    for (std::size_t left = reader.count(); left > 0; --left) {
        const EdgeRunId id{reader.number(), reader.number()};
        contents.progress[id] = {reader.number(), reader.time()};
    }
    return contents;
}

}}  // namespace keyledger::projections
