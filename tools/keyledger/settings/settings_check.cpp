#include "tools/keyledger/settings/settings_check.hpp"

#include "http/client/server_url.hpp"
#include "http/text/json_build.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/settings/witness_setting.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t pem_bytes_max = 1024 * 1024;

std::string place_of(const LoadedSettings& loaded, std::string_view name, std::string_view flag) {
    const auto found = loaded.places.find(name);
    return found == loaded.places.end() ? "--" + std::string(flag) : found->second;
}

void check_readable(LoadedSettings& loaded, std::string_view name, std::string_view flag,
                    const std::string& file) {
    if (file.empty()) return;
    const FileText read = read_file(file, pem_bytes_max);
    if (read.problem.empty() || read.is_invalid) return;  // DER is no text
    loaded.problems.push_back(place_of(loaded, name, flag) + ": " + file +
                              " can't be read: " + read.problem);
}

void check_tls(LoadedSettings& loaded) {
    const Settings& settings = loaded.settings;
    if (settings.tls_key.empty() && !settings.tls_cert.empty()) {
        loaded.problems.push_back(place_of(loaded, "tls_cert", "tls-cert") +
                                  ": also needs the private key: tls_key (--tls-key)");
    }
    if (settings.tls_cert.empty() && !settings.tls_key.empty()) {
        loaded.problems.push_back(place_of(loaded, "tls_key", "tls-key") +
                                  ": also needs the certificate: tls_cert (--tls-cert)");
    }
    if (settings.tls_cert.empty() && !settings.tls_client_ca.empty()) {
        loaded.problems.push_back(place_of(loaded, "tls_client_ca", "tls-client-ca") +
                                  ": needs TLS: set tls_cert (--tls-cert) and tls_key (--tls-key)");
    }
    if (settings.tls_peer_names &&
        (settings.tls_cert.empty() || settings.cluster.peer_cert.empty())) {
        loaded.problems.push_back(place_of(loaded, "tls_peer_names", "tls-peer-names") +
                                  ": needs tls_cert (--tls-cert) and peer_cert (--peer-cert)");
    }
    check_readable(loaded, "tls_cert", "tls-cert", settings.tls_cert);
    check_readable(loaded, "tls_key", "tls-key", settings.tls_key);
    check_readable(loaded, "tls_client_ca", "tls-client-ca", settings.tls_client_ca);
}

// Keys would cross the network in the clear: who wants that must say so.
void check_listeners(LoadedSettings& loaded) {
    const Settings& settings = loaded.settings;
    for (const Endpoint& endpoint : settings.listen) {
        if (is_local(endpoint) || settings.plain_http) continue;
        if (settings.dev) {
            loaded.problems.push_back(place_of(loaded, "listen", "listen") + ": " +
                                      to_text(endpoint) +
                                      " is reachable from other machines, but --dev is for this "
                                      "machine only; listen on 127.0.0.1 or a unix socket, or add "
                                      "--plain-http in a container");
        } else if (settings.tls_cert.empty()) {
            loaded.problems.push_back(
                place_of(loaded, "listen", "listen") + ": " + to_text(endpoint) +
                " is reachable from other machines, so keys would cross the network unencrypted; "
                "set --tls-cert and --tls-key, listen on 127.0.0.1 or a unix socket, or set "
                "--plain-http if a proxy in front handles TLS");
        }
    }
}

// With what the nodes say to each other goes every token's digest and the key that signs.
void check_cluster(LoadedSettings& loaded) {
    const ClusterSettings& cluster = loaded.settings.cluster;
    const auto complain = [&](std::string_view name, std::string_view flag, std::string_view what) {
        loaded.problems.push_back(place_of(loaded, name, flag) + ": " + std::string(what));
    };
    if (cluster.peer_listen.empty()) {
        if (!cluster.join.empty())
            complain(
                "join", "join",
                "needs peer_listen (--peer-listen), so that the other nodes can reach this one");
        return;
    }
    if (loaded.settings.dev)
        complain("peer_listen", "peer-listen",
                 "can't be combined with --dev; to try a cluster, run tools/cluster");
    const bool has_tls =
        !cluster.peer_cert.empty() && !cluster.peer_key.empty() && !cluster.peer_ca.empty();
    const bool has_some =
        !cluster.peer_cert.empty() || !cluster.peer_key.empty() || !cluster.peer_ca.empty();
    if (cluster.peer_insecure ? has_some : !has_tls) {
        complain("peer_listen", "peer-listen",
                 "needs peer_cert, peer_key and peer_ca; on loopback, --peer-insecure works "
                 "without them");
    }
    check_readable(loaded, "peer_cert", "peer-cert", cluster.peer_cert);
    check_readable(loaded, "peer_key", "peer-key", cluster.peer_key);
    check_readable(loaded, "peer_ca", "peer-ca", cluster.peer_ca);
}

// A light edge has no ledger, so a setting about one shows that two kinds of server were mixed up.
void check_upstream(LoadedSettings& loaded) {
    const Settings& settings = loaded.settings;
    const UpstreamFlags& upstream = settings.upstream;
    const auto complain = [&](bool is_wrong, std::string_view name, std::string_view what) {
        if (!is_wrong) return;
        loaded.problems.push_back(place_of(loaded, name, name) + ": " + std::string(what));
    };
    if (upstream.urls.empty()) {
        for (const char* name :
             {"upstream_token_file", "upstream_key", "upstream_ca", "edge_name", "feed_copy"})
            complain(loaded.places.contains(name), name, "needs upstream (--upstream)");
        return;
    }
    complain(upstream.token_file.empty(), "upstream",
             "also needs the token of an edge group: upstream_token_file (--upstream-token-file)");
    complain(upstream.key.empty(), "upstream",
             "also needs the ledger's verifier key: upstream_key (--upstream-key)");
    for (const std::string& text : upstream.urls) {
        const std::optional<ServerUrl> url = parse_api_url(text);
        if (!url || url->scheme != UrlScheme::http || settings.plain_http) continue;
        const bool is_ipv6 = url->host.find(':') != std::string::npos;
        const auto endpoint = parse_endpoint((is_ipv6 ? "[" + url->host + "]" : url->host) + ":1");
        complain(!endpoint || !is_local(*endpoint), "upstream",
                 text + " would take the group's token across the network unencrypted; use https, "
                        "or set --plain-http if the network itself encrypts");
    }
    constexpr std::string_view no_ledger =
        "can't be combined with --upstream: a light edge has no ledger, and joins no cluster";
    complain(settings.dev, "dev", no_ledger);
    complain(settings.rebuild, "rebuild", no_ledger);
    complain(settings.cluster.edge, "edge", no_ledger);
    for (const char* name : {"join", "peer_listen", "signing_key", "checkpoint_copy", "witness"})
        complain(loaded.places.contains(name), name, no_ledger);
    check_readable(loaded, "upstream_token_file", "upstream-token-file", upstream.token_file);
    check_readable(loaded, "upstream_ca", "upstream-ca", upstream.ca);
}

void check_witnesses(LoadedSettings& loaded) {
    const WitnessSettings& settings = loaded.settings.witness;
    const auto complain = [&](std::string_view name, std::string_view flag,
                              const std::string& what) {
        loaded.problems.push_back(place_of(loaded, name, flag) + ": " + what);
    };
    std::vector<VerifierKey> keys;
    for (const std::string& text : settings.witnesses) {
        const VerifierKey key = parse_witness(text)->key;
        const bool is_there = std::ranges::any_of(keys, [&](const VerifierKey& other) {
            return other.name == key.name || other.public_key == key.public_key;
        });
        if (is_there) complain("witness", "witness", key.name + " is there twice");
        keys.push_back(key);
    }
    if (keys.size() > witnesses_max)
        complain("witness", "witness",
                 "there can be at most " + std::to_string(witnesses_max) + " witnesses");
    if (settings.quorum > keys.size())
        complain("witness_quorum", "witness-quorum",
                 "is " + std::to_string(settings.quorum) + ", but the number of witnesses is " +
                     std::to_string(keys.size()));
}

// Deleting the reserve must not look as if somebody had made room.
void check_disk(LoadedSettings& loaded) {
    const DiskSettings& disk = loaded.settings.disk;
    if (disk.low == 0 || disk.reserve <= disk.low / 2) return;
    loaded.problems.push_back(place_of(loaded, "disk.reserve", "disk-reserve") +
                              ": must be at most half of disk.low");
}

void check_data(LoadedSettings& loaded, SettingsUse use) {
    const Settings& settings = loaded.settings;
    // The image sets this variable for its permanent ledger, which a trial leaves alone.
    if (settings.dev && place_of(loaded, "data", "data") == "KEYLEDGER_DATA")
        loaded.settings.data.clear();
    if (settings.dev && !settings.data.empty()) {
        loaded.problems.push_back(
            "--dev: creates its own temporary data directory, but another one is set by " +
            place_of(loaded, "data", "data"));
    }
    if (!settings.dev && !settings.profiles.empty()) {
        loaded.problems.push_back(
            "--profile: works only with --dev; in a permanent ledger, create the workspace with "
            "`keyledger workspaces create`");
    }
    if (settings.demo && !settings.dev)
        loaded.problems.push_back("--demo: works only with --dev; a permanent ledger starts empty");
    if (settings.demo && !settings.profiles.empty()) {
        loaded.problems.push_back(
            "--demo: can't be combined with --profile: it has the workspaces hostreach and "
            "horneross");
    }
    if (settings.dev && settings.rebuild) {
        loaded.problems.push_back("--rebuild: can't be combined with --dev");
    }
    const bool missing = settings.data.empty() && !settings.dev &&
                         (use == SettingsUse::serve || use == SettingsUse::init);
    if (missing && use == SettingsUse::serve && !settings.upstream.urls.empty()) {
        loaded.problems.push_back(
            "--data: is missing; name a directory for the edge's key and its unsent reports");
    } else if (missing && use == SettingsUse::serve) {
        loaded.problems.push_back(
            "--data: is missing; name the data directory (`keyledger init --data DIR` creates "
            "one), or use --dev to try it out");
    }
    if (missing && use == SettingsUse::init) {
        loaded.problems.push_back("--data: is missing; name the data directory to create");
    }
    if (settings.recover && place_of(loaded, "origin", "") == "--origin") {
        loaded.problems.push_back(
            "--origin: can't be combined with --recover: a ledger keeps the name that it was "
            "created with");
    }
    if (!settings.root_key_from.empty() && (settings.recover || !settings.root_key_file.empty())) {
        loaded.problems.push_back(
            "--root-key-from: the key is there already; not with --recover or --root-key-file");
    }
    if (settings.if_missing && settings.recover)
        loaded.problems.push_back("--if-missing: can't be combined with --recover");
    if (missing && loaded.problems.size() == 1) loaded.exit_code = ExitCode::usage;
}

}  // namespace

void check_settings(LoadedSettings& loaded, SettingsUse use) {
    // What one wrong value alone brings about would only hide it.
    if (!loaded.problems.empty()) return;
    // It only asks the server, which may be another user's with files that nobody else can read.
    if (use == SettingsUse::health) return;
    if (use != SettingsUse::init) {
        check_tls(loaded);
        check_listeners(loaded);
        check_upstream(loaded);
        if (loaded.settings.upstream.urls.empty()) check_cluster(loaded);
        check_witnesses(loaded);
        check_disk(loaded);
    }
    check_data(loaded, use);
}

}}  // namespace keyledger::tools
