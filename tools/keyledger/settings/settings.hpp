#pragma once
// All that can be set, as plain values, and how they are read: flags, then KEYLEDGER_* environment,
// then the TOML file of --config, then the defaults that stand here.

#include "ledger/base/time.hpp"
#include "ledger/values/address.hpp"
#include "ledger/values/ledger_format.hpp"
#include "ledger/values/usage_detail.hpp"
#include "replication/cluster/jump_policy.hpp"
#include "tools/keyledger/logging/logging.hpp"
#include "tools/keyledger/settings/endpoint.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

struct UsageSettings {
    Duration flush_interval = std::chrono::milliseconds(100);
    UsageDetail detail = UsageDetail::folded;
    Duration report_interval = std::chrono::seconds(1);  // of a light edge
    std::uint64_t spool_bytes_max = 256 * 1024 * 1024;   // likewise
};

struct LimitSettings {
    std::uint64_t connections_max = 10'000;
    std::uint64_t body_bytes_max = 1024 * 1024;
    std::uint64_t import_bytes_max = 8 * 1024 * 1024;
    std::uint64_t bodies_bytes_max = 256 * 1024 * 1024;
    Duration request_timeout = std::chrono::seconds(15);
    Duration idle_timeout = std::chrono::seconds(75);
    std::uint64_t queue_max = 100'000;
    std::uint64_t batch_events_max = 20'000;
};

struct SnapshotSettings {
    std::uint64_t every_events = 1'000'000;
    std::uint64_t keep = 2;
};

// 0: as disk_limits has it for the size of the disk (replication/disk/disk_guard.hpp).
struct DiskSettings {
    std::uint64_t low = 0, reserve = 0;
};

// How this node finds the others of its cluster, and they it. Without peer_listen
// it is alone.
struct ClusterSettings {
    std::string peer_listen;   // HOST:PORT
    std::string peer_address;  // the same as others reach it; empty: peer_listen
    std::string peer_cert, peer_key, peer_ca;
    bool peer_insecure = false;
    std::vector<std::string> peer_at;  // NODE=HOST:PORT, where the ledger has an older address
    std::string join;                  // the URL of another node's API
    std::string join_token_file;
    bool edge = false;
    Duration election_timeout = std::chrono::milliseconds(500);
    std::string api_address;  // this node's API as others reach it; empty: the first listener
};

// With `urls`, the process is a light edge of these voters.
struct UpstreamFlags {
    std::vector<std::string> urls;
    std::string token_file;
    std::string key;  // the ledger's verifier key
    std::string ca;
    std::string edge_name;  // empty: the host's name
    std::string feed_copy;
};

// How long the leader waits for edges.
struct EdgeTimeouts {
    Duration slow_after = std::chrono::seconds(1);
    Duration forget_after = std::chrono::minutes(10);
};

// Who else signs the checkpoints.
struct WitnessSettings {
    std::vector<std::string> witnesses;  // as witness_setting.hpp reads them
    std::uint64_t quorum = 0;
    Duration interval = std::chrono::seconds(3);
};

// Where webhooks may deliver to.
struct NoticeSettings {
    std::vector<AddressRange> allowed_networks;
    std::string ca;
    std::string proxy, proxy_credentials;
    std::vector<std::string> no_proxy, proxy_by_name;
    std::uint16_t demo_port = 0;  // only --demo sets it
};

// How this node reaches identity providers.
struct ProviderSettings {
    std::string client_secret_file;
    std::string ca;
    std::vector<AddressRange> allowed_networks;
};

// Who may report leaked tokens without a key.
struct LeakSettings {
    std::string github_keys;
    bool self_revocation = true;
};

// What each one means is in settings_table.cpp, where the flags and the documentation come from
// too.
struct Settings {
    std::string config;
    std::string data;
    std::string origin;
    std::string signing_key;
    std::string checkpoint_copy;
    WitnessSettings witness;
    NoticeSettings notices;
    ProviderSettings identity;
    LeakSettings leaks;
    std::string import_pepper_file;
    std::vector<Endpoint> listen = {*parse_endpoint("127.0.0.1:8470")};
    std::string tls_cert;
    std::string tls_key;
    std::string tls_client_ca;
    bool tls_peer_names = false;
    bool plain_http = false;
    bool console = true;
    std::string portal_url;
    std::uint64_t threads = 0;
    std::vector<AddressRange> trusted_networks = {*parse_range("127.0.0.0/8"),
                                                  *parse_range("::1/128")};
    std::vector<AddressRange> trusted_proxies = trusted_networks;
    bool shared_loopback = false;
    UsageSettings usage;
    LimitSettings limits;
    SnapshotSettings snapshot;
    DiskSettings disk;
    ClusterSettings cluster;
    UpstreamFlags upstream;
    EdgeTimeouts edges;
    std::uint64_t format_max = ledger_format_newest;
    Duration seal_interval = std::chrono::minutes(5);
    Duration stop_delay{0};
    JumpPolicy clock_jumps = JumpPolicy::automatic;
    LogSettings log;
    bool dev = false;
    std::vector<std::string> profiles;  // with dev alone
    bool demo = false;                  // likewise
    bool rebuild = false;
    bool skip_file_check = false;
    bool recover = false;
    std::string root_key_file;  // of init; empty: standard output
    std::string root_key_from;  // of init; empty: it makes one
    bool if_missing = false;    // of init
};

// Which command the settings are for: what each must have differs.
enum class SettingsUse : std::uint8_t { serve, init, check, doctor, health };

// A flag as it stood on the command line, without its dashes. One that was given twice has two
// values.
struct FlagValue {
    std::string flag;
    std::vector<std::string> values;
};

struct SettingsSources {
    std::vector<FlagValue> flags;
    std::map<std::string, std::string> environment;  // variables that begin with KEYLEDGER_
};

inline constexpr std::size_t config_file_bytes_max = 1024 * 1024;

struct LoadedSettings {
    Settings settings;
    // A setting's name -> where its value came from ("--listen", "KEYLEDGER_LISTEN",
    // "FILE:LINE:COLUMN"); a setting that is not in it has its default.
    std::map<std::string, std::string, std::less<>> places;
    // Variables that are no settings: Kubernetes sets them in each pod for a service whose name
    // begins with keyledger.
    std::vector<std::string> ignored;
    // Each a line, `place: what is wrong`. If there is any, `settings` is not to be used, and the
    // program ends with `exit_code`.
    std::vector<std::string> problems;
    ExitCode exit_code =
        ExitCode::configuration;  // usage, where nothing is wrong but not all is given
    std::string config_file{};    // empty if none was named
};

// Reads the file of --config or KEYLEDGER_CONFIG too. Says all that is wrong, not just the first
// thing.
LoadedSettings load_settings(const SettingsSources& sources, SettingsUse use);

// The variables of this process that begin with KEYLEDGER_; and KEYLEDGER_SIGNING_KEY where it is
// not set, but systemd has handed over a credential `log.key` ($CREDENTIALS_DIRECTORY).
std::map<std::string, std::string> keyledger_environment();

}}  // namespace keyledger::tools
