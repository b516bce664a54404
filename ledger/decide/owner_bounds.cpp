#include "ledger/decide/owner_bounds.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/rules/scope.hpp"

#include <algorithm>

namespace keyledger::inline ledger {
namespace {

const OwnerBounds* bounds_of(const Submission& submission) {
    const auto& authority = submission.authority;
    return authority && authority->bound_owner ? &*authority->bound_owner : nullptr;
}

bool owns(const OwnerBounds& bounds, const KeySettings& settings) {
    return tidied(settings.owner) == bounds.owner;
}

template <class T>
bool allows(const std::vector<T>& allowed, const T& value) {
    return allowed.empty() || std::ranges::find(allowed, value) != allowed.end();
}

Result<void> require_scopes(const OwnerBounds& bounds, const WorkspaceDocument& workspace,
                            const std::vector<std::string>& scopes) {
    if (bounds.scopes.empty()) return {};
    if (scopes.empty() && workspace.empty_scopes == EmptyScopes::all)
        return Rejection{Refusal::beyond_authority, "/scopes", {"*"}};
    for (std::size_t i = 0; i < scopes.size(); ++i) {
        if (!covers(bounds.scopes, scopes[i])) {
            return Rejection{
                Refusal::beyond_authority, "/scopes/" + std::to_string(i), {scopes[i]}};
        }
    }
    return {};
}

Result<void> require_within(const OwnerBounds& bounds, const WorkspaceDocument& workspace,
                            const std::string& environment, const KeySettings& settings,
                            const std::vector<std::string>& scopes) {
    if (!allows(bounds.environments, environment))
        return Rejection{Refusal::beyond_authority, "/environment", {environment}};
    if (!allows(bounds.resources, settings.resource))
        return Rejection{Refusal::beyond_authority, "/resource"};
    return require_scopes(bounds, workspace, scopes);
}

}  // namespace

Result<void> require_owners_command(const Submission& submission) {
    const OwnerBounds* bounds = bounds_of(submission);
    if (!bounds) return {};
    const Command& command = submission.command;
    const bool is_allowed = (std::holds_alternative<CreateKey>(command) && bounds->may_create) ||
                            (std::holds_alternative<RotateKey>(command) && bounds->may_rotate) ||
                            (std::holds_alternative<RevokeKey>(command) && bounds->may_revoke);
    if (!is_allowed) return Rejection{Refusal::beyond_authority};
    return {};
}

Result<void> require_owners_key(const Circumstances& given, const KeyState& key) {
    const OwnerBounds* bounds = bounds_of(given.submission);
    if (!bounds) return {};
    if (!owns(*bounds, key.settings))
        return Rejection{Refusal::key_not_found, "", {to_text(key.id)}};
    const WorkspaceDocument* workspace = TRY(workspace_of(given, key.workspace));
    Result<void> within =
        require_within(*bounds, *workspace, key.environment, key.settings, key.scopes);
    // The caller has named no field of the key.
    if (!within) return Rejection{Refusal::beyond_authority, "", within.error().arguments};
    return {};
}

Result<void> require_owners_key(const Circumstances& given, const WorkspaceDocument& workspace,
                                const CreateKey& command) {
    const OwnerBounds* bounds = bounds_of(given.submission);
    if (!bounds) return {};
    if (!owns(*bounds, command.settings)) return Rejection{Refusal::beyond_authority, "/owner"};
    TRY(require_within(*bounds, workspace, command.environment, command.settings, command.scopes));
    if (!bounds->keys_max) return {};
    std::uint64_t living = 0;
    given.state.each_key_of_owner(workspace.slug, bounds->owner, [&](const KeyState& key) {
        const KeyStatus status = status_of(key, given.now);
        if (status != KeyStatus::revoked && status != KeyStatus::expired) ++living;
    });
    if (living < *bounds->keys_max) return {};
    return Rejection{Refusal::too_many_keys, "", {std::to_string(*bounds->keys_max)}};
}

std::optional<KeyId> owners_account(const Circumstances& given, std::string_view workspace) {
    const OwnerBounds* bounds = bounds_of(given.submission);
    if (!bounds) return {};
    std::optional<KeyId> account;
    std::uint64_t newest = 0;
    given.state.each_key_of_owner(workspace, bounds->owner, [&](const KeyState& key) {
        if (!key.settings.account || key.created_seq < newest) return;
        account = key.settings.account;
        newest = key.created_seq;
    });
    return account;
}

}  // namespace keyledger::inline ledger
