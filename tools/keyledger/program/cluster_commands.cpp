// `keyledger cluster ...`.

#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace cluster_commands {

constexpr CommandFlag yes = {"yes", "", "Skip the confirmation; required without a terminal"};

constexpr CommandFlag status_flags[] = {
    {"watch", "", "Refresh every second until Ctrl-C"},
};
constexpr CommandFlag add_flags[] = {
    {"id", "NODE", "The node's permanent ID", true},
    {"peer", "HOST:PORT", "Address at which other nodes reach it", true},
    {"api", "URL", "URL at which clients reach it, such as http://192.0.2.7:8470", true},
    {"edge", "", "Add it as an edge: answers checks and reads, never votes"},
};
constexpr CommandFlag remove_flags[] = {yes};
constexpr CommandFlag upgrade_flags[] = {
    {"to", "FORMAT", "Format to move to [the newest]"},
};

constexpr CommandRow rows[] = {
    {.run = via_api<show_cluster>,
     .words = "cluster status",
     .summary = "Show cluster members, leader and replication lag",
     .about =
         "You can ask any node. The state of the other nodes comes from the leader; without a\n"
         "leader, you see what this node knows.\n",
     .example = "keyledger cluster status\n"
                "keyledger cluster status --watch\n",
     .flags = status_flags,
     .client = ClientUse::reads},
    {.run = via_api<add_node>,
     .words = "cluster add",
     .summary = "Add a node, or change its addresses",
     .about =
         "A node started with `serve --join` adds itself. It becomes a voter as soon as it has\n"
         "caught up, unless it is an edge.\n",
     .example =
         "keyledger cluster add --id 8102934 --peer 192.0.2.7:8471 --api http://192.0.2.7:8470\n",
     .flags = add_flags,
     .client = ClientUse::commands},
    {.run = via_api<remove_node>,
     .words = "cluster remove",
     .summary = "Remove a node permanently",
     .about =
         "Asks for confirmation. If the node is the leader, it hands over leadership first. The\n"
         "machine can only rejoin as a new node, with an empty data directory.\n",
     .example = "keyledger cluster remove 8102934 --reason 'disk broken'\n",
     .flags = remove_flags,
     .argument = "NODE",
     .client = ClientUse::commands},
    {.run = via_api<replace_node>,
     .words = "cluster replace",
     .summary = "Replace a node with another one",
     .about =
         "Waits until NEW is a member of the same kind as OLD (voter or edge) and has caught up,\n"
         "then removes OLD. Start NEW with `serve --join`, before or during the wait. Ctrl-C "
         "stops\n"
         "the wait without changing anything.\n",
     .example = "keyledger cluster replace 8102934 5570012\n",
     .flags = remove_flags,
     .argument = "OLD NEW",
     .client = ClientUse::changes},
    {.run = via_api<transfer_leadership>,
     .words = "cluster transfer",
     .summary = "Transfer leadership to another node",
     .about = "To NODE, or to the most up-to-date voter. Use it before you upgrade the leader.\n",
     .example = "keyledger cluster transfer\n"
                "keyledger cluster transfer 5570012\n",
     .argument = "[NODE]",
     .client = ClientUse::reads},
    {.run = via_api<upgrade_ledger>,
     .words = "ledger upgrade",
     .summary = "Move the ledger to a newer format",
     .about =
         "This can't be undone: versions that lack the format can no longer open or verify the\n"
         "ledger. Upgrade all nodes, edges and verifiers first. It needs the scope *, and is safe\n"
         "to repeat.\n",
     .example = "keyledger ledger upgrade\n",
     .flags = upgrade_flags,
     .client = ClientUse::commands},
};

}  // namespace cluster_commands

std::span<const CommandRow> cluster_command_rows() {
    return cluster_commands::rows;
}

}}  // namespace keyledger::tools
