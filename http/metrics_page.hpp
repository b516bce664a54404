#pragma once
// /metrics: the parts' counts as Prometheus text. The one place that knows that format.

#include "http/api/sso/sign_on_counts.hpp"
#include "http/notices/webhook_status.hpp"
#include "http/server/transport_counts.hpp"
#include "http/verify/checker.hpp"
#include "ledger/base/time.hpp"
#include "projections/tables/tables.hpp"
#include "replication/disk/disk_level.hpp"
#include "replication/net/certificates.hpp"
#include "replication/raft/sync_times.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {
class Cluster;
}}  // namespace keyledger::replication

namespace keyledger { inline namespace http {

// An outside witness, as the node that leads sees it.
struct WitnessState {
    std::string name;
    bool is_up_to_date = true;  // it signs what it gets
    std::optional<Timestamp> signed_at;
    std::uint64_t failures = 0;
};

struct MetricsSources {
    const Tables& tables;
    const Checker& checker;
    std::uint64_t slow_hashes = 0;
    const SequencerCounts& sequencer;
    TransportCounts transport;
    std::uint64_t checkpoint_size = 0;  // events that the newest signed checkpoint covers
    bool quarantined = false;
    const Cluster* cluster = nullptr;  // null in quarantine, and so is the next one
    const SyncTimes* syncs = nullptr;
    Duration last_sync{};
    std::vector<CertificateInUse> certificates = {};
    std::vector<WitnessState> witnesses = {};
    DiskSpace disk = {};
    std::optional<std::chrono::seconds> disk_full_in = {};
    std::optional<Timestamp> oldest_details = {};  // of checks that are still here
    WebhookStatuses webhooks = {};
    std::optional<Timestamp> newest_backup = {};  // that this node knows of
    Duration backup_interval{};
    std::uint64_t reserved_body_bytes = 0;
    const SignOnCounts* sign_ons = nullptr;
    std::uint64_t erasing_light_edges = 0;
    Duration statements_overdue{};
    bool are_statements_damaged = false;
    bool copies_checkpoints = false;
    bool has_signing_key_inside = false;  // its data directory
    bool is_temporary = false;
    std::size_t waiting_checks = 0;
};

struct EdgeMetricsSources {
    const Checker& checker;
    std::uint64_t slow_hashes = 0;
    bool holds_lease = false;
    bool has_mismatch = false;
    std::uint64_t mismatches = 0;
    Duration feed_lag{};
    std::uint64_t proved_seq = 0;
    std::uint64_t unreported_checks = 0;
    TransportCounts transport{};
    std::vector<CertificateInUse> certificates{};
    std::uint64_t reserved_body_bytes = 0;
    std::optional<Duration> stale_time_left{};
    bool can_start_from_disk = false;
    std::size_t waiting_checks = 0;
};

// Text format 0.0.4. Never a key id as a label. Any thread.
std::string metrics_page(const MetricsSources& sources);
std::string edge_metrics_page(const EdgeMetricsSources& sources);

}}  // namespace keyledger::http
