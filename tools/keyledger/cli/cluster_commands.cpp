// `keyledger cluster ...` (declared in command_rows.hpp).

#include "tools/keyledger/cli/command_rows.hpp"

namespace keyledger { inline namespace tools {

namespace {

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

constexpr CommandRow rows[] = {
    {Command::cluster_status, "cluster status", "Show cluster members, leader and replication lag",
     "You can ask any node. The state of the other nodes comes from the leader; without a\nleader, "
     "you see what this node knows.\n",
     "keyledger cluster status\n"
     "keyledger cluster status --watch\n",
     std::nullopt, status_flags, "", ClientUse::reads},
    {Command::cluster_add, "cluster add", "Add a node, or change its addresses",
     "A node started with `serve --join` adds itself. It becomes a voter as soon as it has\ncaught "
     "up, unless it is an edge.\n",
     "keyledger cluster add --id 8102934 --peer 192.0.2.7:8471 --api http://192.0.2.7:8470\n",
     std::nullopt, add_flags, "", ClientUse::commands},
    {Command::cluster_remove, "cluster remove", "Remove a node permanently",
     "Asks for confirmation. If the node is the leader, it hands over leadership first. "
     "The\nmachine can only rejoin as a new node, with an empty data directory.\n",
     "keyledger cluster remove 8102934 --reason 'disk broken'\n", std::nullopt, remove_flags,
     "NODE", ClientUse::commands},
    {Command::cluster_replace, "cluster replace", "Replace a node with another one",
     "Waits until NEW is a member of the same kind as OLD (voter or edge) and has caught up,\n"
     "then removes OLD. Start NEW with `serve --join`, before or during the wait. Ctrl-C stops\n"
     "the wait without changing anything.\n",
     "keyledger cluster replace 8102934 5570012\n", std::nullopt, remove_flags, "OLD NEW",
     ClientUse::changes},
    {Command::cluster_transfer,
     "cluster transfer",
     "Transfer leadership to another node",
     "To NODE, or to the most up-to-date voter. Use it before you upgrade the leader.\n",
     "keyledger cluster transfer\n"
     "keyledger cluster transfer 5570012\n",
     std::nullopt,
     {},
     "[NODE]",
     ClientUse::reads},
};

}  // namespace

std::span<const CommandRow> cluster_command_rows() {
    return rows;
}

}}  // namespace keyledger::tools
