#include "tools/keyledger/compare/edge_reports.hpp"

#include <algorithm>
#include <limits>

namespace keyledger { inline namespace tools {
namespace {

// An edge delivers its reports in order, so none up to this one will count again.
void settle_reports(LostChanges& lost, const LostRunId& run, std::uint64_t number) {
    const auto end = lost.runs.upper_bound(run);
    for (auto at = lost.runs.lower_bound({run.first, 0}); at != end; ++at) {
        auto& costs = at->second.last_costs;
        costs.erase(costs.begin(), at->first == run ? costs.upper_bound(number) : costs.end());
    }
}

constexpr std::uint64_t all_reports = std::numeric_limits<std::uint64_t>::max();

// An idle edge sends no reports, but tells the leader that it has none left.
void settle_idle_edges(Api& api, LostChanges& lost) {
    const HttpAnswer answer = api.ask_patiently(api.call("GET", "/v1/edges"));
    const std::optional<JsonValue> list = parse_answer(answer.body);
    const auto date = answer.date();
    if (answer.status != 200 || !list || !date) return;
    // The header is written a moment after the list.
    const Timestamp listed = Timestamp(*date) - std::chrono::seconds(1);
    for (const JsonValue& edge : items_at(*list, "items")) {
        const auto lag = number_at(edge, "reportLagMs");
        if (!lag) continue;
        const Timestamp delivered = listed - Duration(static_cast<Duration::rep>(*lag));
        // Until the edge has said anything, the lag counts from its start.
        if (delivered <= time_at(edge, "startedAt").value_or(Timestamp::min())) continue;
        const LostRunId id = lost_run_id(edge, "id");
        const auto end = lost.runs.upper_bound(id);
        for (auto at = lost.runs.lower_bound({id.first, 0}); at != end; ++at)
            if (delivered > at->second.reported_at) at->second.last_costs.clear();
    }
}

// This goes by the rows, because the ledger drops those of keys that it lacks.
void subtract_delivered(LostChanges& lost, const JsonValue& used) {
    const auto run = lost.runs.find(lost_run_id(used, "node"));
    const std::uint64_t number = decimal_number(text_at(used, "flush")).value_or(0);
    if (run == lost.runs.end() || !run->second.reports.contains(number)) return;
    for (const JsonValue& row : items_at(used, "rows")) {
        const std::uint64_t count = number_at(row, "count").value_or(0);
        const auto key = lost.keys.find(text_at(row, "keyId"));
        if (count == 0 || key == lost.keys.end()) continue;
        for (const auto& [meter, delivered] : amounts_of_row(row)) {
            std::uint64_t& cost = key->second.units[meter].cost;
            cost -= std::min(cost, delivered.cost);
        }
    }
}

}  // namespace

Result<std::vector<std::string>, ExitCode> discount_edge_reports(Api& api, LostChanges& lost) {
    std::vector<std::string> edges;
    for (const auto& [id, run] : lost.runs)
        if (run.has_stopped || !run.reports.empty())
            settle_reports(lost, id, run.has_stopped ? all_reports : 0);
    std::erase_if(lost.runs, [](const auto& run) { return run.second.reports.empty(); });
    if (lost.runs.empty()) return edges;
    // First, so that the events below include whatever these edges have delivered.
    settle_idle_edges(api, lost);
    const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
        const JsonValue& data = value_at(event, "data");
        if (data.find("flush")) subtract_delivered(lost, data);
        if (true_at(data, "clean")) settle_reports(lost, lost_run_id(data, "edge"), all_reports);
        for (const JsonValue& report : items_at(data, "reports"))
            settle_reports(lost, lost_run_id(report, "edge"),
                           number_at(report, "number").value_or(0));
        return {};
    };
    const ExitCode read = api.each_item("/v1/events",
                                        {{"type", "KeysUsed,UsageReported,EdgeStopped"},
                                         {"from", std::to_string(lost.shared_until)}},
                                        take);
    if (read != ExitCode::success) return read;
    if (api.line().has("edges-gone")) return edges;
    for (const auto& [id, run] : lost.runs) {
        for (const auto& [number, costs] : run.last_costs)
            for (const auto& [of, cost] : costs)
                lost.keys[of.first].units[of.second].in_flight += cost;
        if (!run.last_costs.empty()) edges.push_back(id.first);
    }
    return edges;
}

}}  // namespace keyledger::tools
