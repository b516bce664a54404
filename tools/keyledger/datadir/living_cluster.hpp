#pragma once
// Whether nodes of a ledger's cluster still run: asked before a command makes another ledger beside
// theirs.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "replication/cluster/going_alone.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// What came of asking all nodes at once, at all of their addresses; in words, one for each node.
struct LivingCluster {
    std::vector<std::string> running;  // or may be: what is there won't say
    std::vector<std::string> unasked;  // nobody can tell from here
    bool serves = false;               // one of them is ready
    GoingAlone going_alone = GoingAlone::allowed;
};
// Takes about two seconds where somebody does not answer. The node's certificate, which others want
// to see, is that of --config, --peer-cert and --peer-key, or of the environment; a failure if it
// can't be used.
Result<LivingCluster, Failure> ask_cluster(const CommandLine& line, const KnownCluster& cluster);

// For a command that goes on without the cluster: refused while nodes of it run, unless there is
// --beside-live-cluster. Else who could not be asked, in lines for the command's answer.
Result<std::string, Failure> ask_before_leaving(const CommandLine& line, EventLog& log,
                                                std::string origin);

// For a command that has made a copy of a ledger.
void warn_of_living_cluster(const CommandLine& line, const KnownCluster& cluster);

// A server of this program answers at that URL.
bool is_served_at(const std::string& url);

// For a node whose `join` leads to another ledger than its own.
inline constexpr std::string_view stray_node_advice =
    "to join that cluster, stop this node, move its data directory away, and start it again. If "
    "this ledger is the right one, stop the other ledger's nodes, and then restart this node (in "
    "Kubernetes, delete its pod), or start it without `join`";

// For the answers of commands whose ledger lacks the newest events.
inline constexpr std::string_view advice_after_loss =
    "keys whose revocation was lost are valid again: if an old data directory or an export is "
    "still readable,\n`keyledger keys compare --with DIR|FILE` lists what was lost, and --revoke "
    "repeats the restrictions\n";

}}  // namespace keyledger::tools
