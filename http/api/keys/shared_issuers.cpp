#include "http/api/keys/shared_issuers.hpp"

#include "http/api/keys/trust_body.hpp"

#include <algorithm>
#include <vector>

namespace keyledger { inline namespace http {

// The namespace keeps these names apart from other files in a unity batch.
namespace shared_issuers { namespace {

// A claim that starts with the tenant. `acme/*` names a tenant, but `acme*` doesn't.
struct Path {
    std::string_view claim;
    int separators = 0;  // colons and slashes, including the one after the tenant
};

struct Platform {
    std::vector<std::string_view> issuers;  // without the scheme; a final `*` makes a prefix
    // Errors recommend only these, because somebody else can take over a name.
    std::vector<std::string_view> ids;
    std::vector<std::string_view> others{};
    std::vector<Path> paths{};
};

// A platform needs no row if it puts the tenant into the issuer, as Bitbucket does, or into an
// audience that jobs can't choose, as Pulumi does.
const std::vector<Platform> platforms = {
    {.issuers = {"token.actions.githubusercontent.com*"},
     .ids = {"repository_id", "repository_owner_id"}},
    {.issuers = {"gitlab.com"},
     .ids = {"project_id", "namespace_id"},
     .others = {"job_project_id", "job_namespace_id", "source_project_id", "source_namespace_id",
                "user_id", "user_login", "user_email", "groups_direct"},
     .paths = {{"sub", 2},
               {"project_path", 1},
               {"namespace_path", 1},
               {"job_project_path", 1},
               {"job_namespace_path", 1},
               {"source_project_path", 1},
               {"source_namespace_path", 1}}},
    {.issuers = {"codeberg.org/api/actions"},
     .ids = {"repository_id", "repository_owner_id"},
     .others = {"repository_owner"},
     .paths = {{"sub", 2}, {"repository", 1}, {"workflow_ref", 1}}},
    {.issuers = {"agent.buildkite.com"},
     .ids = {"organization_id", "pipeline_id"},
     .others = {"organization_slug", "cluster_id", "queue_id"},
     .paths = {{"sub", 2}}},
    {.issuers = {"oidc.circleci.com"},
     .ids = {"oidc.circleci.com/org-id", "oidc.circleci.com/project-id"},
     .others = {"oidc.circleci.com/context-ids"},
     .paths = {{"sub", 2}}},
    {.issuers = {"oidc.codefresh.io"},
     .ids = {"account_id", "pipeline_id"},
     .others = {"account_name"},
     .paths = {{"sub", 2}}},
    {.issuers = {"app.terraform.io", "app.eu.terraform.io"},
     .ids = {"terraform_organization_id", "terraform_project_id", "terraform_workspace_id"},
     .others = {"terraform_organization_name", "terraform_stack_id"},
     .paths = {{"sub", 2}, {"terraform_full_workspace", 2}}},
    {.issuers = {"scalr.io"},
     .ids = {"scalr_account_id"},
     .others = {"scalr_account_name", "scalr_environment_id", "scalr_workspace_id"},
     .paths = {{"sub", 2}}},
    {.issuers = {"login.app.env0.com"},
     .ids = {"organizationId"},
     .others = {"projectId", "environmentId", "sub", "https://env0.com/organization",
                "https://env0.com/organizationId", "https://env0.com/projectId",
                "https://env0.com/environmentId"}},
    {.issuers = {"accounts.google.com"},
     .ids = {"sub"},
     .others = {"email", "hd", "google/compute_engine/project_id",
                "google/compute_engine/project_number", "google/compute_engine/instance_id"}},
    {.issuers = {"oidc.vercel.com"},
     .ids = {"owner_id", "project_id"},
     .others = {"owner"},
     .paths = {{"sub", 2}}},
    {.issuers = {"oidc.modal.com"},
     .ids = {"workspace_id", "environment_id", "app_id"},
     .paths = {{"sub", 3}}},
    // spiffe://identity.depot.dev/org/ORGANIZATION/ci/...
    {.issuers = {"identity.depot.dev"},
     .ids = {"org_id", "repository_id", "repository_owner_id"},
     .others = {"repository_owner"},
     .paths = {{"sub", 6}, {"repository", 1}, {"workflow_ref", 1}}},
    // WORKSPACE/...
    {.issuers = {"federation.namespaceapis.com"},
     .ids = {"tenant_id"},
     .others = {"instance_id"},
     .paths = {{"sub", 1}}},
    // DVC Studio, at its current and former addresses: credentials:OWNER/NAME
    {.issuers = {"studio.datachain.ai/api", "studio.dvc.ai/api", "studio.iterative.ai/api"},
     .ids = {"sub"},
     .paths = {{"sub", 2}}},
    // job:ORGANIZATION:...
    {.issuers = {"tokens.cloud.shisho.dev"},
     .ids = {"sub"},
     .others = {"organization_id"},
     .paths = {{"sub", 2}}},
    // mcp:ORGANIZATION/CONTROL-PLANE:...
    {.issuers = {"proidc.upbound.io"}, .ids = {"sub"}, .paths = {{"sub", 2}}},
};

// Most subjects begin with a fixed word and then the tenant, so `repo:*` names nobody.
const Platform unknown_platform{.issuers = {}, .ids = {"sub"}, .paths = {{"sub", 2}}};

const Platform* platform_of(std::string_view issuer) {
    constexpr std::string_view scheme = "https://";
    if (issuer.starts_with(scheme)) issuer.remove_prefix(scheme.size());
    if (issuer.ends_with('/')) issuer.remove_suffix(1);
    const auto matches = [issuer](std::string_view known) {
        return known.ends_with('*') ? issuer.starts_with(known.substr(0, known.size() - 1))
                                    : issuer == known;
    };
    for (const Platform& platform : platforms)
        if (std::ranges::any_of(platform.issuers, matches)) return &platform;
    return nullptr;
}

bool names_tenant(const Platform& platform, const ClaimRule& rule) {
    const std::string_view name = bare_claim_name(rule.name);
    const bool is_exact = !rule.value.ends_with('*');
    const auto is_separator = [](char c) { return c == ':' || c == '/'; };
    const auto path = std::ranges::find(platform.paths, name, &Path::claim);
    if (path != platform.paths.end())
        return is_exact || std::ranges::count_if(rule.value, is_separator) >= path->separators;
    return is_exact && (std::ranges::count(platform.ids, name) > 0 ||
                        std::ranges::count(platform.others, name) > 0);
}

}}  // namespace shared_issuers

std::optional<std::string> missing_tenant_claims(const WorkloadTrust& trust) {
    const auto* platform = shared_issuers::platform_of(trust.issuer);
    if (!platform) return {};
    for (const ClaimRule& rule : trust.claims)
        if (shared_issuers::names_tenant(*platform, rule)) return {};
    std::string list;
    for (const std::string_view id : platform->ids)
        list.append(list.empty() ? "" : ", ").append(id);
    return list;
}

bool may_admit_other_tenants(const WorkloadTrust& trust) {
    const auto names_subject = [](const ClaimRule& rule) {
        return shared_issuers::names_tenant(shared_issuers::unknown_platform, rule);
    };
    return !shared_issuers::platform_of(trust.issuer) &&
           std::ranges::none_of(trust.claims, names_subject);
}

std::string unknown_issuer_warning(const std::string& issuer, const std::string& workloads) {
    return "keyledger doesn't know whether " + issuer +
           " also issues tokens to other organizations. If it does, they may be able to sign in "
           "as " +
           workloads + ". Require a value for the claim sub that only your jobs have.";
}

}}  // namespace keyledger::http
