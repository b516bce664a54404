#pragma once
// Which events a program must know to read a ledger, as one number.
//
//   format  what came with it
//   1       all but what stands below
//   2       QuotaLeased and QuotaReturned; `lease` of a quota, in KeyCreated and KeyChanged
//   3       `resource` and `notBefore` in KeyChanged; `portal` of a workspace; the events of
//           retention_facts.hpp and notice_facts.hpp; beside the events, rows that list uses
//           (projections/indexes/use_list.hpp); on the disk, packed uses (stored/packed_uses.hpp);
//           calendar windows, accounts, charges, KeyCredited, allowed origins, `maxKeyLifetime`
//   4       `oldHash` of KeyCreated, and KeyRehashed; allowed origins of apps, or with any port;
//           `values` of ValuesErased; a webhook's name, headers and replaced secret; the events of
//           edge_facts.hpp
//           an account's owner and suspension;
//           IdentitySet, people, workloads, an actor's identity, notices beyond `api_key.*`;
//           PlanSet, and a key's `plan` and `billingAnchor`;
//           `derivedTokens` of a workspace, and TokenKeySet
//           a quota's anchor and the window `year`; refunds, and `beyondLimit` in summaries
//           `suspendUnusedAfter` of a workspace, `api_key.unused`, and `unused` of KeySuspended
//           `brand` and `maxGrace` of a portal
//   5       `overdraft` of a quota, and usage rows that are charged to quotas
//           a customer's quota override and next plan; a plan's `keyRateLimit`; withdrawn credits
//           `staleFor` and `resourceScopes` of a workspace
//           the events of setup_facts.hpp
//           `defaultPlan` and `requireCustomer` of a workspace; `customerSince` and `closedAt`
//           RequestAnswered, and `derived` of a usage row
//   6       `tokenFrom` of a workspace; `laterFormat` of FormatRaised
//           `checks` of an event's idempotency data; `free` of an environment
//           QuotaRecounted; how units were paid, in usage rows, summaries and statements
//           `restingDebt` of KeyChanged; `spent` of KeyCredited
//           meters and named limits; a plan's `scopes`; `statements` of a portal
//   7       `overage` of a plan's quota, and of a customer's quota override
//
// A program that meets an event that it does not know can't go on. So while the nodes of a cluster
// are upgraded one after the other, nothing of a newer format is written until all of them read it
// (node_formats.hpp). A ledger takes on format 2 as soon as they do, and a newer one with the first
// event that needs it: until then an older program can still open it.

#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// This program reads every format from the oldest to the newest.
inline constexpr std::uint32_t ledger_format_newest = 7, ledger_format_oldest = 1;
// It writes none below this one. An older ledger moves to it before any other decision.
inline constexpr std::uint32_t ledger_format_oldest_written = 6;
// What a new ledger starts with. Released edges and verifiers read it.
inline constexpr std::uint32_t ledger_format_initial = 6;

// Event types and the fields of keys and workspaces state their own formats (event_kind.hpp,
// key_fields.hpp, workspace.hpp). These are the formats of other features.
inline constexpr std::uint32_t quota_leases_format = 2, use_lists_format = 3, retention_format = 3,
                               packed_uses_format = 3, webhooks_format = 3, limits_format = 3;
inline constexpr std::uint32_t app_origins_format = 4, erased_values_format = 4,
                               webhook_options_format = 4, light_edges_format = 4;
inline constexpr std::uint32_t customers_format = 4, portal_options_format = 4;
inline constexpr std::uint32_t identity_format = 4;
inline constexpr std::uint32_t unused_keys_format = 4;
inline constexpr std::uint32_t billing_periods_format = 4, refunds_format = 4;
inline constexpr std::uint32_t audit_trail_format = 5;
inline constexpr std::uint32_t reviewed_rules_format = 5;
inline constexpr std::uint32_t customer_terms_format = 5;
inline constexpr std::uint32_t overdrafts_format = 5, stale_for_format = 5;
inline constexpr std::uint32_t membership_format = 5, derived_uses_format = 5;
inline constexpr std::uint32_t token_from_format = 6, shared_checks_format = 6;
inline constexpr std::uint32_t split_format = 6, free_environments_format = 6;
// Nodes that read this format know checks that take no rate limit.
inline constexpr std::uint32_t further_checks_format = 6;
// They also hand out places in a key's second rate window.
inline constexpr std::uint32_t burst_draws_format = 6;
inline constexpr std::uint32_t quota_overage_format = 7;

// Each node says up to which format it reads whenever it starts, behind its version in
// LedgerStarted: "0.1.0" alone for the oldest, "0.1.0+format.2", "0.1.0+reads.3+format.2". It
// stands in a text that has always been there since the oldest programs must read it: a new field
// would be the very thing that they can't. Programs that know only `format` take a ledger for one
// of that format, and refuse it, as soon as all nodes have said so.
std::string version_with_format(std::string_view version, std::uint32_t format);
std::uint32_t format_in_version(std::string_view version);

// Every light edge reads the format that introduced them, even if it states a lower number.
constexpr std::uint64_t format_read_by_edge(std::uint64_t stated) {
    return stated > light_edges_format ? stated : light_edges_format;
}

}}  // namespace keyledger::ledger
