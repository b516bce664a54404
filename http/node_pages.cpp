#include "http/node_pages.hpp"

#include "http/openapi.hpp"
#include "http/requests/query.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/text.hpp"
#include "ledger/base/version.hpp"
#include "ledger/values/ledger_format.hpp"
#include "projections/history/edge_holdings.hpp"
#include "replication/async/run_on.hpp"
#include "replication/cluster/cluster.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace {

void begin_page(Exchange& exchange) {
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    exchange.response.content_type = "text/plain; charset=utf-8";
}

// After a start there may be many events to read. The next scrape goes on with them.
boost::asio::awaitable<std::monostate> read_holdings(
    HistoryThread& history, EdgeHoldings& holdings,
    std::chrono::steady_clock::time_point deadline) {
    const auto read = [&] {
        return holdings.read_on() && std::chrono::steady_clock::now() < deadline;
    };
    try {
        co_await history.run(read);
    } catch (const UnreadableLedger&) {  // NOLINT(bugprone-empty-catch)
        // A damaged node needs its metrics most. The count shows what couldn't be read as open.
    }
    co_return std::monostate();
}

bool may_edges_hold_erased(const Tables& tables) {
    const auto edges = tables.edges();
    const bool has_had_edges = !edges->running.empty() || !edges->ended.empty();
    return has_had_edges && tables.retention()->erased_until != 0;
}

bool answers_some_stale_checks(const NodeFacts& node, const ReadLeaseHolder& holder) {
    if (node.may_check && !node.may_check()) return false;
    const std::optional<Duration> age = holder.age(holder.read_lease());
    const ReadGuard reading = node.tables.read();
    for (const WorkspaceEntry& workspace : node.tables.workspaces()) {
        if (workspace.slug != system_slug && serves_stale(workspace.state.load()->document, age))
            return true;
    }
    return false;
}

bool is_ready_while_stale(const NodeFacts& node, const ReadLeaseHolder& holder,
                          const std::optional<std::size_t>& required) {
    constexpr std::size_t answers = 1;
    if (!required) return node.serves_stale && node.serves_stale();
    return *required == answers && answers_some_stale_checks(node, holder);
}

}  // namespace

void show_liveness(const NodeFacts&, Exchange& exchange) {
    begin_page(exchange);
    exchange.response.body = "ok\n";
}

// The word alone, or with `verbose` all that was looked at. What stands here is for anybody: how
// many nodes there are, and not where.
void show_readiness(const NodeFacts& node, Exchange& exchange) {
    QueryReader condition(exchange.request.query, {"require"}, QueryReader::Unknown::ignored);
    const std::optional<std::size_t> required = condition.word("require", {"current", "answers"});
    // Probes may send any other parameter, even a malformed one.
    if (std::ranges::count(condition.faults(), "require", &FieldFault::pointer) > 0) {
        answer_problem(exchange, condition.faults());
        return;
    }
    begin_page(exchange);
    Response& response = exchange.response;
    const bool whole = node.quarantine.empty();
    const bool serving = !node.stopping.load();
    const ReadLeaseHolder* holder = exchange.cluster ? exchange.cluster : exchange.read_leases;
    const bool current = !holder || holder->is_current();
    const bool stray = node.is_stray.load();
    const bool removed = !current && exchange.cluster && !exchange.cluster->status().is_member;
    const bool ready = whole && serving && !stray && !removed &&
                       (current || is_ready_while_stale(node, *holder, required));
    const std::string_view word = !whole     ? "quarantined"
                                  : !serving ? "stopping"
                                  : stray    ? "other_ledger"
                                  : !ready   ? "stale"
                                             : "ready";
    // A disk that is nearly full or stalled is no reason to send checks elsewhere, or to start
    // again.
    const DiskSpace disk = node.disk ? node.disk() : DiskSpace{};
    const std::string_view disk_word = disk.is_stalled() ? "stalled" : to_text(disk.level);
    response.status = ready ? 200 : 503;
    response.body = std::string(word);
    if (ready && !current) response.body += " (stale)";
    if (disk_word != "ok") append_all(response.body, " (disk ", disk_word, ")");
    response.body += "\n";
    QueryReader query(exchange.request.query, {"verbose"});
    if (!query.boolean("verbose").value_or(false)) return;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("ready", ready);
    if (whole && serving && !stray && !current && exchange.cluster) {
        const ClusterStatus cluster = exchange.cluster->status();
        // It may have become current again since.
        writer.field("reason", to_text(cluster.stale.value_or(StaleReason::catching_up)));
        writer.field("voters", cluster.voters).field("votersReached", cluster.voters_reached);
    } else if (!ready) {
        writer.field("reason", word);
    }
    writer.key("checks").begin_object();
    writer.field("serving", serving).field("ledgerWhole", whole);
    writer.field("current", current).field("disk", disk_word);
    if (exchange.cluster)
        writer.field("oldestWriteSeconds",
                     std::chrono::floor<std::chrono::seconds>(disk.oldest_write).count());
    writer.field("appliedSeq", node.tables.applied());
    writer.field("ledgerTime", node.tables.ledger_time()).end_object().end_object();
    answer_json(exchange, response.status, std::move(body));
}

// Of a workspace that isn't there, too: whether it is, strangers need not learn.
void show_portal(const NodeFacts& node, Exchange& exchange) {
    if (!node.has_console()) return answer_problem(exchange, ApiError::not_found);
    std::vector<std::string> origins;
    {
        const ReadGuard reading = node.tables.read();
        const WorkspaceEntry* const workspace =
            node.tables.find_workspace(exchange.captures.front());
        if (workspace) {
            const auto& portal = workspace->state.load()->document.portal;
            if (portal) origins = portal->origins;
        }
    }
    answer_portal(exchange.request, exchange.response, origins);
}

void show_console(const NodeFacts& node, Exchange& exchange) {
    if (!node.has_console()) return answer_problem(exchange, ApiError::not_found);
    answer_console(exchange.request, exchange.response);
}

void show_metrics(const NodeFacts& node, Exchange& exchange) {
    begin_page(exchange);
    exchange.response.content_type = "text/plain; version=0.0.4; charset=utf-8";
    exchange.response.body = node.metrics ? node.metrics() : "";
}

// A busy history thread must not fail a scrape, which then shows the previous count.
boost::asio::awaitable<void> show_fresh_metrics(const NodeFacts& node, HistoryThread& history,
                                                EdgeHoldings& holdings, Exchange& exchange) {
    if (may_edges_hold_erased(node.tables)) {
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
        const auto executor = co_await boost::asio::this_coro::executor;
        const std::function<void(Reply<>)> refresh = [&](Reply<> reply) {
            spawn_for_reply(executor, read_holdings(history, holdings, deadline), std::move(reply));
        };
        co_await await_signal(deadline, refresh);
    }
    show_metrics(node, exchange);
}

void show_version(const NodeFacts&, Exchange& exchange) {
    begin_page(exchange);
    std::string body;
    JsonWriter writer(body);
    const std::string commit = program_commit();
    writer.begin_object()
        .field("name", "keyledger")
        .field("version", program_version())
        .field("commit", commit.empty() ? std::nullopt : std::optional(commit))
        .field("ledgerFormat", ledger_format_newest)
        .end_object();
    answer_json(exchange, 200, std::move(body));
}

void show_openapi(const NodeFacts&, Exchange& exchange) {
    begin_page(exchange);
    answer_json(exchange, 200, std::string(openapi_json()));
}

}}  // namespace keyledger::http
