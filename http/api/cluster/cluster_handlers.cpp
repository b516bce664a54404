#include "http/api/cluster/cluster_handlers.hpp"

#include "http/api/cluster/node_body.hpp"
#include "http/requests/query.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/decide/decide_nodes.hpp"
#include "replication/cluster/cluster.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// For another node to catch up, and take over.
constexpr Duration transfer_deadline = std::chrono::seconds(5);
// For a node that was removed to have left.
constexpr Duration leaving_deadline = std::chrono::seconds(5);
constexpr Duration between_looks = std::chrono::milliseconds(20);
// For who began to lead just now to have heard of the others.
constexpr Duration hearing_deadline = std::chrono::seconds(1);

// 64 bits, which a JSON number would not keep everywhere.
std::optional<std::string> id_text(NodeId node) {
    if (node == no_node) return {};
    return std::to_string(static_cast<std::uint64_t>(node));
}

std::optional<std::int64_t> milliseconds_of(const std::optional<Duration>& time) {
    return time ? std::optional(time->count()) : std::nullopt;
}

std::optional<std::string> text_or_null(const std::string& text) {
    return text.empty() ? std::nullopt : std::optional(text);
}

// Without a leader, nobody hears of all nodes: then it is those that this one is linked to.
bool is_live(const ClusterNode& node, const ClusterStatus& cluster) {
    return node.live || (cluster.leader == no_node && node.is_linked);
}

void write_disk(JsonWriter& writer, const DiskSpace& disk) {
    if (disk.size_bytes == 0) {
        writer.value(nullptr);
        return;
    }
    writer.begin_object()
        .field("freeBytes", disk.free_bytes)
        .field("sizeBytes", disk.size_bytes)
        .field("level", to_text(disk.level))
        .field("oldestWriteSeconds",
               std::chrono::floor<std::chrono::seconds>(disk.oldest_write).count())
        .end_object();
}

void write_node(JsonWriter& writer, const ClusterNode& node, bool live, Timestamp now) {
    const NodeReport report = node.report.value_or(NodeReport{});
    std::optional<Timestamp> last_contact;
    if (node.since_contact) last_contact = now - *node.since_contact;
    writer.begin_object()
        .field("id", id_text(node.node))
        .field("role", to_text(node.role))
        .field("edge", node.edge)
        .field("api", node.api)
        .field("peer", node.peer)
        .field("format", node.format)
        .field("appliedSeq", node.applied_seq)
        .field("lagMs", milliseconds_of(node.lag))
        .field("live", live)
        .field("silentMs", milliseconds_of(node.silent))
        .field("clockAheadMs", milliseconds_of(node.clock_ahead))
        .field("linkProblem", text_or_null(node.link_problem))
        .field("version", text_or_null(report.version))
        .field("certificateExpiresAt", report.certificate_ends)
        .field("lastContactAt", last_contact)
        .key("disk");
    write_disk(writer, report.disk);
    writer.end_object();
}

// Raft's learners follow the ledger a moment later, but whoever added or removed a node expects to
// see that at once. A node that is removed just after it was added may even become a learner after
// its removal was confirmed. A voter stays listed for as long as it votes.
ClusterStatus with_recorded_learners(ClusterStatus cluster, const Tables& tables) {
    const auto recorded = tables.nodes();
    std::erase_if(cluster.nodes, [&recorded](const ClusterNode& node) {
        const auto known = recorded->find(static_cast<std::uint64_t>(node.node));
        return node.role == NodeRole::learner && known != recorded->end() && known->second.removed;
    });
    if (cluster.leader != cluster.self) return cluster;
    for (const auto& [id, added] : *recorded) {
        const auto listed = std::ranges::find(cluster.nodes, NodeId{id}, &ClusterNode::node);
        if (added.removed || listed != cluster.nodes.end()) continue;
        cluster.nodes.push_back({.node = NodeId{id},
                                 .role = NodeRole::learner,
                                 .edge = added.edge,
                                 .api = added.api,
                                 .peer = added.peer,
                                 .format = tables.formats()->of(id),
                                 .link_problem = {}});
    }
    return cluster;
}

// `self` is the node that the client asked, whichever one tells of the cluster.
Responded answer_cluster(Exchange& exchange, const Tables& tables, int status) {
    const ClusterStatus cluster = with_recorded_learners(exchange.cluster->status(), tables);
    const Timestamp now = system_clock().now();
    const NodeId passed_by{exchange.request.passed_by};
    const NodeId asked = passed_by == no_node ? cluster.self : passed_by;
    const auto nodes = tables.nodes();
    const auto named = nodes->find(static_cast<std::uint64_t>(asked));
    const bool removed = named != nodes->end() && named->second.removed;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object()
        .field("clusterId", cluster.cluster_id)
        .field("term", cluster.term)
        .field("format", cluster.format)
        .field("leader", id_text(cluster.leader))
        .field("self", id_text(asked))
        .field("member", cluster.is_member && !removed)
        .key("nodes")
        .begin_array();
    std::optional<Timestamp> newest_backup;
    for (const ClusterNode& node : cluster.nodes) {
        write_node(writer, node, is_live(node, cluster), now);
        if (node.report) newest_backup = std::max(newest_backup, node.report->newest_backup);
    }
    writer.end_array();
    if (const auto formats = tables.formats(); formats->records_requests())
        writer.field("requestsSince", formats->requests_since.time);
    writer.field("newestBackupAt", newest_backup).end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    return answer_json(exchange, status, std::move(body));
}

bool is_member(const Cluster& cluster, NodeId node) {
    const ClusterStatus status = cluster.status();
    return std::ranges::find(status.nodes, node, &ClusterNode::node) != status.nodes.end();
}

// The cluster without the node, or else that error. Of two nodes that vote both must agree that one
// leaves: who stops that one too early stops both. So the answer waits for it.
asio::awaitable<Handled> answer_when_left(Exchange& exchange, const Tables& tables, NodeId node,
                                          ApiError otherwise) {
    asio::steady_timer pause(co_await asio::this_coro::executor);
    for (Duration waited{0}; waited < leaving_deadline; waited += between_looks) {
        if (!is_member(*exchange.cluster, node)) co_return answer_cluster(exchange, tables, 200);
        pause.expires_after(between_looks);
        co_await pause.async_wait(asio::use_awaitable);
    }
    co_return otherwise;
}

std::vector<SeenVoter> voters_in(const ClusterStatus& cluster) {
    std::vector<SeenVoter> voters;
    for (const ClusterNode& node : cluster.nodes) {
        if (node.role == NodeRole::learner) continue;
        voters.push_back(
            {static_cast<std::uint64_t>(node.node), node.live || node.node == cluster.self});
    }
    return voters;
}

// Who votes, once that is enough to spare the node, or as it is after a while.
asio::awaitable<std::vector<SeenVoter>> look_for_voters(const Cluster& cluster,
                                                        const Tables& tables, std::uint64_t node) {
    asio::steady_timer pause(co_await asio::this_coro::executor);
    std::vector<SeenVoter> voters = voters_in(cluster.status());
    for (Duration waited{0}; waited < hearing_deadline; waited += between_looks) {
        if (can_decide_without(node, voters, *tables.nodes())) break;
        pause.expires_after(between_looks);
        co_await pause.async_wait(asio::use_awaitable);
        voters = voters_in(cluster.status());
    }
    // Who leads no more hears of nobody, and decides nothing either.
    if (!cluster.leads()) voters.clear();
    co_return voters;
}

}  // namespace

OrProblem<void> is_in_cluster(const Exchange& exchange) {
    if (!exchange.cluster) return ApiError::unavailable;
    return {};
}

void show_cluster(AdminDoor& door, Exchange& exchange) {
    const ReadLease lease = exchange.cluster->read_lease();
    if (!exchange.cluster->is_current(lease)) mark_stale(exchange, exchange.cluster->age(lease));
    answer_cluster(exchange, door.tables(), 200);
}

ChangeOrProblem add_node(AdminDoor& door, Exchange& exchange) {
    AddNodeBody body = TRY(parse_add_node(exchange.request.body));
    const auto answer = [&door, &exchange](const Receipt&) {
        return answer_cluster(exchange, door.tables(), 201);
    };
    return AdminChange{.command = AddNode{std::move(body.added), body.format},
                       .remarks = std::move(body.remarks),
                       .answer = answer};
}

asio::awaitable<Handled> remove_node(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    const std::optional<std::uint64_t> node = parse_node_id(exchange.captures.front());
    if (!node) co_return Rejection{Refusal::node_not_found};
    Parsed<Remarks> remarks = parse_remarks(exchange.request.body);
    if (!remarks) co_return remarks.faults();
    std::vector<SeenVoter> voters =
        co_await look_for_voters(*exchange.cluster, door.tables(), *node);
    Command command = RemoveNode{*node, std::move(voters)};
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(*remarks));
    // What the ledger has removed may be a member still: then this call is a repeated one.
    const bool repeated = !receipt && is_refusal(receipt.error(), Refusal::node_not_found) &&
                          is_member(*exchange.cluster, NodeId{*node});
    if (!receipt && !repeated) co_return receipt.error();
    co_return co_await answer_when_left(exchange, door.tables(), NodeId{*node},
                                        ApiError::node_still_votes);
}

asio::awaitable<Handled> await_node_removal(AdminDoor& door, Exchange& exchange) {
    const std::optional<std::uint64_t> node = parse_node_id(exchange.captures.front());
    if (!node) co_return Rejection{Refusal::node_not_found};
    co_return co_await answer_when_left(exchange, door.tables(), NodeId{*node},
                                        ApiError::outcome_unknown);
}

asio::awaitable<Handled> transfer_leadership(AdminDoor& door, Exchange& exchange) {
    const Parsed<std::optional<std::uint64_t>> to = parse_transfer(exchange.request.body);
    if (!to) co_return to.faults();
    const NodeId next{(*to).value_or(0)};
    switch (co_await exchange.cluster->transfer(next, transfer_deadline)) {
        case Transferred::done:
            co_return answer_cluster(exchange, door.tables(), 200);
        case Transferred::unknown_node:
            co_return ApiError::no_such_voter;
        case Transferred::clock_off:
            co_return ApiError::clock_off;
        case Transferred::not_leading:
        case Transferred::too_late:
            break;
    }
    co_return ApiError::unavailable;
}

ChangeOrProblem upgrade_format(AdminDoor& door, Exchange& exchange) {
    FormatUpgradeBody asked = TRY(parse_format_upgrade(exchange.request.body));
    const auto answer = [&door, &exchange](const Receipt&) {
        const auto formats = door.tables().formats();
        std::string body;
        JsonWriter(body)
            .begin_object()
            .field("format", formats->agreed)
            .field("since", formats->requests_since.time)
            .field("sinceSeq", formats->requests_since.seq)
            .end_object();
        return answer_json(exchange, 200, std::move(body));
    };
    return AdminChange{
        .command = std::move(asked.command), .remarks = std::move(asked.remarks), .answer = answer};
}

}}  // namespace keyledger::http
