#pragma once
// Why a command was refused. A refusal is an answer, not an error: nothing was written.

#include "ledger/rules/change_warning.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

// Each has a row in http/responses/refusal_rows.cpp, with its stable name, its error and its texts.
enum class Refusal : std::uint8_t {
    workspace_not_found,
    key_not_found,
    slug_taken,
    workspace_reserved,  // a change of `system` that would lock its owners out
    unknown_environment,
    scope_not_in_catalogue,
    environment_in_use,  // an environment that keys stand in can't be dropped
    document_too_large,  // a key or workspace document over its limit
    digest_taken,        // an imported digest that a key already has
    key_revoked,
    scopes_would_grant_all,  // [] where an empty list means all, without "all": true
    last_administrator,      // the last key that can administer, without "force": true
    beyond_authority,        // more than the caller's own scopes or binding
    stale_revision,          // If-Match names another revision
    idempotency_mismatch,    // the same Idempotency-Key with another body
    too_many_items,
    too_many_keys,  // as many as an owner may have
    expiry_before_start,
    events_too_large,  // one command's events do not fit one entry
    node_not_found,
    last_voting_node,  // without it nobody could decide
    voters_missing,    // nor could the others, as long as some of them are not there
    too_many_nodes,
    node_was_removed,    // its id is never used again
    node_too_old,        // it can't read what the ledger holds
    upgrade_unfinished,  // some node could not read what would be written
    owner_has_keys,      // an owner is to be erased, and nobody said what becomes of their keys
    webhook_not_found,
    too_many_webhooks,
    webhook_name_taken,
    unknown_account,  // not an account of the key's workspace
    is_account,       // only a key can have this done to it
    no_quota,         // credits need one
    meter_without_quota,
    too_many_credits,
    no_credits,         // none are left to take back
    expiry_too_late,    // beyond the workspace's maximum key lifetime
    exceeds_caller,     // an admin key would outlast the caller, or be less restricted
    credential_ended,   // since the request was authenticated
    resource_reserved,  // only the server creates sessions and links
    is_session,         // a session or link can only be revoked
    owner_suspended,    // a suspended customer gets no new key in the portal
    adoption_required,  // an owner who is not a customer would escape a limit in the portal
    owner_expired,
    too_many_new_keys,
    disk_low,  // nothing new is created on a disk that is nearly full
    is_identity,
    person_exists,
    not_a_workload,
    not_an_admin_key,
    unknown_issuer,
    audience_reserved,
    no_role,
    groups_overage,
    person_blocked,
    blocked_by_stronger,
    caller_descends,
    ends_caller,
    not_an_administrator,
    workload_blocked,
    claim_mismatch,
    too_many_exchanges,
    plan_not_found,
    plan_exists,
    plan_in_use,
    too_many_plans,
    unknown_plan,  // a key or an account names it
    unknown_meter,
    meter_in_use,
    has_warnings,  // and the request has "refuseWarnings": true
    name_reserved,
    too_many_limits,
    wrong_limit_kind,
    limit_incomplete,
    limit_never_applies,
    overage_misplaced,
    cap_too_high,
    plan_for_customers,
    plan_has_keys,
    plan_is_default,
    customer_not_found,
    customer_required,
    customer_exists,
    customer_mismatch,
    customer_differs,
    owner_fixed,
    account_closed,
    not_an_account,
    several_accounts,
    account_shared,
    limits_differ,
    limits_separate,
    keys_expire,
    review_not_found,
    review_closed,
    review_incomplete,
    review_not_signed,
    review_too_large,
    too_many_reviews,
    not_in_review,
    person_required,  // keys and workloads neither decide nor sign a review
    own_request,      // reviewers can't keep themselves, or their own credentials
    rules_widened,
    receipt_expired,
    check_not_recorded,  // the recorded usage doesn't cover the check of a receipt
    edge_group_not_found,
    edge_group_name_taken,
    edge_group_has_system,
    too_many_edge_groups,
    too_many_edges,
    edge_not_found,
    edge_not_silent,
    edge_too_old,      // a running edge could not read what would be written
    edge_run_ended,    // or is unknown: the edge must start a new run, with a larger boot
    edge_refused,      // its number is taken, or what it says is malformed or outside its group
    free_environment,  // a quota for a key whose checks cost nothing
    grace_unfinished,  // of an edge group's older token
};

struct Rejection {
    Refusal refusal{};
    std::string pointer;                 // RFC 6901, the field that is to blame; may be empty
    std::vector<std::string> arguments;  // what the text names, in order
    ChangeWarnings warnings;             // of Refusal::has_warnings

    Rejection() = default;  // for boost::system::result, which never shows one made so
    Rejection(Refusal why) : refusal(why) {}
    Rejection(Refusal why, std::string where, std::vector<std::string> named = {})
        : refusal(why), pointer(std::move(where)), arguments(std::move(named)) {}

    friend bool operator==(const Rejection&, const Rejection&) = default;
};

}}  // namespace keyledger::ledger
