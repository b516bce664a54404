#include "http/metrics_page.hpp"

#include "http/responses/check_counts.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/version.hpp"
#include "ledger/rules/node_formats.hpp"
#include "replication/cluster/cluster.hpp"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;

class MetricsPage {
public:
    void counter(std::string name, std::string help, double value) {
        add(std::move(name), std::move(help), MetricType::Counter, value);
    }
    void gauge(std::string name, std::string help, double value) {
        add(std::move(name), std::move(help), MetricType::Gauge, value);
    }
    MetricFamily& family(std::string name, std::string help, MetricType type) {
        MetricFamily& family = families_.emplace_back();
        family.name = std::move(name);
        family.help = std::move(help);
        family.type = type;
        return family;
    }
    std::string text() const { return prometheus::TextSerializer().Serialize(families_); }

private:
    void add(std::string name, std::string help, MetricType type, double value) {
        MetricFamily& added = family(std::move(name), std::move(help), type);
        ClientMetric& metric = added.metric.emplace_back();
        (type == MetricType::Counter ? metric.counter.value : metric.gauge.value) = value;
    }
    std::vector<MetricFamily> families_;
};

void add_checks(MetricsPage& page, const Checker& checker) {
    MetricFamily& family = page.family("keyledger_checks_total",
                                       "Number of key checks, by outcome.", MetricType::Counter);
    for (std::size_t i = 0; i < outcomes_count; ++i) {
        const auto outcome = static_cast<Outcome>(i);
        ClientMetric& metric = family.metric.emplace_back();
        metric.label.push_back({"outcome", std::string(to_text(outcome))});
        metric.counter.value = static_cast<double>(checker.outcome_count(outcome));
    }
    page.counter("keyledger_checks_refused_total",
                 "Number of checks that got 503, apart from declined ones.",
                 static_cast<double>(check_counts.refused.load()));
    page.counter("keyledger_checks_declined_total",
                 "Number of checks that required a current answer and got not_current.",
                 static_cast<double>(check_counts.declined.load()));
    page.counter("keyledger_checks_late_total",
                 "Number of checks that waited over half a second, usually for the leader.",
                 static_cast<double>(check_counts.late.load()));
    page.counter("keyledger_checks_stale_total",
                 "Number of checks that were answered without a read lease, and may be wrong.",
                 static_cast<double>(check_counts.stale.load()));
    page.counter("keyledger_overdraft_misses_total",
                 "Number of checks that needed the leader because this node's overdraft was spent "
                 "or too small, or the balance was uncertain.",
                 static_cast<double>(checker.overdraft_misses()));
}

void add_labelled(MetricFamily& family, std::string label, std::string value, double number) {
    ClientMetric& metric = family.metric.emplace_back();
    metric.label.push_back({std::move(label), std::move(value)});
    metric.gauge.value = number;
}

// What only the node that leads knows of the others: elsewhere there is no line for them, so that
// none looks dead. A node is a label, since there are few.
void add_followers(MetricsPage& page, const ClusterStatus& cluster) {
    MetricFamily& live = page.family(
        "keyledger_cluster_node_live",
        "1 if the node has responded to the leader recently. Reported by the leader only.",
        MetricType::Gauge);
    for (const ClusterNode& node : cluster.nodes) {
        const std::string id = std::to_string(static_cast<std::uint64_t>(node.node));
        add_labelled(live, "node", id, node.live ? 1 : 0);
    }
    MetricFamily& lag =
        page.family("keyledger_cluster_lag_seconds",
                    "Replication lag behind the leader, in seconds. Reported by the leader only.",
                    MetricType::Gauge);
    for (const ClusterNode& node : cluster.nodes) {
        if (!node.lag) continue;
        const std::string id = std::to_string(static_cast<std::uint64_t>(node.node));
        add_labelled(lag, "node", id, std::chrono::duration<double>(*node.lag).count());
    }
}

void add_cluster(MetricsPage& page, const Cluster& cluster) {
    const ClusterStatus status = cluster.status();
    const bool leads = cluster.leads();
    page.gauge("keyledger_cluster_term", "Current Raft term. Each election starts a new one.",
               static_cast<double>(status.term));
    page.gauge("keyledger_cluster_leader", "1 if this node is the leader.", leads ? 1 : 0);
    page.gauge("keyledger_cluster_current",
               "1 if this node's data is up to date enough to check keys. If 0, it refuses checks.",
               cluster.is_current() ? 1 : 0);
    MetricFamily& nodes = page.family(
        "keyledger_cluster_nodes",
        "Number of cluster nodes, by role. Edges and nodes that are still joining are learners.",
        MetricType::Gauge);
    for (const NodeRole role : {NodeRole::leader, NodeRole::follower, NodeRole::learner}) {
        const auto count = std::ranges::count(status.nodes, role, &ClusterNode::role);
        add_labelled(nodes, "role", std::string(to_text(role)), static_cast<double>(count));
    }
    page.counter("keyledger_cluster_states_sent_total",
                 "Number of full copies of the ledger that this node sent to nodes too far behind "
                 "to catch up otherwise.",
                 static_cast<double>(status.states_sent));
    page.counter("keyledger_cluster_states_taken_total",
                 "Number of full copies of the ledger that this node received because it was too "
                 "far behind.",
                 static_cast<double>(status.states_taken));
    if (status.stranger) {
        ClientMetric& metric =
            page.family(
                    "keyledger_cluster_other_ledger",
                    "1 if a node of another ledger connects to this one: two ledgers are running.",
                    MetricType::Gauge)
                .metric.emplace_back();
        const auto node = static_cast<std::uint64_t>(status.stranger->node);
        metric.label = {{"node", std::to_string(node)}, {"peer", status.stranger->peer}};
        metric.gauge.value = 1;
    }
    if (leads) add_followers(page, status);
}

// Alert on it: `keyledger_certificate_end_timestamp_seconds - time() < 30 * 86400`.
void add_certificates(MetricsPage& page, const std::vector<CertificateInUse>& certificates) {
    if (certificates.empty()) return;
    MetricFamily& family = page.family(
        "keyledger_certificate_end_timestamp_seconds",
        "Expiry time of each certificate in use, in seconds since 1970.", MetricType::Gauge);
    for (const CertificateInUse& certificate : certificates) {
        ClientMetric& metric = family.metric.emplace_back();
        metric.label = {{"use", std::string(to_text(certificate.use))},
                        {"subject", certificate.subject},
                        {"serial", certificate.serial}};
        metric.gauge.value = static_cast<double>(certificate.ends.time_since_epoch().count());
    }
}

void add_witnesses(MetricsPage& page, const std::vector<WitnessState>& witnesses) {
    if (witnesses.empty()) return;
    MetricFamily& up_to_date = page.family(
        "keyledger_witness_up_to_date",
        "1 if the outside witness signs checkpoints, 0 if it is away or refuses them. Reported by "
        "the leader only.",
        MetricType::Gauge);
    for (const WitnessState& witness : witnesses)
        add_labelled(up_to_date, "witness", witness.name, witness.is_up_to_date ? 1 : 0);
    MetricFamily& signed_at =
        page.family("keyledger_witness_last_success_timestamp_seconds",
                    "When the outside witness last signed a checkpoint, in seconds since 1970.",
                    MetricType::Gauge);
    for (const WitnessState& witness : witnesses) {
        if (!witness.signed_at) continue;
        const std::chrono::duration<double> since_1970 = witness.signed_at->time_since_epoch();
        add_labelled(signed_at, "witness", witness.name, since_1970.count());
    }
    MetricFamily& failures =
        page.family("keyledger_witness_failures_total",
                    "Number of attempts to have a checkpoint signed by the outside witness that "
                    "failed.",
                    MetricType::Counter);
    for (const WitnessState& witness : witnesses) {
        ClientMetric& metric = failures.metric.emplace_back();
        metric.label.push_back({"witness", witness.name});
        metric.counter.value = static_cast<double>(witness.failures);
    }
}

template <class Times>
void add_times(MetricsPage& page, std::string name, std::string help, const Times& times) {
    MetricFamily& family = page.family(std::move(name), std::move(help), MetricType::Histogram);
    auto& histogram = family.metric.emplace_back().histogram;
    for (std::size_t i = 0; i <= Times::bounds.size(); ++i) {
        histogram.sample_count += times.count(i);
        const double bound = i < Times::bounds.size()
                                 ? std::chrono::duration<double>(Times::bounds[i]).count()
                                 : std::numeric_limits<double>::infinity();
        histogram.bucket.push_back({histogram.sample_count, bound});
    }
    histogram.sample_sum = std::chrono::duration<double>(times.sum()).count();
}

void add_light_edges(MetricsPage& page, const Cluster& cluster, const Edges& edges) {
    if (!cluster.leads() || edges.groups.empty()) return;
    std::map<std::pair<EdgeGroupId, EdgeState>, double> counts;
    for (const auto& [edge, status] : cluster.edge_statuses())
        ++counts[{status.group, status.state}];
    MetricFamily& family = page.family(
        "keyledger_edges", "Number of light edges by group and state. Reported by the leader only.",
        MetricType::Gauge);
    for (const auto& [id, group] : edges.groups) {
        for (const EdgeState state : {EdgeState::current, EdgeState::slow, EdgeState::silent}) {
            add_labelled(family, "group", group.name, counts[{id, state}]);
            family.metric.back().label.push_back({"state", std::string(to_text(state))});
        }
    }
}

void add_waiting_checks(MetricsPage& page, std::size_t checks) {
    page.gauge("keyledger_checks_waiting",
               "Number of checks waiting for a commit. At limits.queue_max, further ones get 503 "
               "at once.",
               static_cast<double>(checks));
}

void add_disk(MetricsPage& page, const MetricsSources& sources) {
    const DiskSpace& disk = sources.disk;
    page.gauge("keyledger_oldest_write_seconds",
               "Age of the ledger's oldest unfinished write or sync, in seconds.",
               std::chrono::duration<double>(disk.oldest_write).count());
    page.gauge("keyledger_last_sync_seconds",
               "Time that the ledger's latest sync took, in seconds.",
               std::chrono::duration<double>(sources.last_sync).count());
    if (disk.size_bytes == 0) return;
    page.gauge("keyledger_disk_free_bytes",
               "Free space on the disk of the data directory, in bytes.",
               static_cast<double>(disk.free_bytes));
    page.gauge("keyledger_disk_level",
               "0 if there is enough space, 1 if no new keys can be created, 2 if the disk is full "
               "except for a reserve.",
               static_cast<double>(std::min(disk.level, DiskLevel::critical)));
    if (sources.disk_full_in)
        page.gauge(
            "keyledger_disk_full_seconds",
            "Estimated time until the disk is full, in seconds, at the rate of the last day. "
            "Missing if the free space doesn't shrink, and in the first hour after a start.",
            static_cast<double>(sources.disk_full_in->count()));
}

void add_backup(MetricsPage& page, const MetricsSources& sources) {
    const std::chrono::duration<double> interval = sources.backup_interval;
    page.gauge("keyledger_backup_interval_seconds",
               "The --every of the last confirmed backup. 0 if it had none.", interval.count());
    const std::chrono::duration<double> time =
        sources.newest_backup.value_or(Timestamp{}).time_since_epoch();
    page.gauge("keyledger_backup_last_seconds",
               "When the cluster's newest backup ended, in seconds since 1970. 0 if there is none.",
               time.count());
}

void add_safeguards(MetricsPage& page, const MetricsSources& sources) {
    page.gauge("keyledger_checkpoint_copy_enabled",
               "1 if checkpoint_copy was writable at the start, and is outside the data directory.",
               sources.copies_checkpoints ? 1.0 : 0.0);
    page.gauge("keyledger_signing_key_in_data_directory",
               "1 if the data directory holds the signing key.",
               sources.has_signing_key_inside ? 1.0 : 0.0);
    page.gauge("keyledger_ledger_temporary", "1 if the ledger is deleted when the server stops.",
               sources.is_temporary ? 1.0 : 0.0);
}

void add_statement_gauges(MetricsPage& page, const MetricsSources& sources) {
    page.gauge("keyledger_statements_overdue_seconds",
               "For how long the oldest open statement should have been final, in seconds.",
               std::chrono::duration<double>(sources.statements_overdue).count());
    page.gauge("keyledger_statements_unavailable",
               "1 if this node can't read the events that statements are made from.",
               sources.are_statements_damaged ? 1 : 0);
}

void add_retention(MetricsPage& page, const MetricsSources& sources) {
    if (sources.oldest_details) {
        const auto age = system_clock().now() - *sources.oldest_details;
        page.gauge("keyledger_details_oldest_seconds",
                   "Age of the oldest details of checks on this node, in seconds.",
                   std::max(0.0, std::chrono::duration<double>(age).count()));
    }
    page.gauge("keyledger_summary_mismatch",
               "Number of times that a summary of checks differed from what this node had counted. "
               "If not 0, the node removes no details.",
               static_cast<double>(sources.tables.summary_mismatches()));
}

void add_format_and_index(MetricsPage& page, const Tables& tables) {
    page.gauge("keyledger_ledger_format", "Format of the ledger.",
               static_cast<double>(tables.formats()->agreed));
    const std::uint64_t events = tables.applied() + 1;
    page.gauge("keyledger_index_pending_events",
               "Number of events that this node has yet to add to its event index. Searches are "
               "slower until it is 0.",
               static_cast<double>(events - std::min(events, tables.event_index().end())));
}

void add_erasures(MetricsPage& page, const Tables& tables, std::uint64_t light_edges) {
    const auto state = tables.retention();
    const auto nodes = std::ranges::count_if(
        nodes_with_ledger(*tables.formats(), *tables.nodes()),
        [&](std::uint64_t node) { return !state->has_erased(node, state->erased_until); });
    const std::uint64_t outstanding = static_cast<std::uint64_t>(nodes) + light_edges;
    page.gauge("keyledger_erasures_outstanding",
               "Number of nodes, including light edges, that may still hold erased personal data.",
               state->erased_until == 0 ? 0 : static_cast<double>(outstanding));
}

void add_webhooks(MetricsPage& page, const WebhookStatuses& webhooks) {
    if (webhooks.empty()) return;
    MetricFamily& sent = page.family(
        "keyledger_notices_sent_total",
        "Number of attempts to deliver a notice, and of notices given up. Leader only.",
        MetricType::Counter);
    for (const auto& [id, status] : webhooks) {
        for (const auto& [result, count] : {std::pair("delivered", status.delivered),
                                            {"failed", status.failures},
                                            {"given_up", status.given_up}}) {
            ClientMetric& metric = sent.metric.emplace_back();
            metric.label = {{"webhook", ledger::to_text(id)}, {"result", result}};
            metric.counter.value = static_cast<double>(count);
        }
    }
    const auto add_gauge = [&](const char* name, const char* help, auto value_of) {
        MetricFamily& family = page.family(name, help, MetricType::Gauge);
        for (const auto& [id, status] : webhooks)
            add_labelled(family, "webhook", ledger::to_text(id), value_of(status));
    };
    const Timestamp now = system_clock().now();
    add_gauge("keyledger_notices_behind_seconds",
              "Age of the webhook's oldest undelivered notice, in seconds. Leader only.",
              [now](const WebhookStatus& status) {
                  const auto age = now - status.oldest_undelivered.value_or(now);
                  return std::max(0.0, std::chrono::duration<double>(age).count());
              });
    add_gauge(
        "keyledger_notices_aside",
        "Number of the webhook's notices that failed and are being retried. Leader only.",
        [](const WebhookStatus& status) { return static_cast<double>(status.failed.size()); });
    add_gauge("keyledger_notices_paused",
              "1 while the webhook's receiver has asked for a pause. Leader only.",
              [](const WebhookStatus& status) { return status.paused_until ? 1.0 : 0.0; });
    add_gauge("keyledger_notices_gone",
              "1 if the webhook's receiver has accepted nothing since a 410. Leader only.",
              [](const WebhookStatus& status) { return status.is_gone ? 1.0 : 0.0; });
    add_gauge("keyledger_notices_secret_missing",
              "1 if the leader can't sign for the webhook, and sends nothing. Leader only.",
              [](const WebhookStatus& status) { return status.lacks_secret ? 1.0 : 0.0; });
}

void add_sign_ons(MetricsPage& page, const SignOnCounts& counts) {
    MetricFamily& family = page.family(
        "keyledger_sign_ins_total", "Number of sign-ins through an identity provider, by result.",
        MetricType::Counter);
    for (const auto& [kind, results] :
         {std::pair("person", &counts.people), {"workload", &counts.workloads}}) {
        for (const auto& [result, count] :
             {std::pair("accepted", &results->accepted),
              {"refused", &results->refused},
              {"token_rejected", &results->token_rejected},
              {"provider_unavailable", &results->provider_unavailable},
              {"rate_limited", &results->rate_limited}}) {
            ClientMetric& metric = family.metric.emplace_back();
            metric.label = {{"kind", kind}, {"result", result}};
            metric.counter.value = static_cast<double>(count->load());
        }
    }
    page.counter("keyledger_identity_fetch_failures_total",
                 "Number of failed attempts to fetch an issuer's discovery document and keys.",
                 static_cast<double>(counts.failed_fetches.load()));
}

void add_build(MetricsPage& page) {
    MetricFamily& family =
        page.family("keyledger_build_info",
                    "Version of keyledger, as a label. The value is always 1.", MetricType::Gauge);
    ClientMetric& metric = family.metric.emplace_back();
    metric.label.push_back({"version", program_version()});
    metric.gauge.value = 1;
}

void add_keys(MetricsPage& page, const Checker& checker, std::uint64_t slow_hashes) {
    const auto number = [](std::uint64_t value) { return static_cast<double>(value); };
    const Tables& tables = checker.tables();
    add_checks(page, checker);
    page.gauge("keyledger_keys", "Number of keys, including revoked ones.",
               number(tables.keys_count()));
    page.gauge("keyledger_sessions_on_disk",
               "Number of expired sessions and links whose records have moved from memory to disk.",
               number(tables.spilled_count()));
    page.gauge("keyledger_old_hash_keys", "Number of keys that still have another system's hash.",
               number(tables.old_hashes().keys({}, checker.now())));
    page.counter("keyledger_slow_hashes_total",
                 "Number of bcrypt, PBKDF2, scrypt and Argon2 hashes that this node has computed.",
                 number(slow_hashes));
    page.gauge("keyledger_applied_seq",
               "Sequence number (seq) of the newest event that this node has applied.",
               number(tables.applied()));
}

void add_transport(MetricsPage& page, const TransportCounts& transport,
                   std::uint64_t reserved_body_bytes) {
    const auto number = [](std::uint64_t value) { return static_cast<double>(value); };
    page.gauge("keyledger_http_connections", "Number of open HTTP connections.",
               number(transport.connections_open));
    page.gauge("keyledger_http_bodies_bytes", "Bytes of limits.bodies_bytes_max that are reserved.",
               number(reserved_body_bytes));
    page.counter("keyledger_http_connections_total", "Number of HTTP connections accepted.",
                 number(transport.connections_accepted));
    page.counter("keyledger_http_connections_refused_total",
                 "Number of HTTP connections refused because of the connection limit.",
                 number(transport.connections_refused));
    page.counter("keyledger_http_requests_total", "Number of complete HTTP requests received.",
                 number(transport.requests));
    page.counter("keyledger_http_faults_total", "Number of invalid or incomplete HTTP requests.",
                 number(transport.faults));
    page.counter("keyledger_http_abandoned_total",
                 "Number of slow HTTP requests that were cancelled because their client had left.",
                 number(transport.abandoned));
    page.counter("keyledger_http_received_bytes_total", "Bytes received over HTTP.",
                 number(transport.bytes_received));
    page.counter("keyledger_http_sent_bytes_total", "Bytes sent over HTTP.",
                 number(transport.bytes_sent));
}

}  // namespace

std::string edge_metrics_page(const EdgeMetricsSources& sources) {
    MetricsPage page;
    add_build(page);
    add_keys(page, sources.checker, sources.slow_hashes);
    page.gauge("keyledger_edge_lease_held",
               "1 if this edge holds a read lease. If 0, it refuses checks or marks them as stale.",
               sources.holds_lease ? 1 : 0);
    if (sources.stale_time_left)
        page.gauge("keyledger_edge_stale_left_seconds",
                   "Time until the shortest staleFor of this edge's workspaces ends, unless it "
                   "gets another lease. Missing if none has staleFor.",
                   std::chrono::duration<double>(*sources.stale_time_left).count());
    page.gauge("keyledger_edge_can_start_from_disk",
               "1 if this edge could start from its saved feed and its token file without a voter.",
               sources.can_start_from_disk ? 1 : 0);
    add_waiting_checks(page, sources.waiting_checks);
    page.gauge("keyledger_edge_feed_mismatch",
               "1 if the feed contradicts what the ledger has signed, and no keys are checked.",
               sources.has_mismatch ? 1 : 0);
    page.counter("keyledger_edge_feed_mismatches_total",
                 "Number of mismatches of the feed, including those that a reload has ended.",
                 static_cast<double>(sources.mismatches));
    page.gauge("keyledger_edge_feed_lag_seconds",
               "Age of the oldest change that this edge is known to lack, in seconds.",
               std::chrono::duration<double>(sources.feed_lag).count());
    page.gauge("keyledger_edge_feed_proved_seq",
               "Sequence number of the newest change that this edge has proved by a checkpoint.",
               static_cast<double>(sources.proved_seq));
    page.gauge("keyledger_edge_unreported_checks",
               "Number of checks at this edge that the ledger doesn't have yet.",
               static_cast<double>(sources.unreported_checks));
    add_certificates(page, sources.certificates);
    add_transport(page, sources.transport, sources.reserved_body_bytes);
    return page.text();
}

std::string metrics_page(const MetricsSources& sources) {
    MetricsPage page;
    const auto number = [](std::uint64_t value) { return static_cast<double>(value); };
    const SequencerCounts& writer = sources.sequencer;
    add_build(page);
    add_keys(page, sources.checker, sources.slow_hashes);
    page.gauge("keyledger_checkpoint_size",
               "Number of events covered by the newest signed checkpoint.",
               number(sources.checkpoint_size));
    page.gauge("keyledger_quarantined",
               "1 if the ledger is in quarantine: it failed verification, and no keys are checked.",
               sources.quarantined ? 1 : 0);
    if (sources.cluster) {
        add_cluster(page, *sources.cluster);
        add_light_edges(page, *sources.cluster, *sources.tables.edges());
        add_times(page, "keyledger_everywhere_seconds",
                  "Time that committed changes waited for all nodes and edges, in seconds.",
                  sources.cluster->everywhere_times());
    }
    if (sources.syncs)
        add_times(page, "keyledger_sync_seconds",
                  "Time to write and sync changes to disk, in seconds.", *sources.syncs);
    add_disk(page, sources);
    add_backup(page, sources);
    add_safeguards(page, sources);
    add_statement_gauges(page, sources);
    add_retention(page, sources);
    add_erasures(page, sources.tables, sources.erasing_light_edges);
    add_format_and_index(page, sources.tables);
    add_certificates(page, sources.certificates);
    add_witnesses(page, sources.witnesses);
    add_webhooks(page, sources.webhooks);
    if (sources.sign_ons) add_sign_ons(page, *sources.sign_ons);
    const auto behind = sources.tables.ledger_time() - system_clock().now();
    page.gauge("keyledger_clock_behind_seconds",
               "Seconds by which the system clock is behind the newest event. Until it catches up, "
               "limits and expiry are paused.",
               std::max(0.0, std::chrono::duration<double>(behind).count()));
    if (const ClockJumps* jumps = sources.checker.clock_jumps()) {
        page.gauge("keyledger_clock_jump_held_seconds",
                   "Length of a jump of the system clock that the ledger has not followed.",
                   std::chrono::duration<double>(jumps->held.load()).count());
        page.gauge("keyledger_clock_majority_jump_seconds",
                   "Sum of the jumps that the clocks of most voters made since this node started.",
                   std::chrono::duration<double>(jumps->of_majority.load()).count());
    }
    page.counter("keyledger_events_committed_total", "Number of events committed.",
                 number(writer.events.load()));
    page.counter("keyledger_batches_committed_total", "Number of batches written to disk.",
                 number(writer.batches.load()));
    page.counter("keyledger_commit_seconds_total",
                 "Total time spent committing batches, in seconds.",
                 number(writer.commit_microseconds.load()) / 1e6);
    page.counter("keyledger_event_bytes_total", "Size of the committed events, in bytes.",
                 number(writer.bytes.load()));
    page.counter("keyledger_commands_total",
                 "Number of commands processed, including rejected ones.",
                 number(writer.commands.load()));
    page.gauge("keyledger_commands_waiting", "Number of commands waiting to be processed.",
               number(writer.queued.load()));
    add_waiting_checks(page, sources.waiting_checks);
    page.counter("keyledger_snapshots_total", "Number of snapshots written.",
                 number(writer.snapshots.load()));
    add_transport(page, sources.transport, sources.reserved_body_bytes);
    return page.text();
}

}}  // namespace keyledger::http
