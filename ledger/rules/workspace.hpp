#pragma once
// A workspace: a tenant, with its prefix, environments, scope catalogue and error dialect.
// One table describes the fields of its document. Code that reads or writes JSON, flags or formats
// loops over the table, and picks a codec by the type of each member.
// docs/contributing/development.md shows how to add a field.

#include "ledger/base/bytes.hpp"
#include "ledger/rules/plan.hpp"
#include "ledger/values/ledger_format.hpp"
#include "ledger/values/limits.hpp"
#include "ledger/values/token_place.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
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
    std::string default_plan{};  // a new owner becomes a customer on it, with their first key
    // Whether every new key must belong to a customer. If the document doesn't say, only a key with
    // an owner must, and only once the workspace has customers.
    std::optional<bool> require_customer = false;
    bool has_customer_rules() const { return require_customer == true || !default_plan.empty(); }
    std::vector<ResourceScopes> resource_scopes{};  // by kind; other kinds have no limit
    std::vector<TokenPlace> token_from{};           // besides Authorization: Bearer and X-Api-Key
    std::vector<Meter> meters{};                    // sorted by name
    friend bool operator==(const WorkspaceDocument&, const WorkspaceDocument&) = default;
};

template <class Value>
using WorkspaceMember = Value WorkspaceDocument::*;
template <class... Values>
using AnyWorkspaceMember = std::variant<WorkspaceMember<Values>...>;

// A row of the table. A field is unset if it has the zero value of its type.
struct WorkspaceField {
    // Whether a document must state the field; if not, whether answers show it when it is unset.
    enum class Presence : std::uint8_t { required, always, if_set };
    enum class TextForm : std::uint8_t { prose, slug, tag };

    std::string_view name;  // in JSON
    AnyWorkspaceMember<std::string, std::optional<bool>, std::optional<Duration>, EmptyScopes,
                       OnStale, Locale, std::vector<Environment>, std::vector<ScopeEntry>,
                       std::vector<ResourceScopes>, std::vector<TokenPlace>, std::vector<Meter>,
                       std::optional<ErrorDialect>, std::optional<PortalSettings>>
        member;
    std::uint32_t format;  // that introduced it; workspace.cpp lists parts that came later
    Presence presence;
    std::string_view flag{};  // on the command line
    struct Allowed {
        TextForm text{};
        std::array<std::string_view, 2> words{};  // for the values of an enum
        Duration least{}, greatest{};
        std::string_view inner{};  // the duration is this member of an object
    } allowed{};
};

// JSON shows the fields in this order, so only append.
inline constexpr auto workspace_table = [] {
    using namespace std::chrono_literals;
    using Document = WorkspaceDocument;
    using enum WorkspaceField::Presence;
    using enum WorkspaceField::TextForm;
    // clang-format off
    return std::to_array<WorkspaceField>({
        {"slug", &Document::slug, 1, required, {}, {.text = slug}},
        {"name", &Document::name, 1, required, "name", {.text = prose}},
        {"prefix", &Document::prefix, 1, required, "prefix", {.text = tag}},
        {"environments", &Document::environments, 1, required},
        {"scopes", &Document::scopes, 1, always},
        {"emptyScopes", &Document::empty_scopes, 1, always, "", {.words = {"none", "all"}}},
        {"resourceScopes", &Document::resource_scopes, 5, if_set, "resource-scopes"},
        {"onStale", &Document::on_stale, 1, always, "on-stale", {.words = {"deny", "serve"}}},
        {"locale", &Document::locale, 1, always, "", {.words = {"en", "es"}}},
        {"errors", &Document::errors, 1, always},
        {"portal", &Document::portal, 3, always},
        {"staleFor", &Document::stale_for, stale_for_format, if_set, "stale-for",
         {.least = 1s, .greatest = stale_for_max}},
        {"maxKeyLifetime", &Document::max_key_lifetime, 3, if_set, "max-key-lifetime",
         {.least = 1s, .greatest = std::chrono::days(3650)}},
        // The minimum also refuses "3m" that was meant as three months.
        {"suspendUnusedAfter", &Document::suspend_unused_after, 4, if_set, "suspend-unused-after",
         {.least = 24h, .greatest = std::chrono::days(3650)}},
        {"defaultPlan", &Document::default_plan, 5, if_set, "default-plan", {.text = slug}},
        {"requireCustomer", &Document::require_customer, 1, if_set, "require-customer"},
        {"tokenFrom", &Document::token_from, token_from_format, if_set, "token-from"},
        {"meters", &Document::meters, 6, if_set, "meter"},
        {"derivedTokens", &Document::max_token_lifetime, 4, if_set, "derived-tokens",
         {.least = 1s, .greatest = 24h, .inner = "maxLifetime"}},
    });
    // clang-format on
}();

// The rows with these names, and then the others. Callers use it to keep an order that released
// programs show, so a new field needs no place in their lists.
std::vector<WorkspaceField> workspace_table_from(std::initializer_list<std::string_view> first);

// The newest format among the fields, and the parts of fields, that are set.
std::uint32_t format_of_document(const WorkspaceDocument& document);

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

// A workspace's `maxKeyLifetime` from that event on.
struct PastLifetime {
    std::uint64_t seq = 0;
    std::optional<Duration> maximum{};
};

// Adds the workspace's maximum, if it differs from the last one. At first it has none.
void note_lifetime(std::vector<PastLifetime>& lifetimes, std::uint64_t seq,
                   const WorkspaceDocument& document);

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
