#pragma once
// A workspace: a tenant, with its prefix, environments, scope catalogue and error dialect.

#include "ledger/base/bytes.hpp"
#include "ledger/rules/plan.hpp"
#include "ledger/values/limits.hpp"
#include "ledger/values/token_place.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::string_view system_slug = "system";
// The scope that only opens portal sessions. Older ledgers lack it in the catalogue of `system`.
inline constexpr std::string_view portal_scope = "portal:write";
// Older ledgers lack the scope for access reviews too.
inline constexpr std::string_view reviews_scope = "reviews:write";
inline constexpr std::size_t environments_max = 32;
inline constexpr std::size_t resource_kinds_max = 32;
inline constexpr std::size_t catalogue_max = 1000;
inline constexpr std::size_t document_bytes_max = 24 * 1024;
inline constexpr Duration key_lifetime_min = std::chrono::seconds(1);
inline constexpr Duration key_lifetime_max = std::chrono::days(3650);
inline constexpr Duration token_lifetime_min = std::chrono::seconds(1);
inline constexpr Duration token_lifetime_max = std::chrono::hours(24);
// The minimum also refuses "3m" that was meant as three months.
inline constexpr Duration unused_period_min = std::chrono::days(1);
inline constexpr Duration unused_period_max = std::chrono::days(3650);
inline constexpr Duration stale_for_min = std::chrono::seconds(1);
inline constexpr Duration stale_for_max = std::chrono::days(30);

struct Environment {
    std::string name;
    std::string tag;  // stands in the tokens
    std::optional<RateLimit> rate_limit;
    bool is_free = false;  // the checks of its keys cost nothing: see key_terms.hpp
    friend bool operator==(const Environment&, const Environment&) = default;
};

struct ScopeEntry {
    std::string name;
    std::string description;
    friend bool operator==(const ScopeEntry&, const ScopeEntry&) = default;
};

// The most that a key can do while it is bound to a resource of this kind.
struct ResourceScopes {
    std::string kind;
    std::vector<std::string> scopes;  // in canonical order
    friend bool operator==(const ResourceScopes&, const ResourceScopes&) = default;
};

enum class EmptyScopes : std::uint8_t { none, all };  // what an empty list of scopes grants
enum class OnStale : std::uint8_t { deny, serve };    // what a node without a fresh lease does
enum class Locale : std::uint8_t { en, es };

// How denials look to a workspace's clients. The body is a JSON template, kept as its text.
struct ErrorDialect {
    std::string content_type;
    std::string body;
    std::vector<std::pair<std::string, std::string>> messages;  // by code or status
    std::vector<std::pair<std::string, std::string>> names;
    friend bool operator==(const ErrorDialect&, const ErrorDialect&) = default;
};

// The page where customers of the workspace manage their own keys.
struct PortalSettings {
    std::vector<std::string> origins;  // of pages that may show it in a frame
    // What replaces texts of the page, by language and name: "es.newKey".
    std::vector<std::pair<std::string, std::string>> texts;
    // The company's look, by the names in http/api/portal/portal_brand.hpp.
    std::vector<std::pair<std::string, std::string>> brand{};
    std::optional<Duration> max_grace{};  // of a token that a customer replaces
    std::optional<bool> statements{};     // whether it shows them; by default only with meters
    bool has_options() const { return !brand.empty() || max_grace; }
    friend bool operator==(const PortalSettings&, const PortalSettings&) = default;
};

struct WorkspaceDocument {
    std::string slug;
    std::string name;
    std::string prefix;
    std::vector<Environment> environments;
    std::vector<ScopeEntry> scopes;  // empty: any well-formed scope may be granted
    EmptyScopes empty_scopes = EmptyScopes::none;
    OnStale on_stale = OnStale::deny;
    Locale locale = Locale::en;
    std::optional<ErrorDialect> errors;
    std::optional<PortalSettings> portal{};
    std::optional<Duration> max_key_lifetime{};  // from the creation of a key's current token
    std::optional<Duration> max_token_lifetime{};  // of derived tokens; without it they are off
    std::optional<Duration> suspend_unused_after{};
    // Limits OnStale::serve. It is kept under `deny`, so that switching back doesn't lift it.
    std::optional<Duration> stale_for{};
    std::string default_plan{};     // a new owner becomes a customer on it, with their first key
    bool require_customer = false;  // every new key must belong to a customer
    bool has_customer_rules() const { return require_customer || !default_plan.empty(); }
    std::vector<ResourceScopes> resource_scopes{};  // by kind; other kinds have no limit
    std::vector<TokenPlace> token_from{};           // besides Authorization: Bearer and X-Api-Key
    std::vector<Meter> meters{};                    // sorted by name
    friend bool operator==(const WorkspaceDocument&, const WorkspaceDocument&) = default;
};

struct WorkspaceState {
    WorkspaceDocument document;
    std::uint64_t revision = 0;  // counts its events
    std::uint64_t seq = 0;       // of its newest event
    Timestamp created_at{};
    Timestamp changed_at{};
    // Only in `system`, which every light edge holds: the key of the newest TokenKeySet.
    Digest token_key{};
    Plans plans{};  // their events leave `revision` and `seq` alone
    friend bool operator==(const WorkspaceState&, const WorkspaceState&) = default;
};

// How long after its last lease began a node may still answer checks: zero under `deny`, and
// Duration::max() if there is no limit.
Duration stale_allowance(const WorkspaceDocument& document);

// Whether a node answers whose last lease began `age` ago. An unknown age exceeds every limit.
bool serves_stale(const WorkspaceDocument& document, std::optional<Duration> age);

// Null if there is none of that name.
const Environment* find_environment(const WorkspaceDocument& document, std::string_view name);

// Null for a built-in meter too.
const Meter* find_meter(const WorkspaceDocument& document, std::string_view name);

bool has_free_environment(const WorkspaceDocument& document);

// Whether keys may be given this scope: one that the catalogue lists, `resource:*` where it lists
// any scope of that resource, and `*` always. An empty catalogue holds every well-formed scope.
bool in_catalogue(const WorkspaceDocument& document, std::string_view scope);

}}  // namespace keyledger::ledger
