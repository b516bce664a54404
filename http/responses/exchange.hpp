#pragma once
// One request and the answer in the making, with what every handler needs to know about it.

#include "http/json/field_fault.hpp"
#include "http/responses/problem.hpp"
#include "http/responses/request_trail.hpp"
#include "http/wire/message.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/rejection.hpp"
#include "replication/commit/unavailable.hpp"
#include "replication/leases/read_lease.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {
class Cluster;
}}  // namespace keyledger::replication

namespace keyledger { inline namespace http {

// Lives as long as the handling of one request, on one HTTP thread.
struct Exchange {
    const Request& request;
    Response& response;
    std::string request_id;             // taken over from the client, or made
    std::uint64_t seq = 0;              // the newest event that the answer surely reflects
    std::size_t thread = 0;             // the HTTP thread's number
    std::vector<std::string> captures;  // variable segments of the path, decoded
    Cluster* cluster = nullptr;         // null: this node is alone
    // Of a change that can take something away: whether every node knows it ("cluster"). Else
    // empty.
    std::string_view effective{};
    // Whose read lease the checks of this request need. Null: they need none.
    const ReadLeaseHolder* read_leases = nullptr;
    // Of such a change: who may go on answering checks as before it, as a JSON array; empty if
    // nobody does.
    std::string stale_nodes{};
    // The workspace whose portal was asked, by a customer of its company; empty: the API itself.
    std::string portal{};
    // Set by a handler that has hashed the body already.
    std::optional<Idempotency> idempotency{};
    // Leaves out X-Keyledger-Code and X-Ledger-Seq, which a gateway might pass on to its client.
    bool hides_ledger_headers = false;
    // The ID of the customer whose owner is in the path, and that route's pattern.
    std::optional<KeyId> customer{};
    std::string_view customer_route{};
    RequestTrail trail{};

    Locale locale() const;
};

// The client's X-Request-Id if it is well-formed ([A-Za-z0-9._-]{1,128}), else a new one.
std::string request_id_of(const Request& request);
// Replaces a new request ID with the trace ID of a valid `traceparent`.
void adopt_trace_id(Exchange& exchange);
// Adds X-Request-Id and X-Ledger-Seq, as the last step of every response.
void append_common_headers(const Exchange& exchange);

// Answers that are problem documents. One of 403 has a challenge.
void answer_problem(Exchange& exchange, ApiError error);
void answer_problem(Exchange& exchange, const Rejection& rejection);
void answer_problem(Exchange& exchange, std::span<const FieldFault> faults);
void answer_problem(Exchange& exchange, const RemovedDetails& removed);
void answer_problem(Exchange& exchange, const ExplainedError& problem);
void answer_bad_header(Exchange& exchange, std::string_view name, FieldProblem problem);
// 404. What is no slug may be a token by mistake: it is not repeated.
Rejection no_such_workspace(const std::string& slug);
// 403, which names the scope that the caller's key lacks. The `alternative` would do as well.
void answer_lacking_scope(Exchange& exchange, std::string_view scope,
                          std::string_view alternative = {});
// 401. `error` is what RFC 6750 calls what is wrong with the token, if there was one.
void answer_unauthenticated(Exchange& exchange, std::string_view error = {});
// 503 with Retry-After.
void answer_unavailable(Exchange& exchange, ApiError error);
void answer_unavailable(Exchange& exchange, Unavailable why);

// Says that the response is written. A handler must return this or a problem.
struct Responded {};

// One answer in JSON. That of a change which some nodes don't know gets a member `staleNodes`.
Responded answer_json(Exchange& exchange, int status, std::string body);

void append_header(std::string& headers, std::string_view name, std::string_view value);
void append_header(std::string& headers, std::string_view name, std::uint64_t value);

// X-Ledger-Details-From, where an answer that begins with the event `begin` may lack details that a
// rule has removed before the event `whole_from`.
void tell_removed_details(Exchange& exchange, std::uint64_t begin, std::uint64_t whole_from);

// WWW-Authenticate as RFC 6750, section 3, has it for 401 and 403: what is wrong with the token,
// and the scope that it should have. Either may be empty.
void append_challenge(std::string& headers, std::string_view realm, std::string_view error,
                      std::string_view scope = {});

// The answer comes from a node that may not know what the cluster has promised of late; all that is
// older than `age` it knows, if that can be told.
void mark_stale(Exchange& exchange, std::optional<Duration> age);

inline constexpr std::string_view json_content_type = "application/json";

}}  // namespace keyledger::http
