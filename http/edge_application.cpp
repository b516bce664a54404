#include "http/edge_application.hpp"

#include "http/edge/passed_charge.hpp"
#include "http/requests/field_reader.hpp"
#include "http/responses/check_counts.hpp"
#include "http/responses/messages.hpp"
#include "http/responses/transport_answer.hpp"
#include "http/server/server.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/text.hpp"

#include <exception>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::string_view edge_at_least_header = "X-Ledger-At-Least";

bool is_billing(const Routed& routed) {
    return routed.row &&
           (routed.row->pattern.ends_with(":charge") || routed.row->pattern.ends_with(":refund"));
}

// Only the routes of checks tell a wrong method from an unknown path.
bool is_check_path(std::string_view path) {
    return route(Method::get, path).kind == Routed::Kind::data ||
           route(Method::post, path).kind == Routed::Kind::data;
}

// The path may well exist at a voter, so the usual detail alone would mislead.
void answer_missing_route(Exchange& exchange) {
    answer_problem(exchange, ApiError::not_found);
    const Locale locale = exchange.locale();
    const std::string_view detail = text_of(locale, ApiError::not_found);
    const std::string_view advice =
        locale == Locale::es
            ? " Este servidor solo comprueba claves; para lo demás, use un nodo con voto."
            : " This is a light edge, which only checks keys; send other requests to a voter.";
    std::string& body = exchange.response.body;
    if (const std::size_t at = body.find(detail); at != std::string::npos)
        body.insert(at + detail.size(), advice);
}

}  // namespace

EdgeApplication::EdgeApplication(LightEdge& edge, const BodyMemory& bodies,
                                 std::size_t body_bytes_max, std::function<std::string()> metrics)
    : edge_(edge),
      bodies_(bodies),
      body_bytes_max_(body_bytes_max),
      facts_{.tables = edge.tables(),
             .metrics = std::move(metrics),
             .serves_stale = [&edge] { return edge.is_within_stale_for(); },
             .may_check = [&edge] { return edge.standing().may_check(); }} {}

std::size_t EdgeApplication::body_bytes_max(const Routed& routed, const Request& request) const {
    const bool is_read = routed.kind == Routed::Kind::data
                             ? routed.body == BodyRead::usual && edge_.data().may_send_body(request)
                             : is_billing(routed) && edge_.authenticator().is_known_admin(request);
    return is_read ? body_bytes_max_ : 0;
}

std::size_t EdgeApplication::body_bytes_max(const Request& request) const {
    return body_bytes_max(route(request.method, request.path), request);
}

BodyAllowance EdgeApplication::allow_body(const Request& request) {
    const Routed routed = route(request.method, request.path);
    const std::size_t allowed = body_bytes_max(routed, request);
    return {.bytes_max = allowed, .budget = allowed > 0 ? &bodies_.for_arriving(routed) : nullptr};
}

Exchange EdgeApplication::exchange(const Request& request, Response& response) const {
    return {.request = request,
            .response = response,
            .request_id = request_id_of(request),
            .seq = edge_.seq(),
            .thread = http_thread_index(),
            .captures = {},
            .read_leases = &edge_.lease()};
}

void EdgeApplication::finish(OpenRequest& open) const {
    if (open.routed.kind == Routed::Kind::data && open.routed.data != DataRoute::errors)
        check_counts.count_if_unanswered(open.exchange);
    append_common_headers(open.exchange);
}

bool EdgeApplication::answer_now(OpenRequest& open) {
    if (try_to_answer(open)) return true;
    ++waiting_;
    open.counted.reset(&waiting_);
    return false;
}

bool EdgeApplication::try_to_answer(OpenRequest& open) {
    const Routed& routed = open.routed;
    Exchange& now = open.exchange;
    if (routed.kind == Routed::Kind::data) {
        if (!takes_json(routed.data) || has_body_type(now.request, json_content_type))
            return edge_.standing().may_check() && !header(now.request, edge_at_least_header) &&
                   edge_.data().answer_now(routed.data, routed.rest, now, open.progress);
        answer_problem(now, ApiError::unsupported_media_type);
    } else if (is_billing(routed)) {
        return false;
    } else if (routed.row) {
        answer_page(now);
    } else if (is_check_path(now.request.path)) {
        answer_problem(now, ApiError::method_not_allowed);
        append_header(now.response.headers, "Allow", routed.allow);
    } else {
        answer_missing_route(now);
    }
    return true;
}

void EdgeApplication::answer_page(Exchange& exchange) const {
    const std::string_view path = exchange.request.path;
    if (path == "/livez") return show_liveness(facts_, exchange);
    if (path == "/readyz") return show_readiness(facts_, exchange);
    if (path == "/metrics") return show_metrics(facts_, exchange);
    if (path == "/version") return show_version(facts_, exchange);
    answer_missing_route(exchange);
}

// Most events never come to an edge, so it can't wait for one. A new lease tells it how far the
// ledger is. Returns false if the request was answered.
asio::awaitable<bool> EdgeApplication::reach(Exchange& exchange) {
    const auto field = header(exchange.request, edge_at_least_header);
    if (!field) co_return true;
    const std::optional<std::uint64_t> seq = parse_whole_number(*field);
    if (!seq && *field != "latest") {
        answer_bad_header(exchange, edge_at_least_header, FieldProblem::malformed_header);
        co_return false;
    }
    if (seq && *seq <= exchange.seq) co_return true;
    const bool is_caught_up = co_await edge_.catch_up();
    exchange.seq = edge_.seq();
    const bool is_reached = seq ? *seq <= exchange.seq : is_caught_up;
    if (!is_reached) answer_unavailable(exchange, ApiError::stale);
    co_return is_reached;
}

asio::awaitable<void> EdgeApplication::answer_later(OpenRequest& open) {
    const Routed& routed = open.routed;
    const CheckStopwatch stopwatch(routed.kind == Routed::Kind::data &&
                                   routed.data != DataRoute::errors);
    Exchange& now = open.exchange;
    try {
        if (!edge_.standing().is_admitted) co_await edge_.wait_for_first_lease();
        const bool is_reached = co_await reach(now);
        if (!is_reached) co_return finish(open);
        if (!edge_.standing().may_check()) {
            answer_unavailable(now, ApiError::stale);
        } else if (now.request.body_discarded && body_bytes_max(routed, now.request) > 0) {
            // The caller's key has arrived since its body was thrown away.
            answer_unavailable(now, ApiError::unavailable);
        } else if (is_billing(routed)) {
            now.captures = routed.captures;
            adopt_trace_id(now);
            const auto address = edge_.trust().client_address(now.request, CallerKey::none);
            co_await pass_charge(edge_.upstream(), edge_.authenticator(), edge_.tables(), address,
                                 now);
        } else if (routed.data == DataRoute::errors) {
            edge_.data().answer_now(routed.data, routed.rest, now, open.progress);
        } else {
            co_await edge_.data().answer(routed.data, routed.rest, now, open.progress);
            if (open.progress.charge) co_await DataPlane::deliver(now, open.progress);
        }
        finish(open);
    } catch (const std::exception&) {
        append_common_headers(now);  // as in CheckService::answer
        throw;
    }
}

void EdgeApplication::wait_until_idle() const {
    while (const std::size_t count = waiting_.load()) waiting_.wait(count);
}

void EdgeApplication::refuse(TransportFault fault, const Request& request, Response& response) {
    Exchange now = exchange(request, response);
    answer_transport_fault(now, fault,
                           fault == TransportFault::body_too_large ? body_bytes_max_ : 0);
    append_common_headers(now);
}

}}  // namespace keyledger::http
