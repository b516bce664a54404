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
//   8       `past` of KeyCreated
//           a workspace that doesn't state `requireCustomer`
//
// Every format is read, but none below 6 is written. A new ledger begins with a LedgerStarted and a
// FormatRaised. An older one gets a FormatRaised to 6 before any other decision, whatever its nodes
// and edges have said that they read. So a decision may assume format 6, but not that the events,
// rows and states that it finds were written in it. Replay and offline reports assume nothing: they
// derive the format from the events (node_formats.hpp), since formats 2 to 4 have no FormatRaised.
//
// A program that meets an event that it does not know can't go on. So nothing of a format above 6
// is written until all nodes and running edges read it (require_format). Even then a ledger moves
// only on request, or with the first event that needs it: until then the last release can open it.

#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// This program reads every format from the oldest to the newest.
inline constexpr std::uint32_t ledger_format_newest = 8, ledger_format_oldest = 1;
// It writes none below this one. An older ledger moves to it before any other decision.
inline constexpr std::uint32_t ledger_format_oldest_written = 6;

// Event types and the fields of keys and workspaces state their own formats (event_kind.hpp,
// key_fields.hpp, workspace.hpp). These are the formats of other features.
inline constexpr std::uint32_t quota_leases_format = 2, use_lists_format = 3, retention_format = 3,
                               packed_uses_format = 3, webhooks_format = 3, limits_format = 3;
inline constexpr std::uint32_t app_origins_format = 4, erased_values_format = 4,
                               webhook_options_format = 4;
inline constexpr std::uint32_t customers_format = 4, portal_options_format = 4;
inline constexpr std::uint32_t identity_format = 4;
inline constexpr std::uint32_t unused_keys_format = 4;
inline constexpr std::uint32_t billing_periods_format = 4, refunds_format = 4;
inline constexpr std::uint32_t audit_trail_format = 5;
inline constexpr std::uint32_t reviewed_rules_format = 5;
inline constexpr std::uint32_t customer_terms_format = 5;
inline constexpr std::uint32_t overdrafts_format = 5, stale_for_format = 5;
inline constexpr std::uint32_t membership_format = 5;
inline constexpr std::uint32_t token_from_format = 6;
inline constexpr std::uint32_t split_format = 6, free_environments_format = 6;
inline constexpr std::uint32_t quota_overage_format = 7;
inline constexpr std::uint32_t key_past_format = 8, default_owners_format = 8;

// Each node and light edge says up to which format it reads whenever it starts, behind its version:
// "0.1.0" alone for the oldest, "0.1.0+format.2", "0.1.0+reads.3+format.2". Replay gives a ledger
// format 2 as soon as all of its nodes have said that they read it.
std::string version_with_format(std::string_view version, std::uint32_t format);
std::uint32_t format_in_version(std::string_view version);

}}  // namespace keyledger::ledger
