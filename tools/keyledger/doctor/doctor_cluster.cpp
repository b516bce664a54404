#include "tools/keyledger/doctor/doctor_cluster.hpp"

#include "http/text/json_build.hpp"
#include "replication/commit/old_format.hpp"
#include "replication/disk/disk_level.hpp"
#include "tools/keyledger/api/api_failure.hpp"
#include "tools/keyledger/commands/cluster_view.hpp"
#include "tools/keyledger/commands/link_advice.hpp"
#include "tools/keyledger/datadir/living_cluster.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

using std::chrono::milliseconds;

constexpr int voters_to_lose_one = 3;
constexpr std::chrono::minutes silence_long{10};

constexpr std::string_view how_to_recover =
    "if a majority is permanently lost, stop all remaining nodes, including edges, then run "
    "`keyledger recover --data DIR --force-new-cluster` on the one with the most events";
constexpr std::string_view how_to_free_space =
    "free some space there, or enlarge the disk; the node notices it by itself";
constexpr std::string_view how_to_end_stall =
    "check the disk or its volume, and the kernel's log; the node goes on by itself when the write "
    "ends. Then repeat the changes that got no answer";

struct Cause {
    std::string_view reason;  // as /readyz has it
    std::string_view what, advice;
};

// `no_majority` is said with numbers.
constexpr std::array<Cause, 13> causes{{
    {"starting", "it is starting", "wait; its log shows the progress"},
    {"stopping", "it is shutting down", "start it again"},
    {"quarantined", "it is in quarantine: its ledger does not match the signed checkpoint",
     "find the reason in its log, then restore the correct files or a backup"},
    {"other_ledger", "it has a ledger of its own, but its `join` leads to another one",
     stray_node_advice},
    {"not_a_member", "it was removed from its cluster",
     "stop it and use another node; it can only rejoin as a new node, with an empty data directory "
     "and `serve --join`"},
    {"disk_stalled", "its disk has stalled", how_to_end_stall},
    {"clock_off",
     "its clock is wrong, or those of most voters are: it answers no checks, and can't lead",
     "compare them with a clock that you trust, and correct the wrong ones (`chronyc makestep`); "
     "within seconds the node answers checks again"},
    {"cut_off", "it can't reach any voter: it is cut off, but the others may be fine",
     "repair the network between them, and it catches up on its own; don't remove it. Use another "
     "node meanwhile. If all nodes have new addresses, set them with `serve --peer-at`"},
    {"no_leader", "a majority is running, but there is no leader yet",
     "wait a few seconds; if this continues, a node may be hanging: check the clocks, disks and "
     "logs of all nodes"},
    {"leader_unreachable", "the leader can't be reached from here",
     "repair the network between the two"},
    {"old_format", "its leader keeps the ledger in a format that this version doesn't write",
     old_format_advice},
    {"too_slow", "it, or its link to the leader, is too slow for a read lease",
     "check its network, disk and load; it answers again once it has kept up for 30 seconds at "
     "most. If it is just far away, raise edges.slow_after on the voters"},
    {"catching_up", "it is catching up with the others",
     "wait a few seconds; if this continues, check its network and disk"},
}};

// What a program of before has to say, which names no reason.
std::string_view reason_in(const JsonValue& checks) {
    const auto is_false = [&checks](std::string_view name) {
        const JsonValue* const member = checks.find(name);
        return member && member->kind == JsonKind::boolean && !member->truth;
    };
    if (is_false("started")) return "starting";
    if (is_false("ledgerWhole")) return "quarantined";
    return is_false("serving") ? "stopping" : "";
}

std::string voters_text(std::uint64_t reached, std::uint64_t voters) {
    return "it can reach only " + std::to_string(reached) + " of " + std::to_string(voters) +
           " voters";
}

Finding judge_not_ready(const JsonValue& answer) {
    Finding finding{Health::fail, "server", "not ready", {}};
    const JsonValue* const checks = answer.find("checks");
    std::string reason = text_at(answer, "reason");
    if (reason.empty() && checks) reason = reason_in(*checks);
    if (reason == "no_majority") {
        finding.what += ": " + voters_text(number_at(answer, "votersReached").value_or(0),
                                           number_at(answer, "voters").value_or(0));
        finding.advice = "start the other nodes, or repair the network between them; " +
                         std::string(how_to_recover);
        return finding;
    }
    const auto cause = std::ranges::find(causes, reason, &Cause::reason);
    if (cause == causes.end()) {
        finding.what += ": it has no read lease";
        finding.advice = "check its log, its clock, the other nodes and the network between them";
        return finding;
    }
    finding.what += ": " + std::string(cause->what);
    finding.advice = cause->advice;
    return finding;
}

std::string problem_text(const JsonValue& node) {
    const std::string problem = text_at(node, "linkProblem");
    return problem.empty() ? "" : ": " + problem;
}

bool votes(const JsonValue& node) {
    return text_at(node, "role") != "learner";
}

// Most nodes that fall silent come back, and one that was removed can't.
Finding judge_silence(const JsonValue& cluster, const JsonValue& node) {
    const std::string id = text_at(node, "id");
    const milliseconds silent(number_at(node, "silentMs").value_or(0));
    Finding finding{Health::warn, "cluster",
                    "node " + id + " at " + text_at(node, "api") + " does not respond",
                    advice_for_link(cluster, node)};
    if (silent.count() > 0) finding.what += " (silent for " + length_text(silent) + ")";
    finding.what += problem_text(node);
    const std::string replace = "run `keyledger cluster replace " + id + " NEW`";
    const bool has_spare =
        votes(node) && std::ranges::count_if(items_at(cluster, "nodes"), votes) % 2 == 0;
    if (finding.advice.find("cluster replace") != finding.advice.npos) return finding;
    if (has_spare)
        finding.advice += ". If a new node was added in its place, " + replace;
    else if (silent >= silence_long)
        finding.advice += ". If it is permanently lost, add another node, then " + replace;
    return finding;
}

std::optional<Finding> judge_node_disk(const JsonValue& node) {
    const std::string problem = disk_problem(node);
    if (problem.empty()) return {};
    const std::string api = text_at(node, "api");  // a single node has none
    return Finding{Health::fail, "cluster",
                   "the disk of node " + text_at(node, "id") + (api.empty() ? "" : " at " + api) +
                       " is " + problem,
                   std::string(is_disk_stalled(node) ? how_to_end_stall : how_to_free_space)};
}

// As a node sees it that hears of no leader, and answers for itself.
std::vector<Finding> judge_leaderless(const JsonValue& cluster) {
    const std::vector<JsonValue>& nodes = items_at(cluster, "nodes");
    const std::string self = text_at(cluster, "self");
    const auto is_reached = [](const JsonValue& node) {
        return text_at(node, "linkProblem").empty();
    };
    const auto voters = std::ranges::count_if(nodes, votes);
    const auto reached = std::ranges::count_if(
        nodes, [&](const JsonValue& node) { return votes(node) && is_reached(node); });
    const JsonValue* const own = member_of(cluster, self);
    const bool is_cut_off = own && !votes(*own) && reached == 0;
    Finding whole{Health::fail, "cluster", "no leader, so nothing can be changed",
                  "start the nodes that are down: a majority of the voters must be running. If "
                  "they are running at new addresses, set these with `serve --peer-at`; only if "
                  "they are permanently lost, use `keyledger recover`"};
    if (reached == voters)
        whole.advice =
            "all voters are running: wait a few seconds, then check their disks and clocks";
    // A recovery here would make a third ledger, and more nodes would bring the old one back.
    const bool is_second_ledger = sees_other_ledger(cluster);
    if (is_second_ledger) whole.advice = "don't recover it: " + how_to_end_second_ledger();
    if (is_cut_off) {
        whole.what = "node " + self + " is cut off, so it does not know whether there is a leader";
        whole.advice = "repair its network; the nodes below know the state of the cluster";
    } else if (2 * reached <= voters) {
        whole.what += "; " + voters_text(static_cast<std::uint64_t>(reached),
                                         static_cast<std::uint64_t>(voters));
    }
    std::vector<Finding> findings{std::move(whole)};
    for (const JsonValue& node : nodes) {
        if (auto disk = is_reached(node) ? judge_node_disk(node) : std::nullopt)
            findings.push_back(std::move(*disk));
        if (text_at(node, "id") == self || is_reached(node)) continue;
        const std::string api = text_at(node, "api"), problem = text_at(node, "linkProblem");
        std::string advice = advice_for_link(cluster, node);
        if (is_cut_off)
            advice = "ask that node: `keyledger cluster status --url " + api + "`";
        else if (is_second_ledger)
            advice = problem.find("other_cluster") == problem.npos
                         ? "don't start it until you know which ledger to keep"
                         : "it runs the other ledger";
        findings.push_back({Health::warn, "cluster",
                            "node " + text_at(node, "id") + " at " + api + " (peers: " +
                                text_at(node, "peer") + ") can't be reached" + problem_text(node),
                            std::move(advice)});
    }
    return findings;
}

}  // namespace

bool has_clock_off(const HttpAnswer& answer) {
    const auto document = parse_answer(answer.body);
    return document && text_at(*document, "reason") == "clock_off";
}

std::optional<Finding> look_for_other_ledger(std::string_view metrics) {
    constexpr std::string_view name = "\nkeyledger_cluster_other_ledger{";
    const std::size_t at = metrics.find(name);
    if (at == metrics.npos) return {};
    const std::string_view labels =
        metrics.substr(at + name.size(), metrics.find('}', at) - at - name.size());
    const auto label = [labels](const std::string& of) {
        const std::size_t begin = labels.find(of + "=\"");
        if (begin == labels.npos) return std::string();
        const std::string_view rest = labels.substr(begin + of.size() + 2);
        return std::string(rest.substr(0, rest.find('"')));
    };
    const std::string peer = label("peer");
    return Finding{Health::warn, "cluster",
                   "node " + label("node") + (peer.empty() ? "" : " at " + peer) +
                       " connects to this one, but runs another ledger",
                   how_to_end_second_ledger()};
}

std::optional<Finding> judge_oldest_write(milliseconds age) {
    if (age < disk_stalled_after) return {};
    return Finding{Health::fail, "disk, server",
                   "a write has been unfinished for " + length_text(age),
                   std::string(how_to_end_stall)};
}

std::vector<Finding> look_for_lost_witnesses(std::string_view metrics) {
    constexpr std::string_view name = "\nkeyledger_witness_up_to_date{witness=\"";
    constexpr std::string_view is_lost = "\"} 0";
    std::vector<Finding> found;
    for (std::size_t at = 0; (at = metrics.find(name, at)) != metrics.npos;) {
        at += name.size();
        const std::string_view line = metrics.substr(at, metrics.find('\n', at) - at);
        if (!line.ends_with(is_lost)) continue;
        const std::string witness(line.substr(0, line.size() - is_lost.size()));
        found.push_back({Health::warn, "witness", witness + " doesn't sign checkpoints",
                         "look for witness_away in the server's log"});
    }
    return found;
}

bool sees_other_ledger(const JsonValue& cluster) {
    return std::ranges::any_of(items_at(cluster, "nodes"), [](const JsonValue& node) {
        return text_at(node, "linkProblem").find("other_cluster") != std::string::npos;
    });
}

Finding judge_readiness(const HttpAnswer& answer) {
    if (answer.status == 0) {
        const std::string problem = failure_lines(answer).front();
        // The system takes connections for a process that stands still.
        if (problem.ends_with("timed out"))
            return {
                Health::fail, "server",
                "it does not respond: the process or its machine is hanging (" + problem + ")",
                "in a cluster, the other nodes continue: remove it from the load balancer, and "
                "check its disk and memory; then resume it, or use `kill -9` and start it again"};
        if (problem.find("certificate has expired") != problem.npos ||
            problem.find("certificate is not valid yet") != problem.npos)
            return {Health::fail, "server", problem,
                    "check the clock first; then renew the certificate, and run systemctl reload "
                    "keyledger there"};
        if (problem.find("its certificate is") != problem.npos)
            return {Health::fail, "server", problem,
                    "it is running: use the --url that its certificate names, or the --ca that "
                    "signed it; or install a certificate for this address, and run systemctl "
                    "reload keyledger there"};
        if (problem.find("can't be read") != problem.npos)
            return {Health::fail, "server", problem, "correct --ca or KEYLEDGER_CA"};
        return {Health::fail, "server", problem,
                "start the server, or use another --url (or --ca)"};
    }
    if (answer.header("X-Ledger-Seq").empty()) {
        return {Health::fail, "server", "the program at this address is not keyledger",
                "set --url to the address of the keyledger server"};
    }
    if (answer.status == 200) return {Health::ok, "server", "ready", {}};
    if (answer.status == 503)
        return judge_not_ready(parse_answer(answer.body).value_or(JsonValue{}));
    return {Health::fail, "server", failure_lines(answer).front(),
            "start the server, or use another --url (or --ca)"};
}

std::vector<Finding> judge_cluster(const JsonValue& cluster, const ClockEvidence& clocks) {
    const std::vector<JsonValue>& nodes = items_at(cluster, "nodes");
    const std::string leader = text_at(cluster, "leader");
    if (!has_member(cluster)) {
        return {{Health::fail, "cluster", "this node was removed from its cluster",
                 "stop it and use another node; it can only rejoin as a new node, with an empty "
                 "data directory and `serve --join`"}};
    }
    if (leader.empty()) return judge_leaderless(cluster);
    std::vector<Finding> findings{
        {Health::ok,
         "cluster",
         grouped(nodes.size()) + (nodes.size() == 1 ? " node" : " nodes") + ", leader " + leader,
         {}}};
    const auto voters = std::ranges::count_if(nodes, votes);
    if (nodes.size() > 1 && voters < voters_to_lose_one) {
        findings.push_back(
            {Health::warn, "cluster",
             "voters: " + std::to_string(voters) + "; if one fails, nothing can be changed",
             "add voters until there are three; three can lose one"});
    }
    for (const JsonValue& node : nodes) {
        if (auto disk = judge_node_disk(node)) findings.push_back(std::move(*disk));
        const JsonValue* const live = node.find("live");
        if (auto clock = judge_node_clock(cluster, node, clocks)) {
            findings.push_back(std::move(*clock));
        } else if (is_disk_stalled(node) && text_at(node, "linkProblem").empty()) {
            continue;  // it runs, and its disk is why it is silent or behind
        } else if (live && !live->truth) {
            findings.push_back(judge_silence(cluster, node));
        } else if (has_lag(node)) {
            findings.push_back(
                {Health::warn, "cluster",
                 "node " + text_at(node, "id") + " is " +
                     length_text(milliseconds(number_at(node, "lagMs").value_or(0))) + " behind",
                 "check its disk and network"});
        }
    }
    return findings;
}

}}  // namespace keyledger::tools
