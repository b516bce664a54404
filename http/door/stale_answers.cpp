#include "http/door/stale_answers.hpp"

#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <chrono>
#include <string>

namespace keyledger { inline namespace http {
namespace {

bool spans_workspaces(const Command& command) {
    return visit(
        []<class Kind>(const Kind&) {
            return OneOf<Kind, RevokeDigests, EraseValues, ChangeEdgeGroup, RemoveEdgeGroup,
                         Offboard>;
        },
        command);
}

}  // namespace

std::optional<Duration> widening_deadline(const Command& command) {
    if (may_take_away(command)) return {};
    return visit(
        []<class Kind>(const Kind&) -> std::optional<Duration> {
            // A token is shown only once, and the client libraries give up after two seconds.
            if (OneOf<Kind, CreateKey, OpenSession, SignInPerson, SignInWorkload, CreateEdgeGroup>)
                return std::chrono::seconds(1);
            // A node that has forwarded the request gives up after ten.
            if (OneOf<Kind, CreateWorkspace, ImportKeys, ResumeKey, CreditKey, SetTokenKey>)
                return std::chrono::seconds(5);
            if (OneOf<Kind, CreatePlan, DeletePlan>) return std::chrono::seconds(1);
            // The next request for the review may reach another node.
            if (OneOf<Kind, OpenReview, DecideReview, CloseReview>) return std::chrono::seconds(1);
            return std::nullopt;
        },
        command);
}

std::string only_workspace_of(const Tables& tables, const Command& command) {
    if (spans_workspaces(command)) return {};
    const ReadGuard reading = tables.read();
    return visit(
        [&]<class Kind>([[maybe_unused]] const Kind& one) -> std::string {
            if constexpr (OneOf<Kind, CreateWorkspace, ChangeWorkspace>) {
                return one.document.slug;
            } else if constexpr (OneOf<Kind, CreateKey, ImportKeys, RevokeKeys, DecideReview,
                                       CreatePlan, ChangePlan, DeletePlan, UpdateKeys, SetCustomer,
                                       AdoptCustomers>) {
                return one.workspace;
            } else if constexpr (OneOf<Kind, SetIdentity, SignInPerson, SignInWorkload>) {
                return std::string(system_slug);
            } else if constexpr (requires { tables.find_key(one.key); }) {
                const KeyEntry* const key = tables.find_key(one.key);
                if (key) return std::string(key->workspace.slug);
            }
            return {};
        },
        command);
}

bool concerns_stale_answers(const Tables& tables, const Command& command) {
    const std::string slug = only_workspace_of(tables, command);
    const ReadGuard reading = tables.read();
    const auto serves = [](const WorkspaceEntry* workspace) {
        return workspace && workspace->state.load()->document.on_stale == OnStale::serve;
    };
    if (!spans_workspaces(command)) return serves(tables.find_workspace(slug));
    for (std::size_t i = 0; i < tables.workspaces().size(); ++i)
        if (serves(&tables.workspaces()[i])) return true;
    return false;
}

bool concerns_all_workspaces(const Tables& tables, const Command& command) {
    const ReadGuard reading = tables.read();
    const auto is_about_gateway = [&]([[maybe_unused]] const auto& one) {
        if constexpr (requires { tables.find_key(one.key); }) {
            const KeyEntry* const key = tables.find_key(one.key);
            return key != nullptr && key->workspace.slug == system_slug &&
                   !AdminGrant{key->state().scopes}.scope_for(check_scope).empty();
        } else {
            return false;
        }
    };
    return spans_workspaces(command) || visit(is_about_gateway, command);
}

}}  // namespace keyledger::http
