#include "tools/keyledger/doctor/doctor.hpp"

#include "http/edge/edge_identity.hpp"
#include "http/text/json_build.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/log_value.hpp"
#include "replication/cluster/way_back.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/commands/cluster_view.hpp"
#include "tools/keyledger/doctor/doctor_backups.hpp"
#include "tools/keyledger/doctor/doctor_certificates.hpp"
#include "tools/keyledger/doctor/doctor_checks.hpp"
#include "tools/keyledger/doctor/doctor_cluster.hpp"
#include "tools/keyledger/doctor/doctor_defaults.hpp"
#include "tools/keyledger/doctor/doctor_edges.hpp"
#include "tools/keyledger/doctor/doctor_forgeries.hpp"
#include "tools/keyledger/doctor/doctor_identity.hpp"
#include "tools/keyledger/doctor/doctor_ledger.hpp"
#include "tools/keyledger/doctor/doctor_log_files.hpp"
#include "tools/keyledger/doctor/doctor_probe.hpp"
#include "tools/keyledger/doctor/doctor_safeguards.hpp"
#include "tools/keyledger/doctor/doctor_webhooks.hpp"
#include "tools/keyledger/doctor/doctor_workspaces.hpp"
#include "tools/keyledger/doctor/doctor_zones.hpp"
#include "tools/keyledger/terminal/item_stream.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iterator>
#include <optional>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

using std::chrono::milliseconds;

constexpr std::size_t subject_columns = 13;  // "clock, server"

// Shows each finding when it is there: the next one may take a while.
class DoctorReport {
public:
    explicit DoctorReport(const CommandLine& line) {
        if (line.value("output") == "json") items_.emplace(OutputFormat::json, no_columns);
        if (line.value("output") == "ndjson") items_.emplace(OutputFormat::ndjson, no_columns);
    }

    void add(const Finding& finding) {
        has_failure_ = has_failure_ || finding.health == Health::fail;
        if (items_) {
            JsonValue item = json_object();
            add_member(item, "status", json_text(std::string(to_text(finding.health))));
            add_member(item, "subject", json_text(finding.subject));
            add_member(item, "finding", json_text(finding.what));
            add_member(item, "advice", json_text_or_null(finding.advice));
            is_printed_ = items_->show({std::move(item)}) && is_printed_;
            return;
        }
        std::string line(to_text(finding.health));
        line.resize(std::max<std::size_t>(line.size(), 4), ' ');
        std::string subject = finding.subject;
        subject.resize(std::max(subject.size(), subject_columns), ' ');
        line += "  " + subject + "  " + finding.what;
        if (!finding.advice.empty()) line += "; " + finding.advice;
        is_printed_ = print_all(escape_controls(line) + "\n") && is_printed_;
    }
    void add(const std::vector<Finding>& findings) {
        for (const Finding& finding : findings) add(finding);
    }
    ExitCode finish() {
        if (items_) is_printed_ = items_->end() && is_printed_;
        return has_failure_ || !is_printed_ ? ExitCode::error : ExitCode::success;
    }

private:
    static constexpr std::span<const Column> no_columns{};

    std::optional<ItemStream> items_;  // without it, lines of text
    bool has_failure_ = false, is_printed_ = true;
};

// What the server said of itself, before anything else is judged.
struct AskedServer {
    HttpClient& client;
    HttpAnswer readiness{};
    std::optional<milliseconds> ahead{};  // of this machine's clock
    bool is_clock_off = false;            // as most nodes of its cluster have it

    bool is_keyledger() const { return !readiness.header("X-Ledger-Seq").empty(); }
};

AskedServer ask_server(HttpClient& client) {
    AskedServer server{.client = client};
    const auto before = std::chrono::system_clock::now();
    server.readiness = probe(server.client, "/readyz?verbose");
    const auto here = before + (std::chrono::system_clock::now() - before) / 2;
    // A date has whole seconds, cut: half of one is the best guess of the rest.
    if (const auto there = server.readiness.date())
        server.ahead = std::chrono::duration_cast<milliseconds>(*there + milliseconds(500) - here);
    server.is_clock_off = has_clock_off(server.readiness);
    return server;
}

// By a clock that is off, a good certificate has ended, or is not good yet.
void doubt_certificates(std::vector<Finding>& findings, const AskedServer& server) {
    const bool is_this_clock = server.ahead && judge_clock({}, *server.ahead).health == Health::ok;
    if (!server.is_clock_off || !is_this_clock) return;
    for (Finding& finding : findings)
        if (finding.health != Health::ok)
            finding.advice =
                "most voters say that this machine's clock is wrong: correct it first, or theirs, "
                "then run doctor again";
}

// Zero if the server lacks the metric.
milliseconds gauged_time(const HttpAnswer& metrics, const char* name) {
    const std::chrono::duration<double> seconds(gauge_of(metrics.body, name).value_or(0));
    return std::chrono::round<milliseconds>(seconds);
}

std::vector<Finding> look_at_metrics(const AskedServer& server, const HttpAnswer& answer,
                                     const Settings& settings) {
    std::vector<Finding> findings;
    if (server.ahead) {
        const milliseconds length = *server.ahead;
        Finding finding = judge_clock("clock, server", length);
        if (finding.health != Health::ok) {
            finding.what = "the server's clock is " + length_text(std::chrono::abs(length)) +
                           (length.count() > 0 ? " ahead of" : " behind") + " this machine's";
        }
        findings.push_back(std::move(finding));
    }
    const milliseconds jump = gauged_time(answer, "keyledger_clock_jump_held_seconds");
    if (jump.count() > 0) {
        findings.push_back(judge_held_jump(jump));
    } else if (const auto behind = gauge_of(answer.body, "keyledger_clock_behind_seconds")) {
        const auto length = milliseconds(static_cast<long long>(*behind * 1000));
        Finding finding = judge_clock("clock, ledger", length);
        if (finding.health != Health::ok) {
            finding.what =
                "the server's clock is " + length_text(length) + " behind its newest event";
        }
        // Where the server knows that its own clock is off, there is nothing to go back from.
        if (length > ledger_ahead_told && !server.is_clock_off)
            finding.advice =
                way_back(std::chrono::floor<Duration>(std::chrono::system_clock::now()));
        findings.push_back(std::move(finding));
    }
    if (auto stall = judge_oldest_write(gauged_time(answer, "keyledger_oldest_write_seconds")))
        findings.push_back(std::move(*stall));
    // A single sync on a busy machine may take a tenth of a second.
    constexpr milliseconds last_sync_slow{250};
    if (const auto sync = gauged_time(answer, "keyledger_last_sync_seconds");
        sync >= last_sync_slow)
        findings.push_back({Health::warn, "disk, server",
                            "its latest sync took " + std::to_string(sync.count()) + " ms",
                            "every change waits for the disk; move the data directory to a faster "
                            "one"});
    const auto free =
        static_cast<std::uint64_t>(gauge_of(answer.body, "keyledger_disk_free_bytes").value_or(0));
    if (gauge_of(answer.body, "keyledger_disk_level").value_or(0) > 0) {
        findings.push_back({Health::fail, "disk, server",
                            room_text(free) + " free: no new keys can be created",
                            "free some space there, or enlarge the disk"});
    } else if (const auto full = gauge_of(answer.body, "keyledger_disk_full_seconds")) {
        const std::chrono::duration<double> left(*full);
        findings.push_back(
            judge_filling(free, std::chrono::duration_cast<std::chrono::seconds>(left)));
    }
    std::vector<Finding> certificates = look_at_loaded_certificates(settings, answer.body);
    doubt_certificates(certificates, server);
    std::ranges::move(certificates, std::back_inserter(findings));
    std::ranges::move(look_for_lost_witnesses(answer.body), std::back_inserter(findings));
    if (auto stranger = look_for_other_ledger(answer.body))
        findings.push_back(std::move(*stranger));
    return findings;
}

std::vector<Finding> look_at_cluster(const HttpAnswer& answer,
                                     const std::optional<JsonValue>& cluster,
                                     const ClockEvidence& clocks) {
    if (answer.status != 200 || !cluster)
        return {{Health::warn, "cluster", "not checked: " + failure_lines(answer).front(),
                 exit_code_of(answer.status) == ExitCode::not_authorised
                     ? "use a token with the scope cluster:read"
                     : ""}};
    return judge_cluster(*cluster, clocks);
}

// Empty if the server has no such list, or the token may not read it.
std::vector<JsonValue> probe_list(HttpClient& client, const char* path, const std::string& token) {
    if (token.empty()) return {};
    const HttpAnswer answer = probe(client, path, token);
    const std::optional<JsonValue> list = parse_answer(answer.body);
    if (answer.status != 200 || !list) return {};
    return items_at(*list, "items");
}

void look_at_server(const AskedServer& server, Credential credential, const Settings& settings,
                    bool is_ledger_bad, Safeguards& safeguards, DoctorReport& report) {
    Finding readiness = judge_readiness(server.readiness);
    if (server.readiness.status == 0 && is_ledger_bad)
        readiness.advice = "if this is the server of this ledger, repair the ledger first";
    if (!server.is_keyledger()) return report.add(readiness);
    const HttpAnswer metrics = probe(server.client, "/metrics");
    safeguards.read_metrics(metrics.body);
    if (is_light_edge_page(metrics.body)) {
        report.add(judge_light_edge(server.readiness, metrics.body));
        return report.add(look_at_metrics(server, metrics, settings));
    }
    report.add(look_at_own_session(server.client, credential));
    const std::string& token = credential.token();
    HttpAnswer answer;
    if (!token.empty()) answer = probe(server.client, "/v1/cluster", token);
    const std::optional<JsonValue> cluster = parse_answer(answer.body);
    // Which must not end in a third ledger.
    if (readiness.health != Health::ok && cluster && sees_other_ledger(*cluster))
        readiness.advice = "two ledgers are running: don't recover this one; see below";
    report.add(readiness);
    report.add(look_at_metrics(server, metrics, settings));
    if (!settings.data.empty())
        if (const auto rotated =
                look_for_rotation(settings, probe(server.client, "/v1/ledger/key").body))
            report.add(*rotated);
    const ClockEvidence clocks{
        .server_ahead = server.ahead,
        .majority_jump = gauged_time(metrics, "keyledger_clock_majority_jump_seconds")};
    if (token.empty())
        report.add(Finding{Health::ok, "cluster", "not checked: this needs a token", {}});
    else
        report.add(look_at_cluster(answer, cluster, clocks));
    // Only a leader can answer, and a server that is not ready may have none.
    if (server.readiness.status != 200) return;
    report.add(judge_webhooks(probe_list(server.client, "/v1/webhooks", token)));
    const std::vector<JsonValue> edges = probe_list(server.client, "/v1/edges", token);
    report.add(judge_edge_fleet(edges));
    report.add(judge_kept_restrictions(edges));
    if (!edges.empty() || (cluster && items_at(*cluster, "nodes").size() > 1))
        report.add(describe_outages(probe_list(server.client, "/v1/workspaces", token)));
    report.add(look_for_forged_keys(server.client, token));
    report.add(look_at_time_zones(server.client, token));
    report.add(look_at_providers(server.client, credential));
    report.add(look_at_workspaces(server.client, credential.token()));
}

}  // namespace

ExitCode run_doctor(const CommandLine& line, const LoadedSettings& loaded) {
    Settings settings = loaded.settings;
    for (const std::string flag : {"identity", "credentials-command"})
        if (line.has(flag) && !line.has("backups"))
            return say(line, "--" + flag + " needs --backups", ExitCode::usage);
    const auto access = api_access(line);
    if (!access) {
        print_error("keyledger doctor: " + access.error().what);
        return access.error().exit_code;
    }
    DoctorReport report(line);
    report.add(look_at_file_limit(settings.limits.connections_max));
    if (const auto key = key_beside_config(settings, loaded.config_file)) {
        settings.signing_key = *key;
        const std::string what = "the server needs " + *key + " from systemd, or as --signing-key";
        report.add(Finding{Health::ok, "credential", what, {}});
    }
    bool is_ledger_bad = false;
    Safeguards safeguards;
    if (!settings.upstream.urls.empty() || is_edge_directory(settings.data)) {
        report.add(look_at_edge_directory(settings));
        report.add(look_at_upstreams(settings.upstream));
    } else if (!settings.data.empty()) {
        report.add(look_at_directory(settings));
        const std::vector<Finding> ledger = look_at_ledger(settings);
        is_ledger_bad = std::ranges::find(ledger, Health::fail, &Finding::health) != ledger.end();
        report.add(ledger);
        report.add(look_at_log_files(settings));
        if (!is_ledger_bad) safeguards.read_directory(settings);
    }
    report.add(look_at_identity_files(settings));
    report.add(judge_default_settings(loaded));
    if (line.has("backups")) report.add(look_at_backups(line));
    std::vector<Finding> certificates = look_at_certificates(settings);
    const bool has_subject = !settings.data.empty() || line.has("backups");
    if (has_subject && !line.has("url") && !std::getenv("KEYLEDGER_URL")) {
        report.add(certificates);
        report.add(judge_safeguards(safeguards, system_clock().now()));
        return report.finish();
    }
    HttpClient client(access->url, access->authority);
    const AskedServer server = ask_server(client);
    doubt_certificates(certificates, server);
    report.add(certificates);
    look_at_server(server, access->credential, settings, is_ledger_bad, safeguards, report);
    const Timestamp server_time = system_clock().now() + server.ahead.value_or(milliseconds(0));
    report.add(judge_safeguards(safeguards, server_time));
    return report.finish();
}

}}  // namespace keyledger::tools
