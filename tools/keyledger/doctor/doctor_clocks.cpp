#include "tools/keyledger/doctor/doctor_clocks.hpp"

#include "http/text/json_build.hpp"
#include "replication/cluster/way_back.hpp"
#include "tools/keyledger/commands/cluster_view.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <string>

namespace keyledger { inline namespace tools {
namespace {

using std::chrono::milliseconds;

// Whether another clock agrees with an outvoted node, and not with the leader. Both arguments are
// relative to the leader's clock.
bool sides_with_node(milliseconds other, milliseconds node) {
    const auto is_small = [](milliseconds gap) {
        return judge_clock({}, gap).health == Health::ok;
    };
    return is_small(other - node) && !is_small(other);
}

std::string nodes_with_leaders_time(const JsonValue& cluster) {
    std::string names;
    for (const JsonValue& node : items_at(cluster, "nodes")) {
        const JsonValue* const ahead = node.find("clockAheadMs");
        const bool agrees =
            ahead != nullptr && ahead->kind == JsonKind::number && !clock_skew(node);
        if (!agrees && text_at(node, "id") != text_at(cluster, "leader")) continue;
        names += names.empty() ? "node " : ", node ";
        names += text_at(node, "id") + " at " + text_at(node, "api");
    }
    return names;
}

// Zero if it is unknown.
milliseconds machine_ahead_of_leader(const JsonValue& cluster, const ClockEvidence& evidence) {
    const JsonValue* const server = member_of(cluster, text_at(cluster, "self"));
    if (server == nullptr || !evidence.server_ahead) return {};
    return clock_skew(*server).value_or(milliseconds(0)) - *evidence.server_ahead;
}

}  // namespace

std::optional<Finding> judge_node_clock(const JsonValue& cluster, const JsonValue& node,
                                        const ClockEvidence& evidence) {
    const auto ahead = clock_skew(node);
    if (!ahead) return {};
    const std::string name = "node " + text_at(node, "id") + " at " + text_at(node, "api");
    const std::string length = length_text(std::chrono::abs(*ahead));
    const bool is_ahead = ahead->count() > 0;
    Finding finding{Health::fail, "cluster", {}, {}};
    if (sides_with_node(-evidence.majority_jump, *ahead)) {
        finding.what = "the clocks of most voters jumped " + length +
                       (is_ahead ? " back" : " ahead") + ", and outvote " + name +
                       ", whose clock did not";
        finding.advice = "unless the jump was a correction";
    } else if (sides_with_node(machine_ahead_of_leader(cluster, evidence), *ahead)) {
        finding.what = "the clocks of most voters are " + length +
                       (is_ahead ? " behind" : " ahead of") + " this machine's, and outvote " +
                       name + ", which agrees with it";
        finding.advice = "if this machine's clock is wrong, correct that node's; if it is right";
    } else {
        finding.what = "the clock of " + name + " is " + length + (is_ahead ? " ahead" : " behind");
        finding.advice =
            "correct it there (`chronyc makestep`); within seconds the node answers checks again, "
            "and can lead. If a clock that you trust agrees with it";
    }
    finding.what += ": it answers no checks";
    finding.advice += ", run `chronyc makestep` on " + nodes_with_leaders_time(cluster);
    return finding;
}

Finding judge_held_jump(milliseconds jump) {
    return {Health::fail, "clock, ledger",
            "the server's clock jumped " + length_text(jump) +
                " ahead, and the ledger has not followed it",
            std::string(held_jump_advice)};
}

}}  // namespace keyledger::tools
