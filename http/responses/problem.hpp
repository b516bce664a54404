#pragma once
// Refusals of the API itself, as RFC 9457 problem documents.

#include "http/json/field_fault.hpp"
#include "http/wire/transport_fault.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/rejection.hpp"
#include "ledger/rules/workspace.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// What clients see and may depend on: each has one status and one code.
enum class ApiError : std::uint8_t {
    invalid_request,
    unauthenticated,
    bad_signature,  // unauthenticated too: a leak report that GitHub didn't sign
    forbidden,
    not_found,
    method_not_allowed,
    not_acceptable,
    timeout,
    conflict,
    backup_running,
    no_such_voter,
    clock_off,
    precondition_failed,
    too_large,
    target_too_long,
    unsupported_media_type,
    expectation_failed,
    idempotency_mismatch,
    too_many_requests,
    // Neither of these is a 503: any token can cause them, and clients may fail open on an outage.
    hashing_busy,
    pepper_missing,
    headers_too_large,
    internal,
    not_implemented,
    unavailable,
    nobody_leads,  // nor does anybody before it is answered
    not_a_member,  // of the cluster any more: this node has nobody to have it done
    not_current,  // stale, and would answer a caller that accepts that
    stale,
    quarantined,  // stale too: a state that what was published contradicts
    outcome_unknown,
    node_still_votes,  // its removal is in the ledger, and no majority has agreed to it yet
    version_not_supported,
    details_removed,  // by the rule for retention
    proof_expired,
    no_provider,  // not_found too: single sign-on is not configured
    token_rejected,
    provider_unavailable,
    invalid_receipt,
    receipt_expired,
    check_not_recorded,
    disk_low,
};
inline constexpr std::size_t api_errors_count = static_cast<std::size_t>(ApiError::disk_low) + 1;

int status_of(ApiError error);
std::string_view to_text(ApiError error);  // the stable code
ApiError error_of(Refusal refusal);
ApiError error_of(TransportFault fault);

// The stable name of a rule that refused: it tells conflicts apart.
std::string_view to_text(Refusal refusal);

inline constexpr std::string_view problem_content_type = "application/problem+json";

struct ProblemContext {
    Locale locale = Locale::en;
    std::string_view request_id;
};

// Appends the document, and returns its status.
int append_problem(std::string& out, const ProblemContext& context, ApiError error);
int append_problem(std::string& out, const ProblemContext& context, const Rejection& rejection);
int append_problem(std::string& out, const ProblemContext& context, TransportFault fault,
                   std::size_t body_bytes_max = 0);
// An event whose details were removed by a rule: which event says so, if that is known here, and
// when the removed one was.
struct RemovedDetails {
    std::optional<std::uint64_t> removed_by;
    Timestamp time{};
};
int append_problem(std::string& out, const ProblemContext& context, const RemovedDetails& removed);
// An error whose `detail` goes on with the cause.
struct ExplainedError {
    ApiError error;
    std::string_view cause;
    std::string_view check{};  // the one that a token has failed
    bool replaces_text = false;  // the error's own text would mislead
};
int append_problem(std::string& out, const ProblemContext& context, const ExplainedError& problem);
// invalid_request, with one entry in `errors` for each fault.
int append_problem(std::string& out, const ProblemContext& context,
                   std::span<const FieldFault> faults);

}}  // namespace keyledger::http
