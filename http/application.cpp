#include "http/application.hpp"

#include "http/forward/leader.hpp"
#include "http/server/server.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/text.hpp"
#include "replication/cluster/cluster.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::string_view at_least_header = "X-Ledger-At-Least";
constexpr std::string_view latest = "latest";
constexpr std::chrono::milliseconds at_least_wait{1000};
// For this node to show what it says that another one did. The answer is given all the same.
constexpr std::chrono::milliseconds shown_wait{1000};
// For the leader to say how the cluster does: else this node says what it knows.
constexpr std::chrono::milliseconds status_deadline{1000};

// Only the leader knows how followers and webhooks are doing at this moment.
bool shows_leaders_view(const Routed& routed) {
    return routed.kind == Routed::Kind::action &&
           (routed.action == Action::show_cluster || routed.action == Action::list_webhooks ||
            routed.action == Action::get_webhook);
}

Duration leaders_time_for(const Routed& routed) {
    if (shows_leaders_view(routed)) return status_deadline;
    // The leader waits up to 15 s for the webhook's endpoint.
    const bool pings = routed.kind == Routed::Kind::action && routed.action == Action::test_webhook;
    return pings ? 2 * leader_deadline : leader_deadline;
}

}  // namespace

Application::Application(const Tables& tables, AppliedSignal& signal, DataPlane& data,
                         AdminDoor& door, ProofSources proofs, BackupSources backups,
                         const PortalSessions& portals, ApplicationLimits limits)
    : tables_(tables),
      signal_(signal),
      data_(data),
      door_(door),
      workspaces_(door),
      keys_(door),
      audit_(door, signal),
      ledger_(door, std::move(proofs)),
      backups_(door, std::move(backups)),
      nodes_(door),
      sessions_(door),
      portals_(door, portals),
      webhooks_(door),
      leaks_(door, keys_),
      limits_(limits) {}

// The body of one who may not ask is drained and not kept: strangers must not be able to fill the
// memory. What they are told does not depend on it.
std::size_t Application::body_bytes_max(const Request& request) const {
    return body_bytes_max(route(request.method, request.path), request);
}

BodyAllowance Application::allow_body(const Request& request) {
    const Routed routed = route(request.method, request.path);
    if (routed.body == BodyRead::signed_report) return leaks_.allow_github_body(request);
    return {.bytes_max = body_bytes_max(routed, request)};
}

std::size_t Application::body_bytes_max(const Routed& routed, const Request& request) const {
    if (!may_send_body(routed, request)) return 0;
    if (routed.body == BodyRead::token_form) return revocation_form_bytes_max;
    return routed.body == BodyRead::import ? limits_.import_bytes_max : limits_.body_bytes_max;
}

bool Application::may_send_body(const Routed& routed, const Request& request) const {
    if (routed.body == BodyRead::nothing || routed.body == BodyRead::signed_report) return false;
    if (routed.body == BodyRead::token_form) return true;
    if (!routed.portal.empty()) return door_.is_known_customer(request, routed.portal);
    return routed.kind == Routed::Kind::data ? data_.may_send_body(request)
                                             : door_.is_known_admin(request);
}

Exchange Application::exchange(const Request& request, Response& response) const {
    return {.request = request,
            .response = response,
            .request_id = request_id_of(request),
            .seq = tables_.applied(),
            .thread = http_thread_index(),
            .captures = {},
            .cluster = cluster_,
            .read_leases = cluster_};
}

// In every answer, whoever made it.
void Application::finish(const Exchange& exchange) const {
    append_all(exchange.response.headers, "X-Request-Id: ", exchange.request_id,
               "\r\nX-Ledger-Seq: ", Digits(exchange.seq), "\r\n");
    if (!quarantine_.empty()) {
        append_header(exchange.response.headers, "X-Ledger-Quarantine", quarantine_);
    }
}

// True if the request is answered: it is none that a check can be made of, or none may be made.
bool Application::refuse_data(DataRoute route, Exchange& exchange) const {
    if (!quarantine_.empty() && route != DataRoute::errors) {
        answer_unavailable(exchange, ApiError::quarantined);
        return true;
    }
    const bool is_verify = route == DataRoute::verify;
    if (!is_verify || has_body_type(exchange.request, json_content_type)) return false;
    answer_problem(exchange, ApiError::unsupported_media_type);
    return true;
}

Service::Later Application::answer(const Request& request, Response& response) {
    Waiting waiting{.routed = route(request.method, request.path),
                    .exchange = exchange(request, response),
                    .use = {}};
    waiting.exchange.portal = waiting.routed.portal;
    if (answer_now(waiting)) {
        finish(waiting.exchange);
        return {};
    }
    return answer_later(std::move(waiting));
}

bool Application::answer_now(Waiting& waiting) const {
    const Routed& routed = waiting.routed;
    Exchange& now = waiting.exchange;
    if (routed.kind == Routed::Kind::action && routed.action < Action::livez) return false;
    if (header(now.request, at_least_header)) return false;
    switch (routed.kind) {
        case Routed::Kind::data:
            return refuse_data(routed.data, now) ||
                   data_.answer_now(routed.data, routed.rest, now, waiting.use);
        case Routed::Kind::action:
            now.captures = routed.captures;
            return answer_page(routed.action, now);
        default:
            answer_unrouted(routed, now);
            return true;
    }
}

// Waits until the node has the event that the client has seen elsewhere; false if that was
// answered.
asio::awaitable<bool> Application::reach(Exchange& exchange) {
    const auto field = header(exchange.request, at_least_header);
    if (!field) co_return true;
    if (*field == latest) {
        // What this node then shows is as good as what any other does.
        exchange.read_leases = nullptr;
        bool caught_up = true;
        if (cluster_) caught_up = co_await cluster_->catch_up(at_least_wait);
        if (!caught_up) answer_unavailable(exchange, ApiError::stale);
        exchange.seq = tables_.applied();
        co_return caught_up;
    }
    std::uint64_t seq = 0;
    const auto [stop, error] = std::from_chars(field->data(), field->data() + field->size(), seq);
    if (error != std::errc{} || stop != field->data() + field->size()) {
        const FieldFault fault{
            std::string(at_least_header), FieldProblem::malformed_header, {}, FaultPlace::header};
        answer_problem(exchange, std::span<const FieldFault>(&fault, 1));
        co_return false;
    }
    const bool reached = co_await signal_.wait(seq, at_least_wait);
    if (!reached) answer_unavailable(exchange, ApiError::stale);
    exchange.seq = tables_.applied();
    co_return reached;
}

asio::awaitable<void> Application::answer_later(Waiting waiting) {
    const Routed& routed = waiting.routed;
    Exchange& now = waiting.exchange;
    now.captures = routed.captures;
    if (routed.body == BodyRead::token_form && !self_revocation_) {
        answer_problem(now, ApiError::not_found);
        co_return finish(now);
    }
    if (routed.body == BodyRead::signed_report) {
        const bool is_admitted = co_await leaks_.admit_github(now);
        if (!is_admitted) co_return finish(now);
    }
    const bool shows_status = shows_leaders_view(routed);
    const bool for_leader = routed.changes || shows_status;
    // A change by one who may make none any more comes to nothing, since a node that was deposed
    // can commit none; and how the cluster does is asked when it does badly.
    const bool shows_cluster = shows_status && routed.action == Action::show_cluster;
    if (routed.changes || shows_cluster) now.read_leases = nullptr;
    // Who leads seals the heads of all keys, and alone has what such a proof is made of.
    const bool wants_seal = routed.kind == Routed::Kind::action &&
                            routed.action == Action::key_events && asks_for_proof(now.request);
    const bool was_passed = now.request.passed_by != 0;
    if ((for_leader || wants_seal) && cluster_ && !was_passed && !cluster_->leads()) {
        const auto why = co_await answer_by_leader(now, leaders_time_for(routed));
        if (!why) {
            // All headers are there. What was changed is told when it shows here too.
            if (routed.changes) co_await signal_.wait(now.seq, shown_wait);
            co_return;
        }
        // Nothing was done, and by now it may be this node that leads.
        const bool leads_now = *why == Unavailable::not_leading && cluster_->leads();
        if (routed.changes && !leads_now) {
            const bool removes =
                routed.kind == Routed::Kind::action && routed.action == Action::remove_node;
            if (removes && *why == Unavailable::outcome_unknown)
                co_await nodes_.remove_unanswered(now);
            else
                answer_unavailable(now, *why);
            finish(now);
            co_return;
        }
    }
    co_await answer_here(waiting);
    // So is a use that the leader committed.
    if (now.seq > tables_.applied()) co_await signal_.wait(now.seq, shown_wait);
    finish(now);
}

asio::awaitable<void> Application::answer_here(Waiting& waiting) {
    const Routed& routed = waiting.routed;
    Exchange& exchange = waiting.exchange;
    const bool reached = co_await reach(exchange);
    if (!reached) co_return;
    // Thrown away when it came, since its sender was not known here yet.
    if (exchange.request.body_discarded && may_send_body(routed, exchange.request)) {
        answer_unavailable(exchange, ApiError::unavailable);
        co_return;
    }
    switch (routed.kind) {
        case Routed::Kind::data:
            if (!refuse_data(routed.data, exchange)) {
                co_await data_.answer(routed.data, routed.rest, exchange, waiting.use);
            }
            break;
        case Routed::Kind::action:
            co_await answer_action(routed.action, exchange);
            break;
        default:
            answer_unrouted(routed, exchange);
            break;
    }
}

void Application::refuse(TransportFault fault, const Request& request, Response& response) {
    Exchange now = exchange(request, response);
    response.body.clear();
    response.status = append_problem(response.body, {now.locale(), now.request_id}, fault);
    response.content_type = problem_content_type;
    append_header(response.headers, "Cache-Control", "no-store");
    append_header(response.headers, "Vary", "Accept-Language");
    if (fault == TransportFault::overloaded) append_header(response.headers, "Retry-After", "1");
    finish(now);
}

}}  // namespace keyledger::http
