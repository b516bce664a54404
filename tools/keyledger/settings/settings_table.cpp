#include "tools/keyledger/settings/settings_table.hpp"

#include "http/client/proxy_rules.hpp"
#include "http/client/server_url.hpp"
#include "http/text/json_build.hpp"
#include "ledger/values/identifiers.hpp"
#include "tools/keyledger/settings/witness_setting.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace keyledger { inline namespace tools {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t path_bytes_max = 4095;
constexpr std::size_t origin_bytes_max = 255;

constexpr std::array<std::string_view, 2> usage_details{"folded", "each"};
constexpr std::array<std::string_view, 3> jump_policies{"follow", "hold", "auto"};
constexpr std::array<std::string_view, 5> log_levels{"debug", "info", "warning", "error",
                                                     "critical"};
constexpr std::array<std::string_view, 2> log_formats{"text", "json"};

std::string_view path_problem(std::string_view text) {
    if (text.empty()) return "must not be empty";
    if (text.size() > path_bytes_max) return "is too long for a path";
    if (text.find('\0') != std::string_view::npos) return "must not contain a zero byte";
    return {};
}

// The name stands in every checkpoint's first line and in the verifier key, between '+' signs.
std::string_view origin_problem(std::string_view text) {
    if (text.empty()) return "must be a name such as keys.example.com/ledger, not empty";
    if (text.size() > origin_bytes_max) return "is longer than 255 bytes";
    const auto is_allowed = [](char c) { return c > ' ' && c < '\x7f' && c != '+'; };
    if (std::all_of(text.begin(), text.end(), is_allowed)) return {};
    return "must be ASCII, without spaces or '+'";
}

// HOST:PORT: a name, an IPv4 address, or an IPv6 one in brackets.
std::string_view peer_problem(std::string_view text) {
    const std::size_t colon = text.rfind(':');
    if (colon == std::string_view::npos || colon == 0) return "must be HOST:PORT";
    const std::string_view host = text.substr(0, colon), port = text.substr(colon + 1);
    if (host.find(':') != std::string_view::npos && (host.front() != '[' || host.back() != ']'))
        return "must have the IPv6 address in brackets, such as [::1]:8480";
    const bool is_number = std::ranges::all_of(port, [](char c) { return c >= '0' && c <= '9'; });
    unsigned number = 0;
    std::from_chars(port.data(), port.data() + port.size(), number);
    if (!is_number || port.size() > 5 || number == 0 || number > 65'535)
        return "must have a port from 1 to 65535";
    return host.find_first_of(" /@") == std::string_view::npos ? "" : "must be HOST:PORT";
}

std::string_view peer_at_problem(std::string_view text) {
    const std::size_t equals = std::min(text.find('='), text.size());
    std::uint64_t node = 0;
    const auto read = std::from_chars(text.data(), text.data() + equals, node);
    if (read.ec != std::errc() || read.ptr != text.data() + equals || node == 0)
        return "must be NODE=HOST:PORT, with a node ID from `keyledger cluster status`";
    return equals == text.size() ? "must be NODE=HOST:PORT" : peer_problem(text.substr(equals + 1));
}

std::string_view url_problem(std::string_view text) {
    const bool is_http = text.starts_with("http://") || text.starts_with("https://");
    if (!is_http) return "must begin with http:// or https://";
    return text.size() <= path_bytes_max ? "" : "is too long";
}

std::string_view upstream_url_problem(std::string_view text) {
    if (const std::string_view problem = url_problem(text); !problem.empty()) return problem;
    return parse_api_url(text) ? "" : "must be https://HOST[:PORT][/PREFIX], without a user or /v1";
}

std::string_view upstream_key_problem(std::string_view text) {
    if (parse_verifier_key(text)) return {};
    return "must be a verifier key, NAME+HASH+KEY, as `keyledger edges key` prints it, and not "
           "the name of a file";
}

std::string_view edge_name_problem(std::string_view text) {
    return is_name(text) ? "" : "must be 1 to 64 letters, digits, '.', '_' or '-'";
}

Field path(std::string& value) {
    return TextField{value, "a path", path_problem};
}

Field bytes(std::uint64_t& value, std::uint64_t min, std::uint64_t max) {
    return BytesField{value, min, max};
}

Field duration(Duration& value, Duration min, Duration max) {
    return DurationField{value, min, max};
}

template <class Enumeration>
Field choice(std::span<const std::string_view> names, Enumeration& value) {
    Enumeration* const target = &value;
    return ChoiceField{names, static_cast<std::size_t>(value),
                       [target](std::size_t index) { *target = static_cast<Enumeration>(index); }};
}

constexpr auto serve = SettingOf::serve;
constexpr auto init = SettingOf::init;
constexpr auto both = SettingOf::both;
constexpr auto anywhere = SettingPlace::anywhere;
constexpr auto flag = SettingPlace::flag;
constexpr auto recorded = SettingRecord::value;
constexpr auto presence_recorded = SettingRecord::presence;

// In the order in which a newcomer needs them.
const SettingRow settings[] = {
    {"config", both, SettingPlace::flag_or_environment, "FILE", "Read settings from this TOML file",
     [](Settings& s) { return path(s.config); }},
    {"data", both, anywhere, "DIR", "Data directory; create it with `keyledger init`",
     [](Settings& s) { return path(s.data); }},
    {"dev", serve, flag, "",
     "Try it out: serve a temporary ledger on this machine only, and print a root key",
     [](Settings& s) -> Field { return SwitchField{s.dev}; }},
    {"demo", serve, flag, "",
     "With --dev: fill the ledger with sample data: customers, keys and their use over four months",
     [](Settings& s) -> Field { return SwitchField{s.demo}; }},
    {"profile", serve, flag, "NAME",
     "With --dev: create these workspaces: hostreach, horneross, or a JSON file",
     [](Settings& s) -> Field {
         return TextsField{s.profiles, "a profile's name or a path", path_problem};
     }},
    {"rebuild", serve, flag, "", "Rebuild indexes and snapshots from the events before serving",
     [](Settings& s) -> Field { return SwitchField{s.rebuild}; }},
    {"signing_key", serve, anywhere, "FILE",
     "Signing key for checkpoints, if not DIR/log.key; a systemd credential `log.key` is found "
     "automatically",
     [](Settings& s) { return path(s.signing_key); }, presence_recorded},
    {"checkpoint_copy", serve, anywhere, "FILE",
     "Also write each checkpoint to this file, on another disk: detects a data directory replaced "
     "by an older copy",
     [](Settings& s) { return path(s.checkpoint_copy); }, recorded},
    {"witness", serve, anywhere, "'VKEY URL'",
     "Outside witness that signs the checkpoints, for example 'w.example+1a2b3c4d+BA... "
     "https://w.example' (docs/administer/audits.md); the same on all nodes",
     [](Settings& s) -> Field {
         return TextsField{s.witness.witnesses, "VKEY URL", witness_problem};
     },
     recorded},
    {"witness_quorum", serve, anywhere, "N",
     "Number of outside witnesses that must sign a checkpoint before receipts use it",
     [](Settings& s) -> Field {
         return CountField{s.witness.quorum, 0, witnesses_max};
     },
     recorded},
    {"witness_interval", serve, anywhere, "DURATION",
     "How often outside witnesses get the newest checkpoint",
     [](Settings& s) { return duration(s.witness.interval, 100ms, 1min); }, recorded},
    {"skip_file_check", serve, anywhere, "",
     "Start without verifying the checksums of all files: faster, but damage may go unnoticed",
     [](Settings& s) -> Field { return SwitchField{s.skip_file_check}; }, recorded},
    {"origin", init, anywhere, "NAME",
     "Name of the ledger in its checkpoints, such as keys.example.com/ledger; generated if not "
     "given",
     [](Settings& s) -> Field {
         return TextField{s.origin, "a name", origin_problem};
     }},
    {"recover", init, flag, "",
     "Create another root key for an existing ledger, recorded as an event; the server may be "
     "running",
     [](Settings& s) -> Field { return SwitchField{s.recover}; }},
    {"root_key_file", init, flag, "FILE",
     "Write the root key to this new file, which only you can read, instead of standard output",
     [](Settings& s) { return path(s.root_key_file); }},
    {"root_key_from", init, flag, "FILE",
     "Take this root key, which `keyledger tokens generate` made, in place of a new one",
     [](Settings& s) { return path(s.root_key_from); }},
    {"if_missing", init, flag, "",
     "Succeed without changing anything if the directory already holds a ledger",
     [](Settings& s) -> Field { return SwitchField{s.if_missing}; }},
    {"listen", serve, anywhere, "HOST:PORT",
     "Address to listen on: 127.0.0.1:8470, [::1]:8470 or unix:/run/keyledger/api.sock; port 0 "
     "picks a free port",
     [](Settings& s) -> Field { return EndpointsField{s.listen}; }, recorded},
    {"tls_cert", serve, anywhere, "FILE",
     "TLS certificate chain (PEM), together with tls_key; unix sockets stay without TLS",
     [](Settings& s) { return path(s.tls_cert); }, recorded},
    {"tls_key", serve, anywhere, "FILE", "Private key of tls_cert (PEM)",
     [](Settings& s) { return path(s.tls_key); }},
    {"tls_client_ca", serve, anywhere, "FILE",
     "Clients with a certificate signed by one of these CAs (PEM) may check keys without a token",
     [](Settings& s) { return path(s.tls_client_ca); }, recorded},
    {"tls_peer_names", serve, anywhere, "",
     "Show peer_cert to API clients that ask for a name which it has and tls_cert lacks",
     [](Settings& s) -> Field { return SwitchField{s.tls_peer_names}; }, recorded},
    {"plain_http", serve, anywhere, "",
     "Allow HTTP without TLS on addresses that other machines can reach",
     [](Settings& s) -> Field { return SwitchField{s.plain_http}; }, recorded},
    {"console", serve, anywhere, "", "Serve the web console at /console/",
     [](Settings& s) -> Field { return SwitchField{s.console}; }, recorded},
    {"portal_url", serve, anywhere, "URL",
     "Where customers reach the portal: https://keys.example.com; default: the address by which "
     "their session was requested",
     [](Settings& s) -> Field {
         return TextField{s.portal_url, "a URL", url_problem};
     },
     recorded},
    {"threads", serve, anywhere, "N", "Threads that serve requests; 0 means one per CPU core",
     [](Settings& s) -> Field {
         return CountField{s.threads, 0, 256};
     }},
    {"trusted_networks", serve, anywhere, "CIDR",
     "Callers from these networks may check keys without a token of their own",
     [](Settings& s) -> Field { return RangesField{s.trusted_networks}; }, recorded},
    {"trusted_proxies", serve, anywhere, "CIDR",
     "Proxies and gateways whose X-Forwarded-For header is trusted, on all routes",
     [](Settings& s) -> Field { return RangesField{s.trusted_proxies}; }, recorded},
    {"shared_loopback", serve, anywhere, "",
     "Don't trust loopback by default, as behind a sidecar; the container image sets this",
     [](Settings& s) -> Field { return SwitchField{s.shared_loopback}; }},
    {"peer_listen", serve, anywhere, "HOST:PORT",
     "Run as a cluster node, and listen here for the other nodes",
     [](Settings& s) -> Field {
         return TextField{s.cluster.peer_listen, "HOST:PORT", peer_problem};
     },
     recorded},
    {"peer_address", serve, anywhere, "HOST:PORT",
     "Address at which other nodes reach this one, if peer_listen is 0.0.0.0 or behind NAT",
     [](Settings& s) -> Field {
         return TextField{s.cluster.peer_address, "HOST:PORT", peer_problem};
     }},
    {"peer_cert", serve, anywhere, "FILE",
     "This node's certificate for connections between nodes (PEM or DER)",
     [](Settings& s) { return path(s.cluster.peer_cert); }, recorded},
    {"peer_key", serve, anywhere, "FILE", "Private key of peer_cert (PEM or DER)",
     [](Settings& s) { return path(s.cluster.peer_key); }},
    {"peer_ca", serve, anywhere, "FILE",
     "CA that signs the certificates of all nodes, and no others (PEM or DER)",
     [](Settings& s) { return path(s.cluster.peer_ca); }, recorded},
    {"peer_insecure", serve, anywhere, "",
     "Connect to other nodes without TLS; allowed on loopback only",
     [](Settings& s) -> Field { return SwitchField{s.cluster.peer_insecure}; }, recorded},
    {"peer_at", serve, anywhere, "NODE=HOST:PORT",
     "Current address of another node, if all nodes moved at once; used until the ledger has it",
     [](Settings& s) -> Field {
         return TextsField{s.cluster.peer_at, "NODE=HOST:PORT", peer_at_problem};
     }},
    {"join", serve, anywhere, "URL",
     "Join the cluster of the node with this API URL; ignored once DIR holds a ledger",
     [](Settings& s) -> Field {
         return TextField{s.cluster.join, "a URL", url_problem};
     }},
    {"join_token_file", serve, anywhere, "FILE",
     "File with the token to join with; its key needs the scope cluster:write",
     [](Settings& s) { return path(s.cluster.join_token_file); }},
    {"edge", serve, anywhere, "",
     "Join as a full edge: answers checks and reads, never votes, has no signing key",
     [](Settings& s) -> Field { return SwitchField{s.cluster.edge}; }},
    {"api_address", serve, anywhere, "URL",
     "URL at which clients and other nodes reach this node's API; the first listener if not given",
     [](Settings& s) -> Field {
         return TextField{s.cluster.api_address, "a URL", url_problem};
     }},
    {"election_timeout", serve, anywhere, "DURATION",
     "Time without a leader before an election starts (up to double); must be the same on all "
     "nodes. A read lease lasts four times as long",
     [](Settings& s) { return duration(s.cluster.election_timeout, 200ms, 10s); }},
    {"clock_jumps", serve, anywhere, "WORD",
     "Which forward jumps of the clock are held, that is, kept out of the ledger until the clock "
     "is corrected. `auto` holds a jump of over 90 days while the server runs, for at most an "
     "hour, also if all clocks of a cluster jump together. `hold` holds a single server's jump of "
     "over a minute (after a reboot, of over five years); it also holds a real pause, so quotas "
     "that were due to refill during it don't. `follow` holds nothing. A hold survives a restart. "
     "During it, the server denies tokens that have expired by the new time, but its light edges "
     "don't",
     [](Settings& s) { return choice(jump_policies, s.clock_jumps); }, recorded},
    {"upstream", serve, anywhere, "URL",
     "Run as a light edge of the voters with these API URLs; it moves to the next whenever one "
     "fails (docs/operate/edges.md)",
     [](Settings& s) -> Field {
         return TextsField{s.upstream.urls, "a URL", upstream_url_problem};
     },
     recorded},
    {"upstream_token_file", serve, anywhere, "FILE",
     "File with the token of the edge's group; exit code 78 if it is wrong",
     [](Settings& s) { return path(s.upstream.token_file); }},
    {"upstream_key", serve, anywhere, "VKEY",
     "The ledger's verifier key, with which a light edge verifies all that it receives; exit code "
     "78 if it is wrong",
     [](Settings& s) -> Field {
         return TextField{s.upstream.key, "a verifier key", upstream_key_problem, true};
     },
     recorded},
    {"upstream_ca", serve, anywhere, "FILE",
     "Certificate authorities (PEM) of the voters' API, if the system doesn't trust them",
     [](Settings& s) { return path(s.upstream.ca); }, recorded},
    {"edge_name", serve, anywhere, "NAME",
     "Name of this light edge in `keyledger edges list`; the host's name if not given",
     [](Settings& s) -> Field {
         return TextField{s.upstream.edge_name, "a name", edge_name_problem};
     }},
    {"feed_copy", serve, anywhere, "FILE",
     "File on a shared volume from which new light edges start while no voter answers. Its folder "
     "must exist, and a new edge needs the token that the others used when the outage began",
     [](Settings& s) { return path(s.upstream.feed_copy); }, recorded},
    {"format_max", both, anywhere, "N",
     "Highest ledger format to write, so that older versions can read the ledger "
     "(docs/operate/upgrading.md)",
     [](Settings& s) -> Field {
         return CountField{s.format_max, ledger_format_oldest_written, ledger_format_newest};
     }},
    {"seal_interval", serve, anywhere, "DURATION",
     "How often to seal the state of all key histories in the ledger, so that they can be proved "
     "complete",
     [](Settings& s) { return duration(s.seal_interval, 100ms, 24h); }, recorded},
    {"stop_delay", serve, anywhere, "DURATION",
     "After SIGTERM, /readyz returns 503 immediately, and other requests are served for this long",
     [](Settings& s) { return duration(s.stop_delay, 0ms, 10min); }},
    {"usage.flush_interval", serve, anywhere, "DURATION",
     "Maximum delay before a check is recorded in the ledger",
     [](Settings& s) { return duration(s.usage.flush_interval, 10ms, 10s); }, recorded},
    {"usage.detail", serve, anywhere, "WORD",
     "folded: one row for identical checks within an interval; each: one row per check, with the "
     "client's address",
     [](Settings& s) { return choice(usage_details, s.usage.detail); }, recorded},
    {"usage.report_interval", serve, anywhere, "DURATION",
     "How often a light edge reports its checks; a crash loses at most one interval",
     [](Settings& s) { return duration(s.usage.report_interval, 10ms, 1min); }, recorded},
    {"usage.spool_bytes_max", serve, anywhere, "BYTES",
     "Disk space for the reports that a light edge could not send yet",
     [](Settings& s) { return bytes(s.usage.spool_bytes_max, 4 * kibibyte, 64 * gibibyte); },
     recorded},
    {"edges.slow_after", serve, anywhere, "DURATION",
     "An edge that takes longer to confirm a change gets no lease until it keeps up again",
     [](Settings& s) { return duration(s.edges.slow_after, 50ms, 1min); }},
    {"edges.forget_after", serve, anywhere, "DURATION",
     "Drop a light edge that has been silent for this long and past staleFor; records a UsageGap",
     [](Settings& s) { return duration(s.edges.forget_after, 1s, 168h); }},
    {"limits.connections_max", serve, anywhere, "N",
     "Maximum number of open connections, capped by the file limit; further ones get 503",
     [](Settings& s) -> Field {
         return CountField{s.limits.connections_max, 1, 1'000'000};
     }},
    {"limits.body_bytes_max", serve, anywhere, "BYTES",
     "Maximum size of a request body; larger ones get 413",
     [](Settings& s) { return bytes(s.limits.body_bytes_max, kibibyte, 16 * mebibyte); }},
    {"limits.import_bytes_max", serve, anywhere, "BYTES",
     "Maximum body size of a key import; larger ones get 413",
     [](Settings& s) { return bytes(s.limits.import_bytes_max, kibibyte, 8 * mebibyte); }},
    {"limits.bodies_bytes_max", serve, anywhere, "BYTES",
     "Memory for all large request bodies together; further ones get 503",
     [](Settings& s) { return bytes(s.limits.bodies_bytes_max, 64 * mebibyte, 64 * gibibyte); }},
    {"limits.request_timeout", serve, anywhere, "DURATION",
     "Time to receive a whole request, longer for large bodies; slower ones get 408",
     [](Settings& s) { return duration(s.limits.request_timeout, 1s, 10min); }},
    {"limits.idle_timeout", serve, anywhere, "DURATION",
     "Close a connection after this time without a request",
     [](Settings& s) { return duration(s.limits.idle_timeout, 1s, 1h); }},
    {"limits.queue_max", serve, anywhere, "N",
     "Maximum number of changes, and of checks, waiting to be written; further ones get 503",
     [](Settings& s) -> Field {
         return CountField{s.limits.queue_max, 1, 10'000'000};
     }},
    {"limits.batch_events_max", serve, anywhere, "N",
     "Maximum number of events written to disk together",
     [](Settings& s) -> Field {
         return CountField{s.limits.batch_events_max, 1, 100'000};
     }},
    {"snapshot.every_events", serve, anywhere, "N",
     "Write a snapshot every N events, so that the server starts quickly",
     [](Settings& s) -> Field {
         return CountField{s.snapshot.every_events, 1, 1'000'000'000'000};
     }},
    {"snapshot.keep", serve, anywhere, "N", "Number of snapshots to keep; older ones are deleted",
     [](Settings& s) -> Field {
         return CountField{s.snapshot.keep, 1, 100};
     }},
    {"disk.low", serve, anywhere, "BYTES",
     "Create no new keys while less is free on the ledger's disk; 0: 5 % of it, at most 10GiB",
     [](Settings& s) { return bytes(s.disk.low, 0, 1024 * gibibyte); }},
    {"disk.reserve", serve, anywhere, "BYTES",
     "Room kept to revoke keys when the disk is full; 0: half of disk.low, at most 1GiB",
     [](Settings& s) { return bytes(s.disk.reserve, 0, 512 * gibibyte); }},
    {"notices.allowed_networks", serve, anywhere, "CIDR",
     "Private networks that webhooks may call, also with plain http; the same on all nodes",
     [](Settings& s) -> Field { return RangesField{s.notices.allowed_networks}; }, recorded},
    {"notices.ca", serve, anywhere, "FILE",
     "Certificate authorities (PEM) that webhooks trust in addition to the system's",
     [](Settings& s) { return path(s.notices.ca); }, recorded},
    {"notices.proxy", serve, anywhere, "URL",
     "Call webhooks and identity providers through this HTTP proxy, with CONNECT",
     [](Settings& s) -> Field {
         return TextField{s.notices.proxy, "http://HOST:PORT", proxy_url_problem};
     },
     recorded},
    {"notices.proxy_credentials", serve, anywhere, "FILE", "File with USER:PASSWORD for the proxy",
     [](Settings& s) { return path(s.notices.proxy_credentials); }, presence_recorded},
    {"notices.no_proxy", serve, anywhere, "HOST",
     "Domains, addresses and networks that are called without the proxy",
     [](Settings& s) -> Field {
         return TextsField{s.notices.no_proxy, "a domain or a network", proxy_exception_problem};
     },
     recorded},
    {"notices.proxy_by_name", serve, anywhere, "DOMAIN",
     "Trusted domains that the proxy resolves itself; for others it is given a checked address",
     [](Settings& s) -> Field {
         return TextsField{s.notices.proxy_by_name, "a domain", proxy_domain_problem};
     },
     recorded},
    {"identity.client_secret_file", serve, anywhere, "FILE",
     "File with the client secret for single sign-on (docs/administer/identity.md); "
     "read at each sign-in. Without it, keyledger is a public client",
     [](Settings& s) { return path(s.identity.client_secret_file); }, presence_recorded},
    {"identity.ca", serve, anywhere, "FILE",
     "Certificate authorities (PEM) for identity providers, in addition to the system's",
     [](Settings& s) { return path(s.identity.ca); }, recorded},
    {"identity.allowed_networks", serve, anywhere, "CIDR",
     "Private networks in which identity providers may be called; the same on all voters. "
     "Never link-local addresses, or ports below 1024 except 80 and 443",
     [](Settings& s) -> Field { return RangesField{s.identity.allowed_networks}; }, recorded},
    {"import.pepper_file", serve, anywhere, "FILE",
     "The peppers of keys that were imported as HMAC-SHA-256, one a line (docs/build/migrating.md)",
     [](Settings& s) { return path(s.import_pepper_file); }, presence_recorded},
    {"leaks.github_keys", serve, anywhere, "FILE",
     "GitHub's secret scanning keys (docs/build/leaks.md); without them, its reports are refused",
     [](Settings& s) { return path(s.leaks.github_keys); }, recorded},
    {"leaks.self_revocation", serve, anywhere, "",
     "Let whoever holds a token revoke it at /v1/revoke; turn it off if tokens are in public pages",
     [](Settings& s) -> Field { return SwitchField{s.leaks.self_revocation}; }, recorded},
    {"log.level", serve, anywhere, "WORD", "Minimum log level",
     [](Settings& s) { return choice(log_levels, s.log.level); }, recorded},
    {"log.format", serve, anywhere, "WORD", "text for people, or json with one object per line",
     [](Settings& s) { return choice(log_formats, s.log.format); }},
    {"log.file", serve, anywhere, "FILE",
     "Log file; SIGHUP reopens it; standard error if not given",
     [](Settings& s) { return path(s.log.file); }, recorded},
};

}  // namespace

std::span<const SettingRow> settings_table() {
    return settings;
}

}}  // namespace keyledger::tools
