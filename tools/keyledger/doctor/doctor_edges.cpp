#include "tools/keyledger/doctor/doctor_edges.hpp"

#include "http/text/wording.hpp"
#include "ledger/rules/workspace.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/doctor/doctor_cluster.hpp"
#include "tools/keyledger/doctor/doctor_probe.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t edges_named_max = 3;
constexpr double feed_lag_told_seconds = 5;

std::string some_edge_names(std::vector<std::string> names) {
    std::ranges::sort(names);
    const std::size_t all = names.size();
    names.resize(std::min(all, edges_named_max));
    return joined(names, ", ") +
           (all > names.size() ? " and " + grouped(all - names.size()) + " more" : "");
}

std::string advice_for_edges(const std::string& state) {
    if (state == "slow")
        return "check their network and load; if they are just far away, raise edges.slow_after";
    if (state == "silent")
        return "run doctor on their machines; `keyledger edges forget` drops one that is gone";
    return "only the leader knows their state; run doctor again when it can be reached";
}

// Within `staleFor`, an edge is ready without one.
bool edge_lacks_lease(const HttpAnswer& readiness) {
    const JsonValue answer = parse_answer(readiness.body).value_or(JsonValue{});
    const JsonValue* const checks = answer.find("checks");
    const JsonValue* const current = checks ? checks->find("current") : nullptr;
    return current && !current->truth;
}

Finding judge_edge_readiness(const HttpAnswer& readiness, std::string_view metrics) {
    if (gauge_of(metrics, "keyledger_edge_feed_mismatch") == 1) {
        return {Health::fail, "light edge",
                "it denies checks: its feed doesn't match what the ledger has signed",
                "keep its log; see docs/operate/runbooks.md, A light edge reports a mismatch"};
    }
    const std::string advice =
        "its log says why; doctor with the edge's --config tests its upstream URLs and token, "
        "and `keyledger edges list` shows whether it is slow";
    if (readiness.status == 200 && edge_lacks_lease(readiness)) {
        return {Health::warn, "light edge",
                "stale: it has no lease, and answers until staleFor has passed", advice};
    }
    if (readiness.status == 200) return {Health::ok, "light edge", "ready, with a lease", {}};
    if (text_at(parse_answer(readiness.body).value_or(JsonValue{}), "reason") != "stale")
        return judge_readiness(readiness);
    return {Health::fail, "light edge", "not ready: it has no lease", advice};
}

Finding judge_edge_reserve(double seconds_left, std::string_view metrics) {
    const std::chrono::seconds left(static_cast<std::int64_t>(std::min(seconds_left, 1e9)));
    const std::string what = "without another lease, staleFor ends in " + length_text(left);
    if (gauge_of(metrics, "keyledger_edge_can_start_from_disk") == 1)
        return {Health::ok, "outages", what + "; it can start from its disk", {}};
    return {Health::warn, "outages", what + "; it can't start without a voter",
            "look for feed_not_saved in its log, and check the token in upstream_token_file"};
}

Finding look_at_upstream(const std::string& url, const UpstreamFlags& upstream,
                         const std::string& token) {
    const std::optional<ServerUrl> server = parse_api_url(url);
    if (!server) return {Health::fail, "upstream", "a URL is not valid", "use https://HOST:PORT"};
    HttpClient client(*server, upstream.ca);
    const HttpAnswer key = probe(client, "/v1/ledger/key");
    if (key.status != 200) {
        const std::string why = failure_lines(key).front();
        const bool names_url = why.find(url) != std::string::npos;
        return {Health::warn, "upstream", names_url ? why : url + ": " + why,
                "check that a voter runs there, the network, and upstream_ca"};
    }
    if (key.body.find(upstream.key) == std::string::npos) {
        return {Health::fail, "upstream", url + " doesn't sign with the key in upstream_key",
                "if the signing key was rotated, set the new verifier key; otherwise this is "
                "another ledger"};
    }
    // The token is checked before the query, so this tests it without starting a feed.
    const HttpAnswer feed = probe(client, "/v1/edge/feed?after=none", token);
    if (feed.status == 401) {
        return {Health::fail, "upstream", url + " refuses the group's token",
                "put the current one into " + upstream.token_file};
    }
    if (feed.status != 400 || probe(client, "/readyz").status != 200) {
        return {Health::warn, "upstream", url + " can't serve light edges now",
                "check its version, and run `keyledger doctor --url " + url + "`"};
    }
    return {Health::ok, "upstream", url + " is ready, and accepts the token", {}};
}

}  // namespace

std::vector<Finding> judge_edge_fleet(const std::vector<JsonValue>& edges) {
    // The edges' names, by group and state.
    std::map<std::string, std::map<std::string, std::vector<std::string>>> groups;
    std::vector<std::string> overdue, unleased;
    for (const JsonValue& edge : edges) {
        const std::string name = text_at(edge, "name");
        const std::string state = text_at(edge, "state");
        groups[text_at(edge, "group")][state.empty() ? "unknown" : state].push_back(
            name.empty() ? text_at(edge, "id") : name);
        if (true_at(edge, "renewalsFail"))
            unleased.push_back(name.empty() ? text_at(edge, "id") : name);
        if (state != "silent" && true_at(edge, "reportsOverdue"))
            overdue.push_back(name.empty() ? text_at(edge, "id") : name);
    }
    std::vector<Finding> findings;
    if (!unleased.empty()) {
        findings.push_back({Health::warn, "edges",
                            "renewals of leases fail (" + some_edge_names(unleased) + ")",
                            "look for lease_not_renewed in their logs; after a new signing key, "
                            "restart them with the key from `keyledger edges key`"});
    }
    if (!overdue.empty()) {
        findings.push_back({Health::warn, "edges",
                            "usage reports are overdue (" + some_edge_names(overdue) + ")",
                            "look for reports_delayed in their logs"});
    }
    for (const auto& [group, states] : groups) {
        const bool is_down = !states.contains("current") && !states.contains("unknown");
        for (const auto& [state, names] : states) {
            Finding finding{Health::ok, "edges", "group " + group, {}};
            finding.what += ": " + grouped(names.size()) + " " + state;
            if (state != "current") {
                finding.health = is_down ? Health::fail : Health::warn;
                finding.what += " (" + some_edge_names(names) + ")";
                if (is_down) finding.what += ", and none is current";
                finding.advice = advice_for_edges(state);
            }
            findings.push_back(std::move(finding));
        }
    }
    return findings;
}

std::vector<Finding> judge_kept_restrictions(const std::vector<JsonValue>& edges) {
    std::vector<std::string> names;
    for (const JsonValue& edge : edges)
        if (const JsonValue* keeps = edge.find("keepsRestrictions"); keeps && keeps->truth)
            names.push_back(text_at(edge, text_at(edge, "name").empty() ? "id" : "name"));
    if (names.empty()) return {};
    return {{Health::warn, "edges",
             "restrictions that a restore lost are kept by " + some_edge_names(names),
             "repeat them with `keyledger keys compare --with EDGE-DIR --revoke`, then run "
             "`keyledger edges accept-history`"}};
}

std::vector<Finding> describe_outages(const std::vector<JsonValue>& workspaces) {
    std::map<std::string, std::vector<std::string>> slugs;
    for (const JsonValue& workspace : workspaces) {
        if (text_at(workspace, "slug") == system_slug) continue;
        const std::string limit = text_at(workspace, "staleFor");
        std::string choice =
            limit.empty() ? "answers without a time limit" : "answers for " + limit;
        if (text_at(workspace, "onStale") != "serve") choice = "denies checks";
        slugs[choice].push_back(text_at(workspace, "slug"));
    }
    std::vector<Finding> findings;
    findings.reserve(slugs.size());
    for (const auto& [choice, names] : slugs) {
        std::string what = "a cut-off node " + choice + " in " + some_edge_names(names);
        // Any key or customer may have a quota of its own, so the plans alone can't rule this out.
        if (choice.starts_with("answers"))
            what += ", but denies exact quotas at once, and others after one overdraft";
        findings.push_back(
            {Health::ok, "outages", what,
             choice.starts_with("answers for")
                 ? ""
                 : "with `workspaces update SLUG --on-stale serve --stale-for 15m` it "
                   "answers checks without an exact quota, and may miss revocations, for that "
                   "long"});
    }
    return findings;
}

bool is_light_edge_page(std::string_view metrics) {
    return gauge_of(metrics, "keyledger_edge_lease_held").has_value();
}

std::vector<Finding> judge_light_edge(const HttpAnswer& readiness, std::string_view metrics) {
    std::vector<Finding> findings{judge_edge_readiness(readiness, metrics)};
    const bool is_stale = readiness.status == 200 && edge_lacks_lease(readiness);
    if (!is_stale && gauge_of(metrics, "keyledger_edge_feed_lag_seconds") > feed_lag_told_seconds) {
        findings.push_back({Health::warn, "feed", "changes arrive more than 5 seconds late",
                            "check its network, and that no proxy buffers /v1/edge/feed"});
    }
    if (const auto left = gauge_of(metrics, "keyledger_edge_stale_left_seconds"); left > 0)
        findings.push_back(judge_edge_reserve(*left, metrics));
    const double unreported = gauge_of(metrics, "keyledger_edge_unreported_checks").value_or(0);
    const auto checks = static_cast<std::size_t>(unreported > 0 ? std::min(unreported, 1e18) : 0);
    const bool is_at_risk = checks > 0 && (is_stale || readiness.status != 200);
    findings.push_back({is_at_risk ? Health::warn : Health::ok, "usage",
                        counted(checks, "check is", "checks are") + " waiting to be reported",
                        is_at_risk ? "keep its data directory until it has reached a voter" : ""});
    return findings;
}

std::vector<Finding> look_at_upstreams(const UpstreamFlags& upstream) {
    if (upstream.urls.empty()) return {};
    const FileText token = read_token_file(upstream.token_file);
    if (!token.problem.empty() || token.text.empty() || !may_be_token(token.text)) {
        return {{Health::fail, "upstream", upstream.token_file + " doesn't hold a token",
                 "store only the token that `keyledger edge-groups create` printed"}};
    }
    std::vector<Finding> findings;
    findings.reserve(upstream.urls.size());
    for (const std::string& url : upstream.urls)
        findings.push_back(look_at_upstream(url, upstream, token.text));
    // One voter is enough for an edge.
    if (std::ranges::count(findings, Health::ok, &Finding::health) == 0)
        for (Finding& finding : findings) finding.health = Health::fail;
    return findings;
}

}}  // namespace keyledger::tools
