#include "tools/keyledger/commands/cluster_view.hpp"

#include "http/text/json_build.hpp"
#include "http/text/json_view.hpp"
#include "replication/disk/disk_level.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <cstdlib>

namespace keyledger { inline namespace tools {

namespace {

std::string role_text(const JsonValue& node) {
    return true_at(node, "edge") ? "edge" : text_at(node, "role");
}

// Of a node that nobody has heard of nobody knows how far it is.
std::string live_text(const JsonValue& node) {
    return true_at(node, "live") ? "yes" : "no";
}
std::string seq_text(const JsonValue& node) {
    const bool is_known = true_at(node, "live") && number_at(node, "appliedSeq");
    return is_known ? cell_text(node.find("appliedSeq")) : "-";
}
std::string lag_text(const JsonValue& node) {
    const auto lag = number_at(node, "lagMs");
    return true_at(node, "live") && lag ? std::to_string(*lag) + " ms" : "-";
}

std::string disk_text(const JsonValue& node) {
    const JsonValue* const disk = node.find("disk");
    const auto free = disk ? number_at(*disk, "freeBytes") : std::nullopt;
    return free ? room_text(*free) : "-";
}
// The day is enough.
std::string certificate_text(const JsonValue& node) {
    const std::string expires = text_at(node, "certificateExpiresAt");
    return expires.empty() ? "-" : expires.substr(0, expires.find('T'));
}

constexpr Column columns[] = {
    {"NODE", "id"},
    {"ROLE", "", role_text},
    {"LIVE", "", live_text},
    {"SEQ", "", seq_text},
    {"LAG", "", lag_text},
    {"FORMAT", "format"},
    {"API", "api"},
    {"PEER", "peer"},
    {"VERSION", "version"},
    {"DISK FREE", "", disk_text},
    {"CERTIFICATE UNTIL", "", certificate_text},
};

// ", which runs keyledger 0.6.0 (f775452)", as /version has it; a build may name no commit.
std::string program_text(const JsonValue& program) {
    const std::string version = text_at(program, "version"), commit = text_at(program, "commit");
    if (version.empty()) return {};
    return ", which runs keyledger " + version + (commit.empty() ? "" : " (" + commit + ")");
}

std::string contact_notes(const JsonValue& cluster) {
    std::string notes;
    for (const JsonValue& node : items_at(cluster, "nodes")) {
        const std::string last = text_at(node, "lastContactAt");
        if (!true_at(node, "live") && !last.empty())
            notes += "\nnode " + text_at(node, "id") + " last responded at " + last + "\n";
    }
    return notes;
}

std::string disk_notes(const JsonValue& cluster) {
    std::string notes;
    for (const JsonValue& node : items_at(cluster, "nodes"))
        if (const std::string problem = disk_problem(node); !problem.empty())
            notes += "\nthe disk of node " + text_at(node, "id") + " is " + problem + "\n";
    return notes;
}

std::string backup_note(const JsonValue& cluster) {
    const std::string newest = text_at(cluster, "newestBackupAt");
    return newest.empty() ? "" : "\nnewest backup: " + newest + "\n";
}

// A node with a wrong clock is live, and yet of no use.
std::string clock_notes(const JsonValue& cluster) {
    std::string notes;
    for (const JsonValue& node : items_at(cluster, "nodes"))
        if (const auto ahead = clock_skew(node))
            notes += "\nthe clock of node " + text_at(node, "id") + " is " +
                     length_text(std::chrono::abs(*ahead)) +
                     (ahead->count() > 0 ? " ahead" : " behind") + ": it answers no checks\n";
    return notes;
}

}  // namespace

std::string cluster_text(const JsonValue& cluster, const JsonValue& program) {
    Table table{titles_of(columns), {}};
    for (const JsonValue& node : items_at(cluster, "nodes")) {
        table.rows.push_back(row_of(node, columns));
    }
    const std::string leader = text_at(cluster, "leader");
    const std::string asked =
        has_member(cluster)
            ? " answered" + program_text(program)
            : " answered, but it was removed from the cluster: stop it, and ask another node";
    return "cluster " + cell_text(cluster.find("clusterId")) + ", term " +
           cell_text(cluster.find("term")) + ", " +
           (leader.empty() ? "no leader" : "leader: node " + leader) + ", ledger format " +
           cell_text(cluster.find("format")) + "; node " + cell_text(cluster.find("self")) + asked +
           "\n\n" + table_text(table, terminal_columns()) + backup_note(cluster) +
           contact_notes(cluster) + disk_notes(cluster) + clock_notes(cluster);
}

std::string room_text(std::uint64_t bytes) {
    constexpr int to_mebibytes = 20, to_gibibytes = 30;
    const std::uint64_t gibibytes = bytes >> to_gibibytes;
    return gibibytes >= 10 ? grouped(gibibytes) + " GiB" : grouped(bytes >> to_mebibytes) + " MiB";
}

bool is_disk_stalled(const JsonValue& node) {
    const JsonValue* const disk = node.find("disk");
    const auto seconds = disk ? number_at(*disk, "oldestWriteSeconds") : std::nullopt;
    return std::cmp_greater_equal(seconds.value_or(0), disk_stalled_after.count());
}

std::string disk_problem(const JsonValue& node) {
    const JsonValue* const disk = node.find("disk");
    if (is_disk_stalled(node))
        return "stalled: a write has been unfinished for " +
               length_text(
                   std::chrono::seconds(number_at(*disk, "oldestWriteSeconds").value_or(0)));
    const std::string level = disk ? text_at(*disk, "level") : "";
    if (level.empty() || level == "ok") return {};
    const std::string free = room_text(number_at(*disk, "freeBytes").value_or(0)) + " free): ";
    if (level == "low") return "nearly full (" + free + "no new keys can be created";
    return "full (" + free + "only changes of existing keys are recorded";
}

bool has_member(const JsonValue& cluster) {
    const JsonValue* const member = cluster.find("member");
    return !member || member->truth;  // programs of before do not say
}

bool has_lag(const JsonValue& node) {
    return number_at(node, "lagMs").value_or(0) > static_cast<std::uint64_t>(lag_small.count());
}

std::optional<std::chrono::milliseconds> clock_skew(const JsonValue& node) {
    // The leader grants no read lease to a node whose clock is further off.
    constexpr std::chrono::milliseconds clocks_apart_max{1'000};
    const JsonValue* const member = node.find("clockAheadMs");
    if (!member || member->kind != JsonKind::number) return {};
    const std::chrono::milliseconds ahead(std::strtoll(member->text.c_str(), nullptr, 10));
    return std::chrono::abs(ahead) > clocks_apart_max ? std::optional(ahead) : std::nullopt;
}

const JsonValue* member_of(const JsonValue& cluster, std::string_view node) {
    const std::vector<JsonValue>& nodes = items_at(cluster, "nodes");
    const auto found =
        std::ranges::find(nodes, node, [](const JsonValue& one) { return text_at(one, "id"); });
    return found == nodes.end() ? nullptr : &*found;
}

bool leads(const JsonValue& cluster, std::string_view node) {
    return text_at(cluster, "leader") == node;
}

bool is_whole(const JsonValue& cluster) {
    return !text_at(cluster, "leader").empty() &&
           std::ranges::all_of(items_at(cluster, "nodes"),
                               [](const JsonValue& node) { return true_at(node, "live"); });
}

bool has_other_voter(const JsonValue& cluster, std::string_view node) {
    return std::ranges::any_of(items_at(cluster, "nodes"), [node](const JsonValue& one) {
        return text_at(one, "id") != node && text_at(one, "role") == "follower";
    });
}

Replacement judge_replacement(const JsonValue& cluster, std::string_view old_node,
                              std::string_view new_node) {
    using State = Replacement::State;
    const JsonValue* const before = member_of(cluster, old_node);
    const JsonValue* const after = member_of(cluster, new_node);
    const std::string name = "node " + std::string(new_node);
    if (!before) {
        return {State::never, "node " + std::string(old_node) + " is not a member of the cluster",
                ExitCode::not_found};
    }
    if (!after) return {State::not_yet, name + " is a member of the cluster"};
    const bool edge = true_at(*before, "edge");
    if (true_at(*after, "edge") != edge) {
        return {State::never,
                name + (edge ? " is a voter, but node " : " is an edge, but node ") +
                    std::string(old_node) + (edge ? " is an edge" : " is a voter") + ": stop " +
                    name + ", remove it, and add another node " +
                    (edge ? "with --edge" : "without --edge"),
                ExitCode::conflict};
    }
    if (!true_at(*after, "live")) return {State::not_yet, name + " responds"};
    if (has_lag(*after) || !number_at(*after, "lagMs"))
        return {State::not_yet, name + " has caught up"};
    if (!edge && text_at(*after, "role") == "learner")
        return {State::not_yet, name + " is a voter"};
    return {};
}

}}  // namespace keyledger::tools
