// `keyledger cluster ...`: who is in the cluster, and what changes that.

#include "ledger/values/ledger_format.hpp"
#include "tools/keyledger/api/curl.hpp"
#include "tools/keyledger/commands/cluster_view.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <chrono>
#include <functional>
#include <string>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::chrono::seconds between_looks{1};
// For a change to show: what was done is told by a node that may not know yet what came of it.
constexpr std::chrono::milliseconds between_glances{100};
constexpr int glances_max = 20;

HttpCall question(const Api& api) {
    return api.call("GET", "/v1/cluster");
}

Result<JsonValue, ExitCode> understand(const Api& api, const HttpAnswer& answer) {
    return api.understand(answer, {"clusterId", "nodes"});
}

// For people, with the program of the node that was asked.
Api::Details cluster_details(Api& api) {
    return [&api](const JsonValue& cluster) {
        const HttpAnswer program = api.ask(api.call("GET", "/version"));
        return cluster_text(cluster, parse_answer(program.body).value_or(JsonValue{}));
    };
}

ExitCode show_members(Api& api, const HttpCall& call) {
    return api.show(call, {"clusterId", "nodes"}, cluster_details(api));
}

// What may pass while a cluster changes: elections, and nodes that begin anew.
bool may_pass(const HttpAnswer& answer) {
    return answer.status == 0 || answer.status == 429 || answer.status >= 500;
}

// Without the id of the request, which is another one each time.
std::string why_not_answered(const HttpAnswer& answer) {
    if (answer.status == 0) return answer.problem;
    const JsonValue problem = parse_answer(answer.body).value_or(JsonValue{});
    const std::string detail = text_at(problem, "detail");
    return "it returns status " + std::to_string(answer.status) +
           (detail.empty() ? "" : ": " + detail);
}

// Makes a change, and shows the cluster once `shows` finds it there, or as it is after a while.
ExitCode show_changed(Api& api, const HttpCall& change,
                      const std::function<bool(const JsonValue& cluster)>& shows) {
    if (api.prints_curl()) return api.print_curl(change);
    auto cluster = understand(api, api.ask(change));
    if (!cluster) return cluster.error();
    for (int glance = 0; glance < glances_max && !shows(*cluster); ++glance) {
        api.client().pause(between_glances);
        const HttpAnswer answer = api.ask(question(api));
        if (may_pass(answer)) continue;
        cluster = understand(api, answer);
        if (!cluster) return cluster.error();
    }
    return api.show(*cluster, cluster_details(api));
}

HttpCall transfer_call(const Api& api, const std::string& to) {
    JsonValue body = json_object();
    if (!to.empty()) add_member(body, "to", json_text(to));
    return api.call("POST", "/v1/cluster:transfer", to_json(body));
}

HttpCall removal(const Api& api, const std::string& node) {
    RequestBody body(api.line());
    body.remarks();
    return api.call("DELETE", "/v1/cluster/nodes/" + url_encoded(node),
                    body.is_empty() ? std::string() : body.text());
}

// One that leads hands over first, to `next` or to whoever is ready: the others would notice only
// after a while that it has gone.
ExitCode remove_member(Api& api, const JsonValue& cluster, const std::string& node,
                       const std::string& next) {
    if (leads(cluster, node) && has_other_voter(cluster, node)) {
        TRY(understand(api, api.ask(transfer_call(api, next))));
    }
    return show_changed(api, removal(api, node),
                        [&](const JsonValue& now) { return member_of(now, node) == nullptr; });
}

// The cluster as it is when `new_node` can take the place of `old_node`; says what it waits for,
// each thing once.
Result<JsonValue, ExitCode> wait_for_replacement(Api& api, const std::string& old_node,
                                                 const std::string& new_node) {
    using State = Replacement::State;
    api.client().stop_on_interrupt();
    std::string said;
    while (true) {
        const HttpAnswer answer = api.ask(question(api));
        std::string awaited;
        if (may_pass(answer)) {
            awaited = base_url(api.client().url()) + " is ready (" + why_not_answered(answer) +
                      "); to use another node, set --url or KEYLEDGER_URL";
        } else {
            auto cluster = understand(api, answer);
            if (!cluster) return cluster;
            const Replacement found = judge_replacement(*cluster, old_node, new_node);
            if (found.state == State::ready) return cluster;
            if (found.state == State::never) return api.fail(found.why, found.exit_code);
            awaited = found.why;
        }
        if (api.client().interrupted()) {
            return api.fail("nothing was changed", ExitCode::error);
        }
        if (awaited != said) api.fail("waiting until " + awaited, ExitCode::success);
        said = awaited;
        api.client().pause(retry_pause(answer, between_looks));
    }
}

ExitCode watch(Api& api) {
    api.client().stop_on_interrupt();
    for (bool is_first = true;; is_first = false) {
        const HttpAnswer answer = api.ask(question(api));
        if (api.client().interrupted()) return ExitCode::success;
        const bool goes_on = !is_first && may_pass(answer);
        const auto cluster = understand(api, answer);
        if (!cluster && !goes_on) return cluster.error();
        if (cluster) {
            if (api.one_format() == OutputFormat::table) begin_screen();
            const ExitCode shown = api.show(*cluster, cluster_details(api));
            if (shown != ExitCode::success) return shown;
        }
        api.client().pause(retry_pause(answer, between_looks));
        if (api.client().interrupted()) return ExitCode::success;
    }
}

}  // namespace

ExitCode show_cluster(Api& api) {
    if (api.line().has("watch") && !api.prints_curl()) return watch(api);
    return show_members(api, question(api));
}

ExitCode add_node(Api& api) {
    RequestBody body(api.line());
    body.text("id", "id");
    body.text("peer", "peer");
    body.text("api", "api");
    body.truth("edge", "edge");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return show_members(api, api.call("POST", "/v1/cluster/nodes", body.text()));
}

ExitCode remove_node(Api& api) {
    const std::string& node = api.line().arguments.front();
    if (api.prints_curl()) return api.print_curl(removal(api, node));
    const JsonValue cluster = TRY(understand(api, api.ask(question(api))));
    const JsonValue* const member = member_of(cluster, node);
    if (!member) return api.fail("the cluster has no such node", ExitCode::not_found);
    const std::string where = text_at(*member, "api");
    const JsonValue* const live = member->find("live");
    const std::string what =
        "Remove node " + node + " (" + where + ")? This can't be undone." +
        (live && live->truth
             ? " It is still running: stop it first, so that its last checks are recorded."
             : "");
    if (const auto refused = refused_by_person(api, "remove", what)) return *refused;
    return remove_member(api, cluster, node, {});
}

ExitCode replace_node(Api& api) {
    const std::string& old_node = api.line().arguments.front();
    const std::string& new_node = api.line().arguments.back();
    if (old_node == new_node)
        return api.fail("OLD and NEW must be different nodes", ExitCode::usage);
    if (api.prints_curl()) return api.print_curl(removal(api, old_node));
    const std::string what = "Remove node " + old_node + " as soon as node " + new_node +
                             " can replace it? This can't be undone.";
    if (const auto refused = refused_by_person(api, "remove", what)) return *refused;
    const JsonValue cluster = TRY(wait_for_replacement(api, old_node, new_node));
    return remove_member(api, cluster, old_node, new_node);
}

ExitCode transfer_leadership(Api& api) {
    const std::vector<std::string>& to = api.line().arguments;
    return show_changed(api, transfer_call(api, to.empty() ? std::string() : to.front()), is_whole);
}

ExitCode upgrade_ledger(Api& api) {
    RequestBody body(api.line());
    body.set("format", json_number(ledger_format_newest));
    body.number("to", "format");
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return api.show(api.call("POST", "/v1/ledger:upgrade", body.text()), {"format"});
}

}}  // namespace keyledger::tools
