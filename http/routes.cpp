#include "http/routes.hpp"

#include "http/api/accounts/adoption_handler.hpp"
#include "http/api/accounts/customer_handlers.hpp"
#include "http/api/accounts/limit_handlers.hpp"
#include "http/api/accounts/lost_units.hpp"
#include "http/api/audit/access_handler.hpp"
#include "http/api/audit/explanation_handler.hpp"
#include "http/api/audit/key_proof_handler.hpp"
#include "http/api/audit/salts_handler.hpp"
#include "http/api/cluster/cluster_handlers.hpp"
#include "http/api/edges/balance_handler.hpp"
#include "http/api/edges/edge_list_handlers.hpp"
#include "http/api/edges/group_handlers.hpp"
#include "http/api/edges/rehash_handler.hpp"
#include "http/api/edges/usage_handler.hpp"
#include "http/api/identity/identity_handlers.hpp"
#include "http/api/identity/session_handlers.hpp"
#include "http/api/keys/find_tokens_handler.hpp"
#include "http/api/keys/import_handler.hpp"
#include "http/api/keys/incident_handlers.hpp"
#include "http/api/keys/key_handlers.hpp"
#include "http/api/keys/key_list_handler.hpp"
#include "http/api/keys/offboarding.hpp"
#include "http/api/keys/selection_handlers.hpp"
#include "http/api/oauth/oauth_answers.hpp"
#include "http/api/plans/plan_handlers.hpp"
#include "http/api/portal/portal_billing.hpp"
#include "http/api/retention/erasure_handlers.hpp"
#include "http/api/retention/retention_handlers.hpp"
#include "http/api/retention/retention_preview.hpp"
#include "http/api/reviews/review_handlers.hpp"
#include "http/api/reviews/review_items.hpp"
#include "http/api/reviews/review_receipts.hpp"
#include "http/api/statements/statement_handlers.hpp"
#include "http/api/usage/recent_checks.hpp"
#include "http/api/usage/usage_export.hpp"
#include "http/api/usage/usage_handler.hpp"
#include "http/api/usage/usage_ranking.hpp"
#include "http/api/usage/usage_refusals.hpp"
#include "ledger/rules/admin_grants.hpp"

#include <chrono>

namespace keyledger { inline namespace http {

// The namespace keeps these short names apart from other files in a unity batch.
namespace route_table { namespace {

using Who = AccessRule::Who;
using To = Dispatch::To;
using boost::asio::awaitable;

template <auto function>
constexpr Handler run = Handler::of<function>();

constexpr AccessRule admin_with(std::string_view scope) {
    const AccessRule rule = AccessRule(Who::admin, scope).or_scope(implying_scope(scope));
    return is_ledger_wide(scope) ? rule.unbound() : rule;
}

constexpr AccessRule anyone(Who::anyone);
constexpr AccessRule edge_group(Who::edge);
constexpr AccessRule verify_keys = admin_with("keys:verify");
constexpr AccessRule read_keys = admin_with("keys:read");
constexpr AccessRule export_keys = read_keys.logged();
constexpr AccessRule write_keys = admin_with("keys:write");
constexpr AccessRule read_workspaces = admin_with("workspaces:read");
constexpr AccessRule write_workspaces = admin_with("workspaces:write");
constexpr AccessRule read_plans = read_workspaces.or_scope("keys:read");
constexpr AccessRule read_events = admin_with("events:read");
constexpr AccessRule write_reviews = admin_with(reviews_scope);
constexpr AccessRule read_cluster = admin_with("cluster:read");
constexpr AccessRule write_cluster = admin_with("cluster:write");
// A webhook shows events to its receiver, so whoever sets one must be allowed to read them.
constexpr AccessRule write_webhooks = write_workspaces.and_scope("events:read");

constexpr RouteInput no_body;
constexpr RouteInput no_query = no_body.without_query();
constexpr RouteInput json{BodyRead::usual, BodyType::json};
constexpr RouteInput long_json{BodyRead::import, BodyType::json};
constexpr RouteInput merge_patch{BodyRead::usual, BodyType::merge_patch};
constexpr RouteInput cluster_json = json.without_query().guarded_by<is_in_cluster>();
constexpr RouteInput review_json = json.guarded_by<sees_review>();
constexpr RouteInput webhook_json = json.guarded_by<&WebhookHandlers::has_sender>();
// These leave the media type to the handler.
constexpr RouteInput long_body{BodyRead::import};
constexpr RouteInput token_form{BodyRead::token_form};
constexpr RouteInput grant_form{BodyRead::grant_form};
constexpr RouteInput signed_report{BodyRead::signed_report};
constexpr RouteInput from_edge{BodyRead::from_edge};

constexpr Dispatch on_this_node{To::this_node};
constexpr Dispatch at_once{To::this_node_at_once};
// Only the leader knows how followers and webhooks are doing at this moment.
constexpr Dispatch leaders_view{To::leader_if_reached, std::chrono::seconds(1)};
// Operators ask for the cluster's state when it is in trouble, so a stale node answers too.
constexpr Dispatch cluster_view{
    .to = To::leader_if_reached, .deadline = leaders_view.deadline, .needs_read_lease = false};
// Only the leader has the sealed heads that a key's proof is made of.
constexpr Dispatch proof_from_leader{.to = To::leader_if_reached, .only_if = asks_for_proof};
// The leader waits up to 15 s for the webhook's endpoint.
constexpr Dispatch webhook_test{To::leader, 2 * leader_deadline};
// The leader waits up to 5 s for each of four steps at the identity provider.
constexpr Dispatch sign_on{To::leader, 3 * leader_deadline};
constexpr Dispatch node_removal{.to = To::leader, .if_outcome_unknown = run<await_node_removal>};

template <Listed listed>
awaitable<Handled> list_of(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return list_keys(door, exchange, caller, listed);
}

awaitable<Handled> key_history(Handlers& all, Exchange& exchange, const Caller& caller) {
    if (!asks_for_proof(exchange.request)) return all.audit.key_events(exchange, caller);
    return prove_key(all.door, all.proofs.sources(), exchange, caller);
}

awaitable<Handled> customer_history(Handlers& all, Exchange& exchange, const Caller& caller,
                                    KeyId /*customer*/) {
    return all.audit.key_events(exchange, caller);
}

awaitable<void> grant_token(Handlers& all, Exchange& exchange) {
    if (!all.node.quarantine.empty()) co_return answer_unavailable(exchange, ApiError::quarantined);
    const auto read = read_token_request(exchange.request);
    if (const auto* refusal = std::get_if<OAuthError>(&read))
        co_return answer_oauth_error(exchange, refusal->error, refusal->description);
    const TokenRequest* form = &std::get<TokenRequest>(read);
    if (form->grant_type == token_exchange_grant)
        co_await all.sso.exchange_token(exchange, *form);
    else
        co_await all.tokens.grant(exchange, *form);
}

// The Allow header lists the methods of a path in the order of these rows.
constexpr Route rows[] = {
    {Method::post, "/v1/workspaces", write_workspaces, run<&WorkspaceHandlers::create>, json},
    {Method::get, "/v1/workspaces", read_workspaces, run<&WorkspaceHandlers::list>},
    {Method::get, "/v1/workspaces/{workspace}", read_workspaces, run<&WorkspaceHandlers::get>},
    {Method::patch, "/v1/workspaces/{workspace}", write_workspaces, run<&WorkspaceHandlers::change>,
     merge_patch},
    {Method::put, "/v1/workspaces/{workspace}", write_workspaces, run<&WorkspaceHandlers::change>,
     json},
    {Method::get, "/v1/profiles", AccessRule(Who::admin), run<&WorkspaceHandlers::list_profiles>,
     no_query},

    {Method::post, "/v1/workspaces/{workspace}/keys", write_keys.or_customer(), run<create_key>,
     json},
    {Method::get, "/v1/workspaces/{workspace}/keys", export_keys.or_customer(),
     run<list_of<Listed::keys>>},
    {Method::post, "/v1/workspaces/{workspace}/keys:import", write_keys, run<import_keys>,
     long_json},
    // The job's own requests go to the leader.
    {Method::post, "/v1/workspaces/{workspace}/keys:import-table", write_keys,
     run<&JobHandlers::import_table>, long_json.without_query(), on_this_node},
    {Method::post, "/v1/workspaces/{workspace}/keys:revoke", write_keys, run<revoke_keys>, json},
    {Method::post, "/v1/workspaces/{workspace}/keys:update", write_keys, run<update_selected_keys>,
     json},
    {Method::post, "/v1/workspaces/{workspace}/keys:find", read_keys, run<find_pasted_keys>,
     long_json, on_this_node},
    {Method::post, "/v1/tokens:revoke", write_keys, run<revoke_tokens>, long_json},
    {Method::post, "/v1/tokens:find", read_keys, run<find_tokens>, long_json, on_this_node},
    {Method::get, "/v1/keys/{key}", read_keys.or_customer(), run<show_key>},
    {Method::patch, "/v1/keys/{key}", write_keys.or_customer(), run<change_key>, merge_patch},
    {Method::put, "/v1/keys/{key}/scopes", write_keys, run<set_scopes>, json},
    {Method::post, "/v1/keys/{key}:rotate", write_keys.or_customer(), run<rotate_key>, json},
    {Method::post, "/v1/keys/{key}:import-token", write_keys, run<import_token>, json},
    {Method::post, "/v1/keys/{key}:revoke", write_keys.or_customer(), run<revoke_key>, json},
    {Method::post, "/v1/keys/{key}:retire", write_keys.or_customer(), run<retire_secrets>, json},
    {Method::post, "/v1/keys/{key}:suspend", write_keys, run<suspend_key>, json},
    {Method::post, "/v1/keys/{key}:resume", write_keys, run<resume_key>, json},
    {Method::post, "/v1/keys/{key}:offboard", write_keys.and_scope("events:read").unbound(),
     run<offboard>, json.with_query()},

    {Method::post, "/v1/workspaces/{workspace}/plans", write_workspaces, run<create_plan>, json},
    {Method::get, "/v1/workspaces/{workspace}/plans", read_plans, run<list_plans>},
    {Method::get, "/v1/workspaces/{workspace}/plans/{}", read_plans, run<get_plan>},
    {Method::patch, "/v1/workspaces/{workspace}/plans/{}", write_workspaces, run<change_plan>,
     merge_patch},
    {Method::delete_, "/v1/workspaces/{workspace}/plans/{}", write_workspaces, run<delete_plan>,
     json},
    {Method::get, "/v1/workspaces/{workspace}/plans/{}/events", read_events, run<list_plan_events>},
    {Method::post, "/v1/workspaces/{workspace}/customers:adopt", write_keys, run<adopt_customers>,
     long_json.with_query()},

    {Method::get, "/v1/workspaces/{workspace}/customers", export_keys,
     run<list_of<Listed::customers>>},
    {Method::get, "/v1/workspaces/{workspace}/customers/{owner}", read_keys, run<show_key>},
    {Method::put, "/v1/workspaces/{workspace}/customers/{owner}", write_keys, run<put_customer>,
     json},
    {Method::patch, "/v1/workspaces/{workspace}/customers/{owner}", write_keys, run<patch_customer>,
     merge_patch},
    {Method::post, "/v1/workspaces/{workspace}/customers/{owner}:suspend", write_keys,
     run<suspend_key>, json},
    {Method::post, "/v1/workspaces/{workspace}/customers/{owner}:resume", write_keys,
     run<resume_key>, json},
    {Method::post, "/v1/workspaces/{workspace}/customers/{owner}:close", write_keys,
     run<close_account>, json},
    {Method::post, "/v1/workspaces/{workspace}/customers/{owner}:credit", write_keys,
     run<credit_key>, json},
    {Method::post, "/v1/workspaces/{workspace}/customers/{owner}:charge",
     verify_keys.or_scope("keys:write"), run<charge_key>, json},
    {Method::post, "/v1/workspaces/{workspace}/customers/{owner}:refund",
     verify_keys.or_scope("keys:write"), run<refund_key>, json},
    {Method::get, "/v1/workspaces/{workspace}/customers/{owner}/events",
     read_events.and_scope("keys:read"), run<customer_history>},
    {Method::get, "/v1/workspaces/{workspace}/customers/{owner}/checks",
     read_events.and_scope("keys:read"), run<list_recent_checks>},

    {Method::post, "/v1/keys/{key}:close", write_keys, run<close_account>, json},
    {Method::post, "/v1/workspaces/{workspace}/accounts", write_keys, run<create_account>, json},
    {Method::get, "/v1/workspaces/{workspace}/accounts", export_keys,
     run<list_of<Listed::accounts>>},
    // A trusted address is not enough: here an id spends units without the key's token.
    {Method::post, "/v1/keys/{key}:charge", verify_keys.or_scope("keys:write"), run<charge_key>,
     json},
    {Method::post, "/v1/keys/{key}:refund", verify_keys.or_scope("keys:write"), run<refund_key>,
     json},
    {Method::post, "/v1/verify:refund", admin_with(check_scope), run<refund_by_receipt>, json},
    {Method::post, "/v1/keys/{key}:credit", write_keys, run<credit_key>, json},
    {Method::post, "/v1/keys/{key}:reclaim", write_keys, run<reclaim_lost_units>, json},
    {Method::get, "/v1/keys/{key}/leases", read_keys, run<list_quota_leases>, no_query},

    // The handler checks the key, because a proof can show that there is none.
    {Method::get, "/v1/keys/{}/events", read_events, run<key_history>, no_body, proof_from_leader},
    {Method::get, "/v1/keys/{key}/checks", read_events.and_scope("keys:read"),
     run<list_recent_checks>},
    {Method::get, "/v1/keys/{key}/usage", read_keys.or_customer(), run<show_usage>},
    {Method::get, "/v1/workspaces/{workspace}/usage", read_keys, run<show_workspace_usage>},
    {Method::get, "/v1/workspaces/{workspace}/usage:export", export_keys, run<export_usage>},
    {Method::get, "/v1/workspaces/{workspace}/usage:refusals", read_keys, run<list_refusals>},
    {Method::get, "/v1/workspaces/{workspace}/usage:rank", read_keys, run<rank_usage>},
    {Method::get, "/v1/workspaces/{workspace}/statements", export_keys, run<list_statements>},
    {Method::get, "/v1/workspaces/{workspace}/customers/{owner}/statements", export_keys,
     run<list_customer_statements>},
    // An explanation names events, their actors and reasons.
    {Method::get, "/v1/keys/{key}/explanation", read_keys.and_scope("events:read"),
     run<explain_key>},
    {Method::get, "/v1/events", read_events, run<&AuditHandlers::events>},
    {Method::post, "/v1/backups", admin_with(backup_scope).unbound(), run<&BackupHandler::make>,
     long_body.with_query(), on_this_node},
    {Method::post, "/v1/backups:confirm", admin_with(backup_scope).unbound(),
     run<&BackupHandler::confirm>, json.without_query(), on_this_node},

    {Method::get, "/v1/identity", admin_with("*").unbound(), run<show_identity_document>, no_query},
    {Method::put, "/v1/identity", admin_with("*").unbound(), run<set_identity_document>,
     json.without_query()},
    {Method::get, "/v1/roles", AccessRule(Who::admin), run<show_admin_roles>, no_query},
    {Method::get, "/v1/people", export_keys, run<show_people>},
    {Method::post, "/v1/people", write_keys.unbound(), run<add_invitation>, json},
    {Method::get, "/v1/workloads", export_keys, run<show_workloads>},
    {Method::post, "/v1/workloads", write_keys.unbound(), run<add_workload>, json},

    {Method::post, "/v1/sessions", AccessRule(Who::admin_or_link), run<sign_in>, json},
    {Method::get, "/v1/session", AccessRule(Who::session), run<show_session>},
    {Method::delete_, "/v1/session", AccessRule(Who::session), run<sign_out>},
    {Method::post, "/v1/workspaces/{workspace}/portal-sessions", admin_with(portal_scope),
     run<&PortalHandlers::open>, json},
    {Method::get, "/v1/session", AccessRule(Who::customer), run<&PortalHandlers::show>},
    {Method::get, "/v1/statements", AccessRule(Who::customer), run<list_portal_statements>},
    {Method::patch, "/v1/customer", AccessRule(Who::customer), run<set_portal_caps>, merge_patch},

    {Method::get, "/v1/sso", anyone, run<&SsoHandlers::show>, no_query},
    {Method::post, "/v1/sso:start", anyone, run<&SsoHandlers::start>, token_form},
    {Method::post, "/v1/sso:finish", anyone, run<&SsoHandlers::finish>, token_form, sign_on},
    {Method::post, "/v1/sso:test", admin_with("*").unbound(), run<&SsoHandlers::test>, no_query,
     sign_on},

    {Method::get, "/v1/cluster", read_cluster, run<show_cluster>,
     no_query.guarded_by<is_in_cluster>(), cluster_view},
    {Method::post, "/v1/cluster/nodes", write_cluster, run<add_node>, cluster_json},
    {Method::delete_, "/v1/cluster/nodes/{}", write_cluster, run<remove_node>, cluster_json,
     node_removal},
    {Method::post, "/v1/cluster:transfer", write_cluster, run<transfer_leadership>, cluster_json},
    {Method::post, "/v1/ledger:upgrade", admin_with("*").unbound(), run<upgrade_format>,
     json.without_query()},
    {Method::get, "/v1/ledger/retention", read_cluster, run<show_retention>, no_query},
    {Method::put, "/v1/ledger/retention", write_cluster, run<change_retention>,
     json.without_query()},
    {Method::get, "/v1/ledger/retention:preview", read_cluster, run<preview_retention>},
    {Method::post, "/v1/ledger/archive:confirm", write_cluster, run<record_archive>,
     json.without_query()},
    {Method::post, "/v1/erasures", write_cluster, run<erase_owner>, json.with_query()},
    {Method::get, "/v1/erasures", write_cluster, run<list_erasures>, no_body, leaders_view},
    {Method::get, "/v1/erasures/{}", write_cluster, run<show_erasure>, no_query, leaders_view},

    {Method::post, "/v1/edge-groups", write_cluster, run<create_edge_group>, json},
    {Method::get, "/v1/edge-groups", read_cluster, run<list_edge_groups>, no_query},
    {Method::get, "/v1/edge-groups/{}", read_cluster, run<show_edge_group>, no_query},
    {Method::patch, "/v1/edge-groups/{}", write_cluster, run<change_edge_group>, merge_patch},
    {Method::delete_, "/v1/edge-groups/{}", write_cluster, run<remove_edge_group>, json},
    {Method::post, "/v1/edge-groups/{}:rotate", write_cluster, run<rotate_edge_group>, json},
    {Method::get, "/v1/edges", read_cluster, run<list_edges>, no_query, cluster_view},
    {Method::post, "/v1/edges:accept-history", write_cluster, run<accept_history>, json},
    {Method::delete_, "/v1/edges/{}", write_cluster, run<forget_edge>, json},
    {Method::get, "/v1/edge/feed", edge_group, run<&FeedHandler::feed>},
    {Method::post, "/v1/edge/lease", edge_group, run<&LeaseHandler::lease>, from_edge},
    {Method::post, "/v1/edge/allowance", edge_group, run<&AllowanceHandlers::allowance>, from_edge},
    {Method::post, "/v1/edge/balances", edge_group, run<list_edge_balances>, from_edge,
     on_this_node},
    {Method::post, "/v1/edge/check", edge_group, run<&AllowanceHandlers::check>, from_edge},
    {Method::post, "/v1/edge/usage", edge_group, run<record_edge_usage>, from_edge},
    {Method::post, "/v1/edge/rehash", edge_group, run<rehash_for_edge>, from_edge},

    {Method::post, "/v1/reviews", write_reviews, run<open_review>, json},
    {Method::get, "/v1/reviews", read_events, run<list_reviews>},
    {Method::get, "/v1/reviews/{}", read_events, run<show_review>},
    {Method::get, "/v1/reviews/{}/items", read_events, run<list_review_items>},
    {Method::get, "/v1/reviews/{}/receipts", read_events, run<list_review_receipts>},
    {Method::post, "/v1/reviews/{}:decide", write_reviews, run<decide_review>, review_json},
    {Method::post, "/v1/reviews/{}:sign", write_reviews, run<sign_review>, review_json},
    {Method::post, "/v1/reviews/{}:cancel", write_reviews, run<cancel_review>, review_json},

    {Method::post, "/v1/webhooks", write_webhooks, run<&WebhookHandlers::create>, webhook_json},
    {Method::post, "/v1/webhooks:compare", write_webhooks, run<&WebhookHandlers::compare>,
     webhook_json},
    {Method::get, "/v1/webhooks", read_events, run<&WebhookHandlers::list>, no_query, leaders_view},
    {Method::get, "/v1/webhooks/{}", read_events, run<&WebhookHandlers::show>, no_query,
     leaders_view},
    {Method::patch, "/v1/webhooks/{}", write_webhooks, run<&WebhookHandlers::change>,
     merge_patch.guarded_by<&WebhookHandlers::can_change>()},
    {Method::delete_, "/v1/webhooks/{}", write_webhooks, run<&WebhookHandlers::remove>,
     webhook_json},
    {Method::post, "/v1/webhooks/{}:rotate", write_webhooks, run<&WebhookHandlers::rotate>,
     json.guarded_by<&WebhookHandlers::can_change>()},
    {Method::post, "/v1/webhooks/{}:test", write_webhooks, run<&WebhookHandlers::test>,
     no_body.guarded_by<&WebhookHandlers::has_sender>(), webhook_test},

    // Anyone who has a token could use it, which is worse than revoking it: keys:verify is enough.
    {Method::post, "/v1/leaks", verify_keys, run<&LeakHandlers::report>, long_json},
    {Method::post, "/v1/leaks/github", AccessRule(Who::github),
     run<&LeakHandlers::report_from_github>, signed_report},
    {Method::post, "/v1/revoke", AccessRule(Who::token_holder), run<&LeakHandlers::revoke_own>,
     token_form},

    // Each grant checks its own credential.
    {Method::post, "/v1/token", anyone, run<grant_token>, grant_form},
    {Method::get, "/.well-known/oauth-authorization-server", anyone,
     run<&TokenHandlers::show_metadata>},
    {Method::get, "/.well-known/jwks.json", anyone, run<&TokenHandlers::show_key_set>},

    // Checkpoints and hashes hold no data, so they are public.
    {Method::get, "/v1/ledger/checkpoint", anyone, run<&LedgerHandlers::checkpoint>},
    {Method::get, "/v1/ledger/key", anyone, run<&LedgerHandlers::key>},
    {Method::get, "/v1/ledger/policy", anyone, run<&LedgerHandlers::policy>},
    {Method::get, "/v1/ledger/entries/{}", read_events, run<&LedgerHandlers::entry>},
    {Method::get, "/v1/ledger/proofs/inclusion", anyone, run<&LedgerHandlers::inclusion>},
    {Method::get, "/v1/ledger/proofs/consistency", anyone, run<&LedgerHandlers::consistency>},
    {Method::get, "/v1/ledger/receipts/{}", read_events, run<&LedgerHandlers::receipt>},
    {Method::get, "/v1/ledger/salts", read_events, run<list_salts>},
    {Method::get, "/checkpoint", anyone, run<&LedgerHandlers::witnessed_checkpoint>},
    {Method::get, "/tile/{*}", read_events.unbound().only_if(asks_for_entries),
     run<&LedgerHandlers::tile>},
    {Method::get, "/v1/access", read_events, run<list_access>},
    {Method::get, "/v1/reports/{}", read_events, run<&JobHandlers::report>},

    {Method::get, "/livez", anyone, run<show_liveness>, no_body, at_once},
    {Method::get, "/readyz", anyone, run<show_readiness>, no_body, at_once},
    {Method::get, "/metrics", anyone, run<show_fresh_metrics>},
    {Method::get, "/version", anyone, run<show_version>, no_body, at_once},
    {Method::get, "/openapi.json", anyone, run<show_openapi>, no_body, at_once},
    {Method::get, "/console/", anyone, run<show_console>, no_body, at_once},
    {Method::get, "/portal/{}/", anyone, run<show_portal>, no_body, at_once},
};

constexpr bool provides_arguments(const Route& row) {
    const std::optional<RouteGuard>& guard = row.input.guard;
    if (guard && guard->needs_key && !row.names_key()) return false;
    if (row.handler.needs_key && !row.names_key() && !row.names_customer()) return false;
    const bool needs_caller = row.handler.needs_caller || (guard && guard->needs_caller) ||
                              row.names_workspace() || row.names_key();
    return !needs_caller || (row.access.has_caller() && !row.access.condition);
}
static_assert(std::ranges::all_of(rows, provides_arguments),
              "A handler needs a caller or a key that its row doesn't provide.");

constexpr bool checks_its_path(const Route& row) {
    const auto has = [&](std::string_view part) {
        return std::search(row.pattern.begin(), row.pattern.end(), part.begin(), part.end()) !=
               row.pattern.end();
    };
    return row.names_workspace() == (has("/workspaces/{") || has("{workspace}")) &&
           row.names_key() == has("{key}") && row.names_customer() == has("{owner}");
}
static_assert(std::ranges::all_of(rows, checks_its_path),
              "A path has a workspace or key that Route::admits wouldn't check.");

constexpr bool skips_nothing(const Route& row) {
    return row.dispatch.to != To::this_node_at_once ||
           (row.access.who == Who::anyone && !row.handler.may_wait && !row.input.guard &&
            row.input.query != RouteInput::Query::none && row.input.type == BodyType::any);
}
static_assert(std::ranges::all_of(rows, skips_nothing), "at_once can neither check nor wait.");

}}  // namespace route_table

OrProblem<void> Route::admits(const HandlerCall& call) const {
    Exchange& exchange = call.exchange;
    if (input.query == RouteInput::Query::none) TRY(require_no_query(exchange.request));
    if (input.query == RouteInput::Query::usual && method != Method::get && call.caller) {
        // Ignoring `?dryRun=true` or `?quota=10` would do more than the caller has asked for.
        const QueryReader query(exchange.request.query, {"wait"});
        if (query.has_faults()) return query.faults();
    }
    if (names_workspace()) TRY(call.all.door.workspace_in_path(exchange, *call.caller));
    if (names_key()) TRY(call.all.door.key_in_path(exchange, *call.caller));
    if (names_customer()) exchange.customer_route = pattern;
    if (names_customer() && handler.needs_key)
        exchange.customer = TRY(call.all.door.customer_in_path(exchange));
    if (input.guard) TRY((*input.guard)(call));
    if (!has_type(exchange.request, input.type)) return ApiError::unsupported_media_type;
    return {};
}

Service::Later conclude_request(Exchange& exchange, const Handled& handled) {
    if (!handled) answer_request_problem(exchange, handled.error());
    return std::nullopt;
}

boost::asio::awaitable<void> conclude_request(Exchange& exchange,
                                              boost::asio::awaitable<Handled> handling) {
    const Handled handled = co_await std::move(handling);
    conclude_request(exchange, handled);
}

std::span<const Route> all_routes() {
    return route_table::rows;
}

}}  // namespace keyledger::http
