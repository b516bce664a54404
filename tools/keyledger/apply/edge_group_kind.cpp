#include "http/api/edges/group_body.hpp"
#include "ledger/rules/edges.hpp"
#include "tools/keyledger/apply/planner.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

namespace {

std::optional<JsonValue> edge_group_entry(const JsonValue& shown) {
    JsonValue entry = json_object();
    copy_members(entry, shown, {"name", "workspaces", "disclose"});
    return entry;
}

void plan_edge_group(ConfigPlanner& planner, ConfigChange& change) {
    Parsed<GroupBody> read = parse_new_group(to_json(change.stated()));
    if (!read) return planner.refuse(read.faults());
    std::vector<std::string>& slugs = *read->stated.workspaces;
    for (std::size_t i = 0; i < slugs.size(); ++i) {
        const std::string pointer = "/workspaces/" + std::to_string(i);
        if (slugs[i] == system_slug)
            planner.refuse(Rejection{Refusal::edge_group_has_system, pointer});
        planner.require_workspace(slugs[i], pointer);
    }
    std::ranges::sort(slugs);
    JsonValue after = json_object();
    add_member(after, "name", json_text(change.name));
    add_member(after, "workspaces", json_array(slugs));
    add_member(after, "disclose", json_array(disclosed_names(read->stated.disclose.value_or(0))));
    change.compare(change.shown ? *edge_group_entry(*change.shown) : JsonValue{}, after);
}

}  // namespace

const ConfigKind edge_group_kind{
    .section = "edgeGroups",
    .noun = "edge group",
    .path = "/v1/edge-groups",
    .write_scope = "cluster:write",
    .key = "name",
    .id = "id",
    .secret = "token",
    .can_be_pruned = true,
    .count_max = edge_groups_max,
    .plan = plan_edge_group,
    .entry_of = edge_group_entry,
};

}}  // namespace keyledger::tools
