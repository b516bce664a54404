#include "http/responses/exchange.hpp"

#include "http/responses/messages.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/text.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/trace_context.hpp"
#include "replication/cluster/cluster.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view api_realm = "keyledger";
constexpr std::string_view insufficient_scope = "insufficient_scope";
constexpr std::size_t request_id_bytes_max = 128;
constexpr CharacterSet request_id_characters = letters_digits_and("._-");
// 90 bits, six a character: as many as a string holds without an allocation.
constexpr std::size_t made_id_characters = 15;
constexpr std::string_view id_alphabet =
    "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_";
static_assert(id_alphabet.size() == 64);

bool is_request_id(std::string_view text) {
    return !text.empty() && text.size() <= request_id_bytes_max &&
           are_all_in(request_id_characters, text);
}

// So that who is paged learns what is amiss.
ApiError error_of(Unavailable why, const Cluster* cluster) {
    if (why == Unavailable::outcome_unknown) return ApiError::outcome_unknown;
    if (why != Unavailable::not_leading || !cluster) return ApiError::unavailable;
    const ClusterStatus status = cluster->status();
    if (!status.is_member) return ApiError::not_a_member;
    return status.leader == no_node ? ApiError::nobody_leads : ApiError::unavailable;
}

// Ids need to differ, not to be hard to guess: so a thread draws one, and changes five characters
// of it for each request, until all that they can say was said.
class RequestIds {
public:
    std::string next() {
        if (count_ == 0) draw();
        std::string id(id_.data(), id_.size());
        // By an odd factor, so that ids which follow each other don't look alike, and none comes
        // twice.
        std::uint32_t bits = count_ * 0x9e3779b1U;
        for (std::size_t i = 0; i < changing; ++i, bits >>= 6) id[i] = id_alphabet[bits & 63];
        count_ = (count_ + 1) % (1U << 6 * changing);
        return id;
    }

private:
    static constexpr std::size_t changing = 5;

    void draw() {
        std::array<std::uint8_t, made_id_characters> bytes{};
        system_random().fill(bytes);
        std::ranges::transform(bytes, id_.begin(),
                               [](auto byte) { return id_alphabet[byte & 63]; });
    }

    std::array<char, made_id_characters> id_{};
    std::uint32_t count_ = 0;
};

std::string made_request_id() {
    thread_local RequestIds ids;
    return ids.next();
}

template <class Problem>
void answer(Exchange& exchange, const Problem& problem, std::string_view cause) {
    exchange.trail.cause = cause;
    Response& response = exchange.response;
    response.body.clear();
    response.status =
        append_problem(response.body, {exchange.locale(), exchange.request_id}, problem);
    response.content_type = problem_content_type;
    append_header(response.headers, "Cache-Control", "no-store");
    append_header(response.headers, "Vary", "Accept-Language");
}

}  // namespace

Locale Exchange::locale() const {
    return preferred_locale(header(request, "Accept-Language").value_or(""));
}

std::string request_id_of(const Request& request) {
    const auto sent = header(request, "X-Request-Id");
    if (sent && is_request_id(*sent)) return std::string(*sent);
    return made_request_id();
}

void adopt_trace_id(Exchange& exchange) {
    const Request& request = exchange.request;
    if (header_count(request, "traceparent") != 1) return;
    if (is_request_id(header(request, "X-Request-Id").value_or(""))) return;
    if (const auto id = trace_id_in(*header(request, "traceparent"))) exchange.request_id = *id;
}

void answer_problem(Exchange& exchange, ApiError error) {
    if (error == ApiError::forbidden) return answer_lacking_scope(exchange, {});
    answer(exchange, error, to_text(error));
}
void answer_problem(Exchange& exchange, const Rejection& rejection) {
    answer(exchange, rejection, to_text(rejection.refusal));
    if (exchange.response.status == 403)
        append_challenge(exchange.response.headers, api_realm, insufficient_scope);
    if (exchange.response.status == 401)
        append_challenge(exchange.response.headers, api_realm, "invalid_token");
}
void answer_problem(Exchange& exchange, std::span<const FieldFault> faults) {
    answer(exchange, faults, to_text(ApiError::invalid_request));
}
void answer_problem(Exchange& exchange, const RemovedDetails& removed) {
    answer(exchange, removed, to_text(ApiError::details_removed));
}
void answer_problem(Exchange& exchange, const ExplainedError& problem) {
    answer(exchange, problem, problem.check.empty() ? to_text(problem.error) : problem.check);
    if (exchange.response.status == 401)
        append_challenge(exchange.response.headers, api_realm, "invalid_token");
}

void answer_bad_header(Exchange& exchange, std::string_view name, FieldProblem problem) {
    const FieldFault fault{std::string(name), problem, {}, FaultPlace::header};
    answer_problem(exchange, std::span<const FieldFault>(&fault, 1));
}

Rejection no_such_workspace(const std::string& slug) {
    Rejection rejection{Refusal::workspace_not_found};
    if (is_slug(slug)) rejection.arguments.push_back(slug);
    return rejection;
}

void answer_lacking_scope(Exchange& exchange, std::string_view scope,
                          std::string_view alternative) {
    if (scope.empty()) {
        answer(exchange, ApiError::forbidden, to_text(ApiError::forbidden));
    } else {
        const std::string detail = lacking_scope_text(exchange.locale(), scope, alternative);
        const ExplainedError problem{
            .error = ApiError::forbidden, .cause = detail, .replaces_text = true};
        answer(exchange, problem, insufficient_scope);
    }
    append_challenge(exchange.response.headers, api_realm, insufficient_scope, scope);
}

void answer_unauthenticated(Exchange& exchange, std::string_view error) {
    answer_problem(exchange, ApiError::unauthenticated);
    append_challenge(exchange.response.headers, api_realm, error);
}

void answer_unavailable(Exchange& exchange, ApiError error) {
    answer_problem(exchange, error);
    append_header(exchange.response.headers, "Retry-After", "1");
}

void answer_unavailable(Exchange& exchange, Unavailable why) {
    answer_unavailable(exchange, error_of(why, exchange.cluster));
}

Responded answer_json(Exchange& exchange, int status, std::string body) {
    const bool has_stale_nodes = !exchange.stale_nodes.empty() && exchange.portal.empty();
    if (has_stale_nodes && status / 100 == 2 && body.ends_with('}')) {
        body.pop_back();
        append_all(body, body.ends_with('{') ? "" : ",", "\"staleNodes\":", exchange.stale_nodes,
                   "}");
    }
    exchange.response.status = status;
    exchange.response.content_type = json_content_type;
    exchange.response.body = std::move(body);
    return {};
}

void append_common_headers(const Exchange& exchange) {
    std::string& headers = exchange.response.headers;
    if (exchange.hides_ledger_headers) {
        append_header(headers, "X-Request-Id", exchange.request_id);
        return;
    }
    append_all(headers, "X-Request-Id: ", exchange.request_id,
               "\r\nX-Ledger-Seq: ", Digits(exchange.seq), "\r\n");
}

void append_challenge(std::string& headers, std::string_view realm, std::string_view error,
                      std::string_view scope) {
    append_all(headers, "WWW-Authenticate: Bearer realm=\"", realm, "\"");
    if (!error.empty()) append_all(headers, ", error=\"", error, "\"");
    if (!scope.empty()) append_all(headers, ", scope=\"", scope, "\"");
    append_all(headers, "\r\n");
}

void mark_stale(Exchange& exchange, std::optional<Duration> age) {
    constexpr std::string_view name = "X-Ledger-Stale";
    if (!age) return append_header(exchange.response.headers, name, "unknown");
    append_header(exchange.response.headers, name, static_cast<std::uint64_t>(age->count()));
}

void append_header(std::string& headers, std::string_view name, std::string_view value) {
    append_all(headers, name, ": ", value, "\r\n");
}

void append_header(std::string& headers, std::string_view name, std::uint64_t value) {
    append_header(headers, name, Digits(value));
}

void tell_removed_details(Exchange& exchange, std::uint64_t begin, std::uint64_t whole_from) {
    if (begin < whole_from)
        append_header(exchange.response.headers, "X-Ledger-Details-From", whole_from);
}

}}  // namespace keyledger::http
