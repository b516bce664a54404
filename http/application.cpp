#include "http/application.hpp"

#include "http/api/edges/edge_access.hpp"
#include "http/console/compression.hpp"
#include "http/door/asked_filters.hpp"
#include "http/forward/leader.hpp"
#include "http/request_recorder.hpp"
#include "http/requests/field_reader.hpp"
#include "http/responses/check_counts.hpp"
#include "http/responses/transport_answer.hpp"
#include "http/server/server.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/text.hpp"
#include "replication/cluster/cluster.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// Edges can't know a voter's limits.body_bytes_max, so their protocol has its own limit.
constexpr std::size_t edge_body_bytes_max = 1024 * 1024;

namespace asio = boost::asio;

constexpr std::string_view at_least_header = "X-Ledger-At-Least";
constexpr std::string_view latest = "latest";
constexpr std::chrono::milliseconds at_least_wait{1000};
// For this node to show what it says that another one did. The answer is given all the same.
constexpr std::chrono::milliseconds shown_wait{1000};
constexpr std::chrono::seconds unknown_sender_time_max{10};

// Whether the leader's response says that it lacks a route which this node has. A 404 for a missing
// record names a rule, except for a missing session.
bool is_unknown_to_leader(const Route& row, const Exchange& exchange, const Tables& tables) {
    const Response& response = exchange.response;
    const bool is_unrouted =
        response.status == 405 ||
        (response.status == 404 && response.body.find("\"rule\":") == std::string::npos &&
         row.access.who != AccessRule::Who::session);
    return is_unrouted && read_by_all(*tables.formats(), *tables.nodes()) < ledger_format_newest;
}

// For the record of a request that gets no response from its handler. Hanging up hides no refusal.
void describe_interruption(Exchange& exchange, const std::exception& failure) {
    if (!exchange.trail.cause.empty()) return;
    const auto* error = dynamic_cast<const boost::system::system_error*>(&failure);
    const bool has_left = error && error->code() == asio::error::operation_aborted;
    exchange.response.status = has_left ? 499 : 500;
    exchange.trail.cause = has_left ? "client_left" : to_text(ApiError::internal);
}

// A change may have been committed already, so it doesn't get the status that invites a retry.
void answer_unreadable(const Route& row, Exchange& exchange) {
    exchange.response = Response{};
    if (row.changes()) return answer_problem(exchange, ApiError::internal);
    answer_unavailable(exchange, ApiError::unavailable);
}

// Returns false if the request was refused before its handler ran.
asio::awaitable<bool> admit_and_handle(const Route& row, const HandlerCall& call) {
    Exchange& exchange = call.exchange;
    OrProblem<void> admitted = row.admits(call);
    try {
        if (admitted && row.has_filters(call)) {
            std::string_view workspace;
            if (row.names_workspace()) workspace = exchange.captures.front();
            admitted =
                co_await check_asked_filters(call.all.door, exchange, *call.caller, workspace);
        }
        if (!admitted) {
            answer_request_problem(exchange, admitted.error());
            co_return false;
        }
        Service::Later later = row.handler(call);
        if (later) co_await std::move(*later);
    } catch (const UnreadableLedger&) {
        answer_unreadable(row, exchange);
    }
    co_return true;
}

}  // namespace

Application::Application(const Tables& tables, AppliedSignal& signal, DataPlane& data,
                         AdminDoor& door, ProofSources proofs, BackupSources backups,
                         const PortalSessions& portals, ApplicationLimits limits)
    : tables_(tables),
      signal_(signal),
      data_(data),
      authenticator_(door.authenticator()),
      handlers_{.door = door,
                .node{tables},
                .workspaces = WorkspaceHandlers(door),
                .audit{door, signal},
                .proofs{door, proofs},
                .feeds{door, signal, proofs, handlers_.node.quarantine},
                .leases{door, proofs.keys},
                .backups{door, std::move(backups)},
                .portals{door, portals},
                .webhooks = WebhookHandlers(door),
                .leaks = LeakHandlers(door),
                .jobs{door, *this}},
      limits_(limits) {
    data_.receipt_keys().derive_from(proofs.keys);
}

// The body of one who may not ask is drained and not kept: strangers must not be able to fill the
// memory. What they are told does not depend on it.
std::size_t Application::body_bytes_max(const Request& request) const {
    return body_bytes_max(route(request.method, request.path), request);
}

BodyAllowance Application::allow_body(const Request& request) {
    const Routed routed = route(request.method, request.path);
    if (routed.body == BodyRead::signed_report) return handlers_.leaks.allow_github_body(request);
    const std::size_t allowed = body_bytes_max(routed, request);
    if (allowed > 0) return {.bytes_max = allowed, .budget = &body_memory_.for_arriving(routed)};
    if (routed.body == BodyRead::nothing) return {};
    // The sender's key may be so new that only the leader knows it, or this node once it has caught
    // up. Such bodies are kept as long as a small budget lasts.
    const bool may_be_behind = cluster_ && (!cluster_->leads() || header(request, at_least_header));
    const std::size_t limit = limit_of(routed.body);
    const std::uint64_t length =
        parse_whole_number(header(request, "Content-Length").value_or("")).value_or(limit);
    auto slot = may_be_behind && length <= limit ? unknown_senders_.reserve(length) : nullptr;
    if (!slot) return {};
    return {limit, std::move(slot), unknown_sender_time_max};
}

std::size_t Application::body_bytes_max(const Routed& routed, const Request& request) const {
    return may_send_body(routed, request) ? limit_of(routed.body) : 0;
}

std::size_t Application::limit_of(BodyRead body) const {
    if (body == BodyRead::token_form) return revocation_form_bytes_max;
    if (body == BodyRead::grant_form) return grant_form_bytes_max;
    if (body == BodyRead::signed_report) return github_report_bytes_max;
    if (body == BodyRead::from_edge) return edge_body_bytes_max;
    return body == BodyRead::import ? limits_.import_bytes_max : limits_.body_bytes_max;
}

bool Application::may_send_body(const Routed& routed, const Request& request) const {
    if (routed.body == BodyRead::nothing || routed.body == BodyRead::signed_report) return false;
    if (routed.body == BodyRead::token_form) return true;
    if (routed.body == BodyRead::grant_form) return true;
    if (routed.body == BodyRead::from_edge)
        return find_edge_group(tables_, request, handlers_.door.now()).has_value();
    if (!routed.portal.empty()) return authenticator_.is_known_customer(request, routed.portal);
    return routed.kind == Routed::Kind::data ? data_.may_send_body(request)
                                             : authenticator_.is_known_admin(request);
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

// Most checks have nothing to record, and don't pay for the call.
void Application::record(const Routed& routed, Exchange& exchange) const {
    if (routed.kind == Routed::Kind::data && routed.data != DataRoute::errors)
        check_counts.count_if_unanswered(exchange);
    if (routed.row || exchange.trail.held || !exchange.trail.cause.empty())
        record_request(handlers_.door, routed, exchange);
}

// In every answer, whoever made it.
void Application::add_headers(const Exchange& exchange) const {
    append_common_headers(exchange);
    if (!handlers_.node.quarantine.empty()) {
        append_header(exchange.response.headers, "X-Ledger-Quarantine", handlers_.node.quarantine);
    }
}

void Application::finish(OpenRequest& open) const {
    record(open.routed, open.exchange);
    add_headers(open.exchange);
}

// True if the request is answered: it is none that a check can be made of, or none may be made.
bool Application::refuse_data(DataRoute route, Exchange& exchange) const {
    if (!handlers_.node.quarantine.empty() && route != DataRoute::errors) {
        answer_unavailable(exchange, ApiError::quarantined);
        return true;
    }
    // No revocation reaches a removed node, and that is no outage for `onStale` to bridge.
    const Cluster* cluster = exchange.cluster;
    const bool is_outside = handlers_.node.is_stray.load(std::memory_order_relaxed) ||
                            (cluster && !cluster->is_member() && cluster->is_cut_off());
    if (is_outside && route != DataRoute::errors) {
        answer_unavailable(exchange, ApiError::stale);
        return true;
    }
    if (!takes_json(route) || has_body_type(exchange.request, json_content_type)) return false;
    answer_problem(exchange, ApiError::unsupported_media_type);
    return true;
}

bool Application::answer_now(OpenRequest& open) {
    const Routed& routed = open.routed;
    Exchange& now = open.exchange;
    now.portal = routed.portal;
    now.trail.holds = routed.row ? HoldUses::always : HoldUses::of_bound_keys;
    if (routed.row && routed.row->dispatch.to != Dispatch::To::this_node_at_once) return false;
    if (header(now.request, at_least_header)) return false;
    switch (routed.kind) {
        case Routed::Kind::data:
            return refuse_data(routed.data, now) ||
                   data_.answer_now(routed.data, routed.rest, now, open.progress);
        case Routed::Kind::row:
            now.captures = routed.captures;
            routed.row->handler({handlers_, now, nullptr});
            return true;
        default:
            answer_unrouted(routed, now);
            return true;
    }
}

void Application::answer_unrouted(const Routed& routed, Exchange& exchange) const {
    if (routed.kind == Routed::Kind::wrong_method) {
        answer_problem(exchange, ApiError::method_not_allowed);
        append_header(exchange.response.headers, "Allow", routed.allow);
    } else if (routed.kind == Routed::Kind::not_for_customers) {
        answer_problem(exchange, Rejection{Refusal::beyond_authority});
    } else if (!handlers_.node.has_console() ||
               !lead_to_console(exchange.request, exchange.response)) {
        answer_problem(exchange, ApiError::not_found);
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
        answer_bad_header(exchange, at_least_header, FieldProblem::malformed_header);
        co_return false;
    }
    const bool reached = co_await signal_.wait(seq, at_least_wait);
    if (!reached) answer_unavailable(exchange, ApiError::stale);
    exchange.seq = tables_.applied();
    co_return reached;
}

asio::awaitable<void> Application::wait_until_shown(std::uint64_t seq) {
    co_await signal_.wait(seq, shown_wait);
}

// Every request that waits is recorded here, however it ends.
asio::awaitable<void> Application::answer_later(OpenRequest& open) {
    const Routed& routed = open.routed;
    const CheckStopwatch stopwatch(routed.kind == Routed::Kind::data &&
                                   routed.data != DataRoute::errors);
    Exchange& now = open.exchange;
    now.captures = routed.captures;
    try {
        bool is_answered = false;
        if (routed.row) is_answered = co_await answer_elsewhere(*routed.row, now);
        if (!is_answered) {
            co_await answer_here(open);
            if (now.seq > tables_.applied()) co_await wait_until_shown(now.seq);
            if (open.progress.charge) co_await DataPlane::deliver(now, open.progress);
            if (routed.row) compress_for_console(now.request, now.response);
            add_headers(now);
        }
    } catch (const std::exception& failure) {
        describe_interruption(now, failure);
        record(routed, now);
        append_common_headers(now);  // the 500 and its log line take the request ID from them
        throw;
    }
    record(routed, now);
}

// Returns false if this node has to run the handler.
asio::awaitable<bool> Application::answer_elsewhere(const Route& row, Exchange& exchange) {
    if (row.changes()) adopt_trace_id(exchange);
    // These two rules are checked before forwarding, by the settings of the node that was asked.
    bool is_admitted = row.access.who != AccessRule::Who::token_holder || self_revocation_;
    if (!is_admitted) answer_problem(exchange, ApiError::not_found);
    if (row.access.who == AccessRule::Who::github)
        is_admitted = co_await handlers_.leaks.admit_github(exchange);
    if (!is_admitted) {
        add_headers(exchange);
        co_return true;
    }
    if (!row.dispatch.needs_read_lease) exchange.read_leases = nullptr;
    const bool was_passed = exchange.request.passed_by != 0;
    if (!row.dispatch.forwards(exchange.request) || !cluster_ || was_passed || cluster_->leads())
        co_return false;
    co_return co_await forward(row, exchange);
}

// Hands the request to the leader. Returns false if this node has to answer after all.
asio::awaitable<bool> Application::forward(const Route& row, Exchange& exchange) {
    const auto room = body_memory_.reserve(BodyMemory::Work::forward, row, exchange.request);
    if (!room) {
        answer_transport_fault(exchange, TransportFault::no_room_for_body);
        add_headers(exchange);
        co_return true;
    }
    const auto why = co_await answer_by_leader(exchange, row.dispatch.deadline);
    if (!why && is_unknown_to_leader(row, exchange, tables_)) {
        exchange.response = Response{};
        exchange.seq = tables_.applied();
        if (!row.changes()) co_return false;
        answer_problem(exchange, Rejection{Refusal::upgrade_unfinished});
        add_headers(exchange);
        co_return true;
    }
    if (!why) {
        exchange.trail.is_recorded_elsewhere = true;
        // The leader's answer has all its headers. A change is answered once this node shows it
        // too.
        if (row.changes()) co_await signal_.wait(exchange.seq, shown_wait);
        co_return true;
    }
    // Nothing was done, and by now it may be this node that leads.
    const bool leads_now = *why == Unavailable::not_leading && cluster_->leads();
    if (!row.changes() || leads_now) co_return false;
    if (row.dispatch.if_outcome_unknown && *why == Unavailable::outcome_unknown) {
        Route fallback = row;
        fallback.handler = *row.dispatch.if_outcome_unknown;
        fallback.input.type = BodyType::any;  // it doesn't read the body
        co_await run(fallback, exchange);
    } else {
        answer_unavailable(exchange, *why);
    }
    add_headers(exchange);
    co_return true;
}

asio::awaitable<void> Application::run(const Route& row, Exchange& exchange) {
    const AccessRule& rule = row.access;
    std::optional<Caller> caller;
    if (rule.needs_caller(exchange.request)) {
        caller = co_await authenticator_.require(rule, exchange);
        if (!caller) co_return;
    }
    const auto room = body_memory_.reserve(BodyMemory::Work::handle, row, exchange.request);
    // The handler for an unknown outcome must run: a refusal would say that nothing was changed.
    if (!room && !row.dispatch.if_outcome_unknown)
        co_return answer_transport_fault(exchange, TransportFault::no_room_for_body);
    const HandlerCall call{handlers_, exchange, caller ? &*caller : nullptr};
    const bool is_admitted = co_await admit_and_handle(row, call);
    if (is_admitted && rule.is_logged) record_export(handlers_.door, row, exchange, *caller);
}

asio::awaitable<void> Application::answer_here(OpenRequest& open) {
    const Routed& routed = open.routed;
    Exchange& exchange = open.exchange;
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
                co_await data_.answer(routed.data, routed.rest, exchange, open.progress);
            }
            break;
        case Routed::Kind::row:
            co_await run(*routed.row, exchange);
            break;
        default:
            answer_unrouted(routed, exchange);
            break;
    }
}

asio::awaitable<void> Application::answer_as(const Caller& caller, const Request& request,
                                             Response& response) {
    const Routed routed = route(request.method, request.path);
    Exchange now = exchange(request, response);
    if (!routed.row) co_return answer_problem(now, ApiError::not_found);
    now.captures = routed.captures;
    const HandlerCall call{handlers_, now, &caller};
    co_await admit_and_handle(*routed.row, call);
    append_common_headers(now);
}

void Application::refuse(TransportFault fault, const Request& request, Response& response) {
    Exchange now = exchange(request, response);
    const bool is_too_large = fault == TransportFault::body_too_large;
    const Routed routed = route(request.method, request.path);
    now.portal = routed.portal;
    answer_transport_fault(now, fault, is_too_large ? limit_of(routed.body) : 0);
    record(routed, now);
    add_headers(now);
}

}}  // namespace keyledger::http
