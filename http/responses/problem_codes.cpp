// The codes and statuses of problems (declared in problem.hpp).

#include "http/responses/problem.hpp"

namespace keyledger { inline namespace http {

int status_of(ApiError error) {
    switch (error) {
        case ApiError::invalid_request:
            return 400;
        case ApiError::unauthenticated:
        case ApiError::bad_signature:
            return 401;
        case ApiError::forbidden:
            return 403;
        case ApiError::not_found:
            return 404;
        case ApiError::method_not_allowed:
            return 405;
        case ApiError::not_acceptable:
            return 406;
        case ApiError::timeout:
            return 408;
        case ApiError::conflict:
        case ApiError::backup_running:
        case ApiError::no_such_voter:
        case ApiError::clock_off:
            return 409;
        case ApiError::proof_expired:
        case ApiError::details_removed:
            return 410;
        case ApiError::precondition_failed:
            return 412;
        case ApiError::too_large:
            return 413;
        case ApiError::target_too_long:
            return 414;
        case ApiError::unsupported_media_type:
            return 415;
        case ApiError::expectation_failed:
            return 417;
        case ApiError::idempotency_mismatch:
            return 422;
        case ApiError::pepper_missing:
            return 500;
        case ApiError::too_many_requests:
        case ApiError::hashing_busy:
            return 429;
        case ApiError::headers_too_large:
            return 431;
        case ApiError::internal:
            return 500;
        case ApiError::not_implemented:
            return 501;
        case ApiError::unavailable:
        case ApiError::nobody_leads:
        case ApiError::not_a_member:
        case ApiError::stale:
        case ApiError::quarantined:
        case ApiError::outcome_unknown:
        case ApiError::node_still_votes:
            return 503;
        case ApiError::version_not_supported:
            return 505;
        case ApiError::disk_low:
            return 507;
    }
    return 500;
}

std::string_view to_text(ApiError error) {
    switch (error) {
        case ApiError::invalid_request:
            return "invalid_request";
        case ApiError::unauthenticated:
        case ApiError::bad_signature:
            return "unauthenticated";
        case ApiError::forbidden:
            return "forbidden";
        case ApiError::not_found:
            return "not_found";
        case ApiError::method_not_allowed:
            return "method_not_allowed";
        case ApiError::not_acceptable:
            return "not_acceptable";
        case ApiError::timeout:
            return "timeout";
        case ApiError::conflict:
        case ApiError::backup_running:
        case ApiError::no_such_voter:
        case ApiError::clock_off:
            return "conflict";
        case ApiError::precondition_failed:
            return "precondition_failed";
        case ApiError::too_large:
            return "too_large";
        case ApiError::target_too_long:
            return "target_too_long";
        case ApiError::unsupported_media_type:
            return "unsupported_media_type";
        case ApiError::expectation_failed:
            return "expectation_failed";
        case ApiError::idempotency_mismatch:
            return "idempotency_mismatch";
        case ApiError::hashing_busy:
            return "hashing_busy";
        case ApiError::pepper_missing:
            return "pepper_missing";
        case ApiError::too_many_requests:
            return "too_many_requests";
        case ApiError::headers_too_large:
            return "headers_too_large";
        case ApiError::internal:
            return "internal";
        case ApiError::not_implemented:
            return "not_implemented";
        case ApiError::unavailable:
        case ApiError::nobody_leads:
        case ApiError::not_a_member:
            return "unavailable";
        case ApiError::stale:
        case ApiError::quarantined:
            return "stale";
        case ApiError::outcome_unknown:
        case ApiError::node_still_votes:
            return "outcome_unknown";
        case ApiError::version_not_supported:
            return "version_not_supported";
        case ApiError::details_removed:
            return "details_removed";
        case ApiError::proof_expired:
            return "proof_expired";
        case ApiError::disk_low:
            return "disk_low";
    }
    return "";
}

ApiError error_of(Refusal refusal) {
    switch (refusal) {
        case Refusal::workspace_not_found:
        case Refusal::key_not_found:
        case Refusal::node_not_found:
        case Refusal::webhook_not_found:
            return ApiError::not_found;
        case Refusal::slug_taken:
        case Refusal::workspace_reserved:
        case Refusal::environment_in_use:
        case Refusal::digest_taken:
        case Refusal::key_revoked:
        case Refusal::scopes_would_grant_all:
        case Refusal::last_administrator:
        case Refusal::too_many_keys:
        case Refusal::last_voting_node:
        case Refusal::voters_missing:
        case Refusal::too_many_nodes:
        case Refusal::node_was_removed:
        case Refusal::node_too_old:
        case Refusal::upgrade_unfinished:
        case Refusal::too_many_webhooks:
        case Refusal::owner_has_keys:
        case Refusal::is_account:
        case Refusal::no_quota:
        case Refusal::too_many_credits:
        case Refusal::resource_reserved:
        case Refusal::is_session:
        case Refusal::quota_not_shared:
            return ApiError::conflict;
        case Refusal::unknown_environment:
        case Refusal::scope_not_in_catalogue:
        case Refusal::document_too_large:
        case Refusal::too_many_items:
        case Refusal::expiry_before_start:
        case Refusal::expiry_too_late:
        case Refusal::unknown_account:
            return ApiError::invalid_request;
        case Refusal::credential_ended:
            return ApiError::unauthenticated;
        case Refusal::beyond_authority:
        case Refusal::exceeds_caller:
        case Refusal::owner_suspended:
            return ApiError::forbidden;
        case Refusal::stale_revision:
            return ApiError::precondition_failed;
        case Refusal::idempotency_mismatch:
            return ApiError::idempotency_mismatch;
        case Refusal::events_too_large:
            return ApiError::too_large;
        case Refusal::disk_low:
            return ApiError::disk_low;
    }
    return ApiError::internal;
}

ApiError error_of(TransportFault fault) {
    switch (fault) {
        case TransportFault::malformed:
            return ApiError::invalid_request;
        case TransportFault::headers_too_large:
            return ApiError::headers_too_large;
        case TransportFault::target_too_long:
            return ApiError::target_too_long;
        case TransportFault::body_too_large:
            return ApiError::too_large;
        case TransportFault::too_slow:
            return ApiError::timeout;
        case TransportFault::unsupported_version:
            return ApiError::version_not_supported;
        case TransportFault::unsupported_encoding:
            return ApiError::not_implemented;
        case TransportFault::expectation_failed:
            return ApiError::expectation_failed;
        case TransportFault::no_room_for_body:
        case TransportFault::overloaded:
            return ApiError::unavailable;
    }
    return ApiError::internal;
}

// One case for each refusal, so that the compiler notices a missing one.
// NOLINTNEXTLINE(readability-function-size)
std::string_view to_text(Refusal refusal) {
    switch (refusal) {
        case Refusal::workspace_not_found:
            return "workspace_not_found";
        case Refusal::key_not_found:
            return "key_not_found";
        case Refusal::slug_taken:
            return "slug_taken";
        case Refusal::workspace_reserved:
            return "workspace_reserved";
        case Refusal::unknown_environment:
            return "unknown_environment";
        case Refusal::scope_not_in_catalogue:
            return "scope_not_in_catalogue";
        case Refusal::environment_in_use:
            return "environment_in_use";
        case Refusal::document_too_large:
            return "document_too_large";
        case Refusal::digest_taken:
            return "digest_taken";
        case Refusal::key_revoked:
            return "key_revoked";
        case Refusal::scopes_would_grant_all:
            return "scopes_would_grant_all";
        case Refusal::last_administrator:
            return "last_administrator";
        case Refusal::beyond_authority:
            return "beyond_authority";
        case Refusal::stale_revision:
            return "stale_revision";
        case Refusal::idempotency_mismatch:
            return "idempotency_mismatch";
        case Refusal::too_many_items:
            return "too_many_items";
        case Refusal::too_many_keys:
            return "too_many_keys";
        case Refusal::expiry_before_start:
            return "expiry_before_start";
        case Refusal::events_too_large:
            return "events_too_large";
        case Refusal::node_not_found:
            return "node_not_found";
        case Refusal::last_voting_node:
            return "last_voting_node";
        case Refusal::voters_missing:
            return "voters_missing";
        case Refusal::too_many_nodes:
            return "too_many_nodes";
        case Refusal::node_was_removed:
            return "node_was_removed";
        case Refusal::node_too_old:
            return "node_too_old";
        case Refusal::upgrade_unfinished:
            return "upgrade_unfinished";
        case Refusal::owner_has_keys:
            return "owner_has_keys";
        case Refusal::webhook_not_found:
            return "webhook_not_found";
        case Refusal::too_many_webhooks:
            return "too_many_webhooks";
        case Refusal::unknown_account:
            return "unknown_account";
        case Refusal::is_account:
            return "is_account";
        case Refusal::no_quota:
            return "no_quota";
        case Refusal::too_many_credits:
            return "too_many_credits";
        case Refusal::expiry_too_late:
            return "expiry_too_late";
        case Refusal::exceeds_caller:
            return "exceeds_caller";
        case Refusal::credential_ended:
            return "credential_ended";
        case Refusal::resource_reserved:
            return "resource_reserved";
        case Refusal::is_session:
            return "is_session";
        case Refusal::owner_suspended:
            return "owner_suspended";
        case Refusal::quota_not_shared:
            return "quota_not_shared";
        case Refusal::disk_low:
            return "disk_low";
    }
    return "";
}

}}  // namespace keyledger::http
