// What the application answers at once, and to anybody: proofs, health, metrics, its own
// description (declared in application.hpp).

#include "http/application.hpp"
#include "http/openapi.hpp"
#include "http/requests/query.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/text.hpp"
#include "ledger/base/version.hpp"
#include "ledger/rules/ledger_format.hpp"
#include "replication/cluster/cluster.hpp"

#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

// What lets others prove the ledger and needs no credential.
bool Application::answer_proof(Action action, Exchange& exchange) const {
    switch (action) {
        case Action::ledger_checkpoint:
            ledger_.checkpoint(exchange);
            return true;
        case Action::witnessed_checkpoint:
            ledger_.witnessed_checkpoint(exchange);
            return true;
        case Action::ledger_key:
            ledger_.key(exchange);
            return true;
        case Action::ledger_policy:
            ledger_.policy(exchange);
            return true;
        case Action::inclusion_proof:
            ledger_.inclusion(exchange);
            return true;
        case Action::consistency_proof:
            ledger_.consistency(exchange);
            return true;
        default:
            return false;
    }
}

// The word alone, or with `verbose` all that was looked at. What stands here is for anybody: how
// many nodes there are, and not where.
void Application::answer_readiness(Exchange& exchange) const {
    Response& response = exchange.response;
    const bool whole = quarantine_.empty();
    const bool serving = !stopping_.load();
    const bool current = !cluster_ || cluster_->is_current();
    const bool ready = whole && serving && current;
    const std::string_view word = !whole     ? "quarantined"
                                  : !serving ? "stopping"
                                  : !current ? "stale"
                                             : "ready";
    // A disk that is nearly full is no reason to send checks elsewhere, or to start again.
    const DiskLevel disk = disk_().level;
    response.status = ready ? 200 : 503;
    response.body = std::string(word);
    if (disk != DiskLevel::ok) append_all(response.body, " (disk ", to_text(disk), ")");
    response.body += "\n";
    QueryReader query(exchange.request.query, {"verbose"});
    if (!query.boolean("verbose").value_or(false)) return;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("ready", ready);
    if (whole && serving && !current) {
        const ClusterStatus cluster = cluster_->status();
        // It may have become current again since.
        writer.field("reason", to_text(cluster.stale.value_or(StaleReason::catching_up)));
        writer.field("voters", cluster.voters).field("votersReached", cluster.voters_reached);
    } else if (!ready) {
        writer.field("reason", word);
    }
    writer.key("checks").begin_object();
    writer.field("serving", serving).field("ledgerWhole", whole);
    writer.field("current", current).field("disk", to_text(disk));
    writer.field("appliedSeq", tables_.applied());
    writer.field("ledgerTime", tables_.ledger_time()).end_object().end_object();
    answer_json(exchange, response.status, std::move(body));
}

// Of a workspace that isn't there, too: whether it is, strangers need not learn.
void Application::answer_portal_page(Exchange& exchange) const {
    if (!has_console()) return answer_problem(exchange, ApiError::not_found);
    std::vector<std::string> origins;
    {
        const ReadGuard reading = tables_.read();
        const WorkspaceEntry* const workspace = tables_.find_workspace(exchange.captures.front());
        if (workspace) {
            const auto& portal = workspace->state.load()->document.portal;
            if (portal) origins = portal->origins;
        }
    }
    answer_portal(exchange.request, exchange.response, origins);
}

void Application::answer_unrouted(const Routed& routed, Exchange& exchange) const {
    if (routed.kind == Routed::Kind::wrong_method) {
        answer_problem(exchange, ApiError::method_not_allowed);
        append_header(exchange.response.headers, "Allow", routed.allow);
    } else if (routed.kind == Routed::Kind::not_for_customers) {
        answer_problem(exchange, Rejection{Refusal::beyond_authority});
    } else if (!has_console() || !lead_to_console(exchange.request, exchange.response)) {
        answer_problem(exchange, ApiError::not_found);
    }
}

bool Application::answer_page(Action action, Exchange& exchange) const {
    Response& response = exchange.response;
    if (action == Action::console) {
        if (has_console())
            answer_console(exchange.request, response);
        else
            answer_problem(exchange, ApiError::not_found);
        return true;
    }
    if (action == Action::portal) {
        answer_portal_page(exchange);
        return true;
    }
    append_header(response.headers, "Cache-Control", "no-store");
    response.content_type = "text/plain; charset=utf-8";
    switch (action) {
        case Action::livez:
            response.body = "ok\n";
            return true;
        case Action::readyz:
            answer_readiness(exchange);
            return true;
        case Action::metrics:
            response.content_type = "text/plain; version=0.0.4; charset=utf-8";
            response.body = metrics_page_ ? metrics_page_() : "";
            return true;
        case Action::version: {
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
            return true;
        }
        case Action::openapi:
            answer_json(exchange, 200, std::string(openapi_json()));
            return true;
        default:
            return false;
    }
}

}}  // namespace keyledger::http
