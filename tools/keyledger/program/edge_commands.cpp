// `keyledger edges ...`.

#include "tools/keyledger/commands/edges.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace edge_commands {

constexpr CommandFlag yes = {"yes", "", "Skip the confirmation; required without a terminal"};
constexpr CommandFlag quiet = {"quiet", "", "Print only the token"};
constexpr CommandFlag if_match = {"if-match", "REVISION",
                                  "Proceed only if the group is still at this revision"};

constexpr CommandFlag list_flags[] = {
    {"group", "GROUP", "Only the edges of the group with this name or ID"},
    {"state", "STATE", "Only the edges that are current, slow or silent"},
};
constexpr CommandFlag forget_flags[] = {yes};
constexpr CommandFlag create_flags[] = {
    {"workspaces", "LIST", "The workspaces whose keys the edges check, comma-separated", true},
    {"disclose", "LIST", "Personal values that the edges get: name, owner, metadata [none]"},
    quiet,
};
constexpr CommandFlag change_flags[] = {
    {"name", "NAME", "The new name"},
    {"workspaces", "LIST", "The new list of workspaces, comma-separated"},
    {"disclose", "LIST", "The new list of personal values; '' for none"},
    if_match,
};
constexpr CommandFlag rotate_flags[] = {
    {"grace", "DURATION", "How long the old token still works, at most 30d [24h]"},
    {"end", "older|current", "The token that ends at once, if two still work"},
    quiet,
    if_match,
};
constexpr CommandFlag remove_flags[] = {yes, if_match};

constexpr CommandRow rows[] = {
    {.run = via_api<run_edges_list>,
     .words = "edges list",
     .summary = "List the running light edges",
     .about = "Needs the scope cluster:read. `cluster status` lists full edges. States:\n"
              "  current  it has a lease, and answers checks\n"
              "  slow     it has no lease: it confirms changes too late, or its renewals fail\n"
              "  silent   it has stopped asking for leases: it has crashed, or is cut off\n",
     .example = "keyledger edges list\n"
                "keyledger edges list --group us --state silent\n",
     .flags = list_flags,
     .client = ClientUse::reads,
     .more_outputs = csv_output},
    {.run = via_api<run_edges_forget>,
     .words = "edges forget",
     .summary = "Drop a light edge that won't come back",
     .about = "EDGE is a name or an ID. The leader does this by itself after edges.forget_after,\n"
              "but not before the staleFor of the edge's workspaces has passed.\n"
              "The edge must be silent. It may join again; to lock it out, rotate the token.\n\n"
              "Erasures stop waiting for the edge, so stop it and delete its directory first.\n"
              "For an edge that the leader has dropped, give the ID from `erasures list`.\n",
     .example = "keyledger edges forget edge-7 --reason 'machine deleted'\n",
     .flags = forget_flags,
     .argument = "EDGE",
     .client = ClientUse::commands},
    {.run = via_api<run_edges_accept_history>,
     .words = "edges accept-history",
     .summary = "Let light edges drop the restrictions that a restore has lost",
     .about = "After a restore, edges go on denying keys that they had seen revoked or\n"
              "restricted. First repeat those changes with `keys compare --revoke`.\n"
              "Needs the scope cluster:write.\n",
     .example = "keyledger edges accept-history --reason 'compared with the old ledger'\n",
     .flags = forget_flags,
     .client = ClientUse::commands},
    {.run = via_api<run_edges_key>,
     .words = "edges key",
     .summary = "Print the verifier key for `serve --upstream-key`",
     .about = "The key is public, but edges trust all that it verifies. Get it over a connection\n"
              "that you trust, and store it with the edges' settings.\n",
     .example = "keyledger edges key\n",
     .client = ClientUse::reaches},
    {.run = via_api<run_edges_groups>,
     .words = "edge-groups list",
     .summary = "List edge groups, and how many edges each has",
     .about = "Needs the scope cluster:read.\n",
     .example = "keyledger edge-groups list\n",
     .client = ClientUse::reads,
     .more_outputs = csv_output},
    {.run = via_api<run_edges_create_group>,
     .words = "edge-groups create",
     .summary = "Create an edge group and show its token, once",
     .about = "All light edges of a group share its token, and hold the keys of its workspaces.\n"
              "Start one with `keyledger serve --upstream`. Needs the scope cluster:write.\n",
     .example = "keyledger edge-groups create us --workspaces shop --quiet > edge.token\n"
                "keyledger edge-groups create eu --workspaces shop,blog --disclose owner\n",
     .flags = create_flags,
     .argument = "NAME",
     .client = ClientUse::commands},
    {.run = via_api<run_edges_change_group>,
     .words = "edge-groups update",
     .summary = "Change an edge group",
     .about = "GROUP is a name or an ID. After --workspaces or --disclose, all its edges load\n"
              "their keys again, and have no lease until they are done.\n",
     .example = "keyledger edge-groups update us --workspaces shop,blog\n",
     .flags = change_flags,
     .argument = "GROUP",
     .client = ClientUse::commands},
    {.run = via_api<run_edges_rotate_token>,
     .words = "edge-groups rotate",
     .summary = "Give an edge group a new token",
     .about = "Give the new token to all its edges before the grace period ends. If the old one\n"
              "has leaked, use --grace 0s.\n",
     .example = "keyledger edge-groups rotate us --quiet > new.token\n",
     .flags = rotate_flags,
     .argument = "GROUP",
     .client = ClientUse::commands},
    {.run = via_api<run_edges_remove_group>,
     .words = "edge-groups delete",
     .summary = "Remove an edge group permanently",
     .about =
         "Asks for confirmation. Stop its edges first, so that they report their last checks.\n"
         "An edge that still runs leaves a UsageGap.\n",
     .example = "keyledger edge-groups delete us\n",
     .flags = remove_flags,
     .argument = "GROUP",
     .client = ClientUse::commands},
};

}  // namespace edge_commands

std::span<const CommandRow> edge_command_rows() {
    return edge_commands::rows;
}

}}  // namespace keyledger::tools
