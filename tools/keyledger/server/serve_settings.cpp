#include "tools/keyledger/server/serve_settings.hpp"

#include "replication/disk/disk_guard.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/settings/file_limit.hpp"
#include "tools/keyledger/settings/recorded_settings.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <thread>

namespace keyledger { inline namespace tools {

ServerSettings server_settings(const Settings& settings) {
    const std::size_t threads = settings.threads != 0
                                    ? settings.threads
                                    : std::max(1U, std::thread::hardware_concurrency());
    ServerSettings server;
    for (const Endpoint& endpoint : settings.listen) {
        ServerEndpoint& listener = server.endpoints.emplace_back();
        listener.unix_path = endpoint.unix_path;
        if (!endpoint.unix_path.empty()) continue;
        listener.host = to_text(endpoint.address);
        listener.port = endpoint.port;
        if (settings.tls_cert.empty()) continue;
        listener.tls = TlsFiles{.certificate = settings.tls_cert,
                                .key = settings.tls_key,
                                .client_authority = settings.tls_client_ca};
        if (!settings.tls_peer_names) continue;
        listener.tls->second_certificate = settings.cluster.peer_cert;
        listener.tls->second_key = settings.cluster.peer_key;
    }
    server.threads = threads;
    server.connections_max = settings.limits.connections_max;
    const std::size_t refusals = refusals_beside(server.connections_max) / threads;
    server.sessions.refusals_max =
        std::clamp<std::size_t>(refusals, 1, server.sessions.refusals_max);
    server.sessions.idle = settings.limits.idle_timeout;
    server.sessions.request = settings.limits.request_timeout;
    return server;
}

SequencerSettings sequencer_settings(const Settings& settings, std::uint64_t node) {
    SequencerSettings sequencer;
    sequencer.queue_max = settings.limits.queue_max;
    sequencer.batch_events_max = settings.limits.batch_events_max;
    sequencer.flush_interval = settings.usage.flush_interval;
    sequencer.snapshot_every_events = settings.snapshot.every_events;
    sequencer.snapshots_kept = settings.snapshot.keep;
    sequencer.has_snapshot_thread = true;
    sequencer.node = node;
    sequencer.history_threads = 2;
    constexpr int flushes_per_election_timeout = 10;
    if (!settings.cluster.peer_listen.empty())
        sequencer.flush_pace.emplace(settings.cluster.election_timeout /
                                     flushes_per_election_timeout);
    sequencer.format = static_cast<std::uint32_t>(settings.format_max);
    sequencer.recorded = recorded_settings(settings);
    return sequencer;
}

Settings with_disk_limits(Settings settings, const LedgerDisk& disk) {
    DiskSettings& set = settings.disk;
    if (settings.dev && set.low == 0 && set.reserve == 0) return settings;
    const std::uint64_t size = disk.space().value_or(LedgerDisk::Space{}).size_bytes;
    const DiskLimits limits =
        disk_limits({.low_bytes = set.low, .reserve_bytes = set.reserve}, size);
    set = {.low = limits.low_bytes, .reserve = limits.reserve_bytes};
    return settings;
}

std::string address_of(const Settings& settings, const std::vector<std::uint16_t>& ports,
                       std::size_t place) {
    const Endpoint& asked = settings.listen[place];
    if (!asked.unix_path.empty()) return to_text(asked);
    Endpoint bound = asked;
    bound.port = ports[place];
    return (settings.tls_cert.empty() ? "http://" : "https://") + to_text(bound);
}

std::string browsable(std::string address) {
    for (const std::string_view any : {"://0.0.0.0:", "://[::]:"}) {
        const std::size_t at = address.find(any);
        if (at != std::string::npos) address.replace(at, any.size(), "://localhost:");
    }
    return address;
}

std::string addresses_of(const Settings& settings, const std::vector<std::uint16_t>& ports) {
    std::string all;
    for (std::size_t i = 0; i < settings.listen.size(); ++i) {
        all += (i == 0 ? "" : ",") + address_of(settings, ports, i);
    }
    return all;
}

CheckpointPlaces checkpoint_places(const Settings& settings, const ServedLedger& ledger,
                                   spdlog::logger& logger) {
    return {.file = checkpoint_path(settings.data),
            .copy = settings.checkpoint_copy,
            .on_copy_fault =
                [&logger](const LogFault& fault) {
                    logger.error("checkpoint_not_copied what=\"{}\"", fault.what);
                },
            .is_copy_unread = ledger.is_copy_unread};
}

}}  // namespace keyledger::tools
