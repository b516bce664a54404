#include "http/routes.hpp"

#include "http/api/accounts/limit_handlers.hpp"
#include "http/api/audit/access_handler.hpp"
#include "http/api/audit/explanation_handler.hpp"
#include "http/api/audit/key_proof_handler.hpp"
#include "http/api/cluster/cluster_handlers.hpp"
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
#include "http/api/keys/selection_handlers.hpp"
#include "http/api/oauth/oauth_answers.hpp"
#include "http/api/plans/plan_handlers.hpp"
#include "http/api/retention/erasure_handlers.hpp"
#include "http/api/retention/retention_handlers.hpp"
#include "http/api/retention/retention_preview.hpp"
#include "http/api/reviews/review_handlers.hpp"
#include "http/api/reviews/review_items.hpp"
#include "http/api/reviews/review_receipts.hpp"
#include "http/api/usage/usage_export.hpp"
#include "http/api/usage/usage_handler.hpp"
#include "http/api/usage/usage_ranking.hpp"
#include "http/api/usage/usage_refusals.hpp"
#include "replication/async/run_on.hpp"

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
    return AccessRule(Who::admin, scope);
}

constexpr AccessRule anyone(Who::anyone);
constexpr AccessRule edge_group(Who::edge);
constexpr AccessRule verify_keys = admin_with("keys:verify");
constexpr AccessRule read_keys = admin_with("keys:read");
constexpr AccessRule write_keys = admin_with("keys:write");
constexpr AccessRule read_workspaces = admin_with("workspaces:read");
constexpr AccessRule write_workspaces = admin_with("workspaces:write");
constexpr AccessRule read_plans = read_workspaces.or_scope("keys:read");
constexpr AccessRule read_events = admin_with("events:read");
constexpr AccessRule write_reviews = admin_with(reviews_scope);
constexpr AccessRule read_cluster = admin_with("cluster:read").unbound();
constexpr AccessRule write_cluster = admin_with("cluster:write").unbound();
// A webhook shows events to its receiver, so whoever sets one must be allowed to read them.
constexpr AccessRule write_webhooks = write_workspaces.and_scope("events:read");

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
awaitable<void> list_of(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    return list_keys(door, exchange, caller, listed);
}

awaitable<void> key_history(Handlers& all, Exchange& exchange, const Caller& caller) {
    if (!asks_for_proof(exchange.request)) return all.audit.key_events(exchange, caller);
    return prove_key(all.door, all.proofs.sources(), exchange, caller);
}

awaitable<void> review_receipts(Handlers& all, Exchange& exchange, const Caller& caller) {
    return list_review_receipts(all.door, all.proofs.sources(), exchange, caller);
}

awaitable<void> begin_erasure(Handlers& all, Exchange& exchange, const Caller& caller) {
    return erase_owner(all.door, all.holdings, all.portals.sessions(), exchange, caller);
}

awaitable<void> all_erasures(Handlers& all, Exchange& exchange) {
    return list_erasures(all.door, all.holdings, exchange);
}

awaitable<void> one_erasure(Handlers& all, Exchange& exchange) {
    return show_erasure(all.door, all.holdings, exchange);
}

// After a start there may be many events to read. The next scrape goes on with them.
awaitable<std::monostate> read_holdings(Handlers& all,
                                        std::chrono::steady_clock::time_point deadline) {
    const auto read = [&] {
        return all.holdings.read_on() && std::chrono::steady_clock::now() < deadline;
    };
    co_await all.door.history_thread().run(read);
    co_return std::monostate();
}

// A busy history thread must not fail a scrape, which then shows the previous count.
awaitable<void> metrics_with_edges(Handlers& all, Exchange& exchange) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
    const auto executor = co_await boost::asio::this_coro::executor;
    const std::function<void(Reply<>)> refresh = [&](Reply<> reply) {
        spawn_for_reply(executor, read_holdings(all, deadline), std::move(reply));
    };
    co_await await_signal(deadline, refresh);
    show_metrics(all.node, exchange);
}

// Only the history thread can tell which light edges the erasures wait for.
Service::Later node_metrics(Handlers& all, Exchange& exchange) {
    const auto edges = all.node.tables.edges();
    const bool has_had_edges = !edges->running.empty() || !edges->ended.empty();
    if (has_had_edges && all.node.tables.retention()->erased_until != 0)
        return metrics_with_edges(all, exchange);
    show_metrics(all.node, exchange);
    return {};
}

awaitable<void> delete_edge(Handlers& all, Exchange& exchange, const Caller& caller) {
    return forget_edge(all.door, all.holdings, exchange, caller);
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
    {Method::post, "/v1/workspaces", write_workspaces, run<&WorkspaceHandlers::create>,
     BodyRead::usual},
    {Method::get, "/v1/workspaces", read_workspaces, run<&WorkspaceHandlers::list>},
    {Method::get, "/v1/workspaces/{}", read_workspaces, run<&WorkspaceHandlers::get>},
    {Method::patch, "/v1/workspaces/{}", write_workspaces, run<&WorkspaceHandlers::change>,
     BodyRead::usual},
    {Method::put, "/v1/workspaces/{}", write_workspaces, run<&WorkspaceHandlers::change>,
     BodyRead::usual},
    {Method::get, "/v1/profiles", AccessRule(Who::admin), run<&WorkspaceHandlers::list_profiles>},

    {Method::post, "/v1/workspaces/{}/keys", write_keys.or_customer(), run<create_key>,
     BodyRead::usual},
    {Method::get, "/v1/workspaces/{}/keys", read_keys.or_customer(), run<list_of<Listed::keys>>},
    {Method::post, "/v1/workspaces/{}/keys:import", write_keys, run<import_keys>, BodyRead::import},
    // The job's own requests go to the leader.
    {Method::post, "/v1/workspaces/{}/keys:import-table", write_keys,
     run<&JobHandlers::import_table>, BodyRead::import, on_this_node},
    {Method::post, "/v1/workspaces/{}/keys:revoke", write_keys, run<revoke_keys>, BodyRead::usual},
    {Method::post, "/v1/workspaces/{}/keys:update", write_keys, run<update_selected_keys>,
     BodyRead::usual},
    {Method::post, "/v1/workspaces/{}/keys:find", read_keys, run<find_pasted_keys>,
     BodyRead::import, on_this_node},
    {Method::post, "/v1/tokens:revoke", write_keys, run<revoke_tokens>, BodyRead::import},
    {Method::post, "/v1/tokens:find", read_keys, run<find_tokens>, BodyRead::import, on_this_node},
    {Method::get, "/v1/keys/{}", read_keys.or_customer(), run<show_key>},
    {Method::patch, "/v1/keys/{}", write_keys.or_customer(), run<change_key>, BodyRead::usual},
    {Method::put, "/v1/keys/{}/scopes", write_keys, run<set_scopes>, BodyRead::usual},
    {Method::post, "/v1/keys/{}:rotate", write_keys.or_customer(), run<rotate_key>,
     BodyRead::usual},
    {Method::post, "/v1/keys/{}:revoke", write_keys.or_customer(), run<revoke_key>,
     BodyRead::usual},
    {Method::post, "/v1/keys/{}:retire", write_keys.or_customer(), run<retire_secrets>,
     BodyRead::usual},
    {Method::post, "/v1/keys/{}:suspend", write_keys, run<suspend_key>, BodyRead::usual},
    {Method::post, "/v1/keys/{}:resume", write_keys, run<resume_key>, BodyRead::usual},

    {Method::post, "/v1/workspaces/{}/plans", write_workspaces, run<create_plan>, BodyRead::usual},
    {Method::get, "/v1/workspaces/{}/plans", read_plans, run<list_plans>},
    {Method::get, "/v1/workspaces/{}/plans/{}", read_plans, run<get_plan>},
    {Method::patch, "/v1/workspaces/{}/plans/{}", write_workspaces, run<change_plan>,
     BodyRead::usual},
    {Method::delete_, "/v1/workspaces/{}/plans/{}", write_workspaces, run<delete_plan>,
     BodyRead::usual},
    {Method::get, "/v1/workspaces/{}/plans/{}/events", read_events, run<list_plan_events>},
    {Method::post, "/v1/workspaces/{}/accounts", write_keys, run<create_account>, BodyRead::usual},
    {Method::get, "/v1/workspaces/{}/accounts", read_keys, run<list_of<Listed::accounts>>},
    // A trusted address is not enough: here an id spends units without the key's token.
    {Method::post, "/v1/keys/{}:charge", verify_keys.or_scope("keys:write"), run<charge_key>,
     BodyRead::usual},
    {Method::post, "/v1/keys/{}:refund", verify_keys.or_scope("keys:write"), run<refund_key>,
     BodyRead::usual},
    {Method::post, "/v1/keys/{}:credit", write_keys, run<credit_key>, BodyRead::usual},

    {Method::get, "/v1/keys/{}/events", read_events, run<key_history>, BodyRead::nothing,
     proof_from_leader},
    {Method::get, "/v1/keys/{}/usage", read_keys.or_customer(), run<show_usage>},
    {Method::get, "/v1/workspaces/{}/usage", read_keys, run<show_workspace_usage>},
    {Method::get, "/v1/workspaces/{}/usage:export", read_keys, run<export_usage>},
    {Method::get, "/v1/workspaces/{}/usage:refusals", read_keys, run<list_refusals>},
    {Method::get, "/v1/workspaces/{}/usage:rank", read_keys, run<show_ranking>},
    // An explanation names events, their actors and reasons.
    {Method::get, "/v1/keys/{}/explanation", read_keys.and_scope("events:read"), run<explain_key>},
    {Method::get, "/v1/events", read_events, run<&AuditHandlers::events>},
    {Method::post, "/v1/backups", admin_with(backup_scope).unbound(), run<&BackupHandler::make>,
     BodyRead::import, on_this_node},
    {Method::post, "/v1/backups:confirm", admin_with(backup_scope).unbound(),
     run<&BackupHandler::confirm>, BodyRead::usual, on_this_node},

    {Method::get, "/v1/identity", admin_with("*").unbound(), run<show_identity_document>},
    {Method::put, "/v1/identity", admin_with("*").unbound(), run<set_identity_document>,
     BodyRead::usual},
    {Method::get, "/v1/roles", AccessRule(Who::admin), run<show_admin_roles>},
    {Method::get, "/v1/people", read_keys, run<show_people>},
    {Method::post, "/v1/people", write_keys.unbound(), run<add_invitation>, BodyRead::usual},
    {Method::get, "/v1/workloads", read_keys, run<show_workloads>},
    {Method::post, "/v1/workloads", write_keys.unbound(), run<add_workload>, BodyRead::usual},

    {Method::post, "/v1/sessions", AccessRule(Who::admin_or_link), run<sign_in>, BodyRead::usual},
    {Method::get, "/v1/session", AccessRule(Who::session), run<show_session>},
    {Method::delete_, "/v1/session", AccessRule(Who::session), run<sign_out>},
    {Method::post, "/v1/workspaces/{}/portal-sessions",
     admin_with(portal_scope).or_scope("keys:write"), run<&PortalHandlers::open>, BodyRead::usual},
    {Method::get, "/v1/session", AccessRule(Who::customer), run<&PortalHandlers::show>},

    {Method::get, "/v1/sso", anyone, run<&SsoHandlers::show>},
    {Method::post, "/v1/sso:start", anyone, run<&SsoHandlers::start>, BodyRead::token_form},
    {Method::post, "/v1/sso:finish", anyone, run<&SsoHandlers::finish>, BodyRead::token_form,
     sign_on},
    {Method::post, "/v1/sso:test", admin_with("*").unbound(), run<&SsoHandlers::test>,
     BodyRead::nothing, sign_on},

    {Method::get, "/v1/cluster", read_cluster, run<show_cluster>, BodyRead::nothing, cluster_view},
    {Method::post, "/v1/cluster/nodes", write_cluster, run<add_node>, BodyRead::usual},
    {Method::delete_, "/v1/cluster/nodes/{}", write_cluster, run<remove_node>, BodyRead::usual,
     node_removal},
    {Method::post, "/v1/cluster:transfer", write_cluster, run<transfer_leadership>,
     BodyRead::usual},
    {Method::get, "/v1/ledger/retention", read_cluster, run<show_retention>},
    {Method::put, "/v1/ledger/retention", write_cluster, run<change_retention>, BodyRead::usual},
    {Method::get, "/v1/ledger/retention:preview", read_cluster, run<preview_retention>},
    {Method::post, "/v1/ledger/archive:confirm", write_cluster, run<record_archive>,
     BodyRead::usual},
    {Method::post, "/v1/erasures", write_cluster, run<begin_erasure>, BodyRead::usual},
    {Method::get, "/v1/erasures", write_cluster, run<all_erasures>, BodyRead::nothing,
     leaders_view},
    {Method::get, "/v1/erasures/{}", write_cluster, run<one_erasure>, BodyRead::nothing,
     leaders_view},

    {Method::post, "/v1/edge-groups", write_cluster, run<create_edge_group>, BodyRead::usual},
    {Method::get, "/v1/edge-groups", read_cluster, run<list_edge_groups>},
    {Method::get, "/v1/edge-groups/{}", read_cluster, run<show_edge_group>},
    {Method::patch, "/v1/edge-groups/{}", write_cluster, run<change_edge_group>, BodyRead::usual},
    {Method::delete_, "/v1/edge-groups/{}", write_cluster, run<remove_edge_group>, BodyRead::usual},
    {Method::post, "/v1/edge-groups/{}:rotate", write_cluster, run<rotate_edge_group>,
     BodyRead::usual},
    {Method::get, "/v1/edges", read_cluster, run<list_edges>, BodyRead::nothing, cluster_view},
    {Method::delete_, "/v1/edges/{}", write_cluster, run<delete_edge>, BodyRead::usual},
    {Method::get, "/v1/edge/feed", edge_group, run<&FeedHandler::feed>},
    {Method::post, "/v1/edge/lease", edge_group, run<&LeaseHandler::lease>, BodyRead::from_edge},
    {Method::post, "/v1/edge/allowance", edge_group, run<&AllowanceHandlers::allowance>,
     BodyRead::from_edge},
    {Method::post, "/v1/edge/check", edge_group, run<&AllowanceHandlers::check>,
     BodyRead::from_edge},
    {Method::post, "/v1/edge/usage", edge_group, run<record_edge_usage>, BodyRead::from_edge},
    {Method::post, "/v1/edge/rehash", edge_group, run<rehash_for_edge>, BodyRead::from_edge},

    {Method::post, "/v1/reviews", write_reviews, run<open_review>, BodyRead::usual},
    {Method::get, "/v1/reviews", read_events, run<list_reviews>},
    {Method::get, "/v1/reviews/{}", read_events, run<show_review>},
    {Method::get, "/v1/reviews/{}/items", read_events, run<list_review_items>},
    {Method::get, "/v1/reviews/{}/receipts", read_events, run<review_receipts>},
    {Method::post, "/v1/reviews/{}:decide", write_reviews, run<decide_review>, BodyRead::usual},
    {Method::post, "/v1/reviews/{}:sign", write_reviews, run<sign_review>, BodyRead::usual},
    {Method::post, "/v1/reviews/{}:cancel", write_reviews, run<cancel_review>, BodyRead::usual},

    {Method::post, "/v1/webhooks", write_webhooks, run<&WebhookHandlers::create>, BodyRead::usual},
    {Method::post, "/v1/webhooks:compare", write_webhooks, run<&WebhookHandlers::compare>,
     BodyRead::usual},
    {Method::get, "/v1/webhooks", read_events, run<&WebhookHandlers::list>, BodyRead::nothing,
     leaders_view},
    {Method::get, "/v1/webhooks/{}", read_events, run<&WebhookHandlers::show>, BodyRead::nothing,
     leaders_view},
    {Method::patch, "/v1/webhooks/{}", write_webhooks, run<&WebhookHandlers::change>,
     BodyRead::usual},
    {Method::delete_, "/v1/webhooks/{}", write_webhooks, run<&WebhookHandlers::remove>,
     BodyRead::usual},
    {Method::post, "/v1/webhooks/{}:rotate", write_webhooks, run<&WebhookHandlers::rotate>,
     BodyRead::usual},
    {Method::post, "/v1/webhooks/{}:test", write_webhooks, run<&WebhookHandlers::test>,
     BodyRead::nothing, webhook_test},

    // Anyone who has a token could use it, which is worse than revoking it: keys:verify is enough.
    {Method::post, "/v1/leaks", verify_keys, run<&LeakHandlers::report>, BodyRead::import},
    {Method::post, "/v1/leaks/github", AccessRule(Who::github),
     run<&LeakHandlers::report_from_github>, BodyRead::signed_report},
    {Method::post, "/v1/revoke", AccessRule(Who::token_holder), run<&LeakHandlers::revoke_own>,
     BodyRead::token_form},

    // Each grant checks its own credential.
    {Method::post, "/v1/token", anyone, run<grant_token>, BodyRead::grant_form},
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
    {Method::get, "/checkpoint", anyone, run<&LedgerHandlers::witnessed_checkpoint>},
    {Method::get, "/tile/{*}", read_events.unbound().only_if(asks_for_entries),
     run<&LedgerHandlers::tile>},
    {Method::get, "/v1/access", read_events, run<list_access>},
    {Method::get, "/v1/reports/{}", read_events, run<&JobHandlers::report>},

    {Method::get, "/livez", anyone, run<show_liveness>, BodyRead::nothing, at_once},
    {Method::get, "/readyz", anyone, run<show_readiness>, BodyRead::nothing, at_once},
    {Method::get, "/metrics", anyone, run<node_metrics>, BodyRead::nothing, at_once},
    {Method::get, "/version", anyone, run<show_version>, BodyRead::nothing, at_once},
    {Method::get, "/openapi.json", anyone, run<show_openapi>, BodyRead::nothing, at_once},
    {Method::get, "/console/", anyone, run<show_console>, BodyRead::nothing, at_once},
    {Method::get, "/portal/{}/", anyone, run<show_portal>, BodyRead::nothing, at_once},
};

constexpr bool fits_its_rule(const Route& row) {
    if (row.dispatch.to == To::this_node_at_once && row.access.who != Who::anyone) return false;
    return !row.handler.needs_caller() || (row.access.has_caller() && !row.access.condition);
}
static_assert(std::ranges::all_of(rows, fits_its_rule),
              "A handler needs a caller that its rule doesn't provide, or at_once skips a rule.");

}}  // namespace route_table

std::span<const Route> all_routes() {
    return route_table::rows;
}

}}  // namespace keyledger::http
