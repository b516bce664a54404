#include "http/door/stale_answers.hpp"

#include "ledger/rules/overloaded.hpp"

#include <chrono>
#include <string>

namespace keyledger { inline namespace http {
namespace {

bool serves_stale(const WorkspaceEntry* workspace) {
    return workspace && workspace->state.load()->document.on_stale == OnStale::serve;
}

bool any_serves_stale(const Tables& tables) {
    const auto& workspaces = tables.workspaces();
    for (std::size_t i = 0; i < workspaces.size(); ++i)
        if (serves_stale(&workspaces[i])) return true;
    return false;
}

}  // namespace

bool may_take_away(const Command& command) {
    return std::visit(Overloaded{
                          [](const ScopeKey&) { return true; },
                          [](const ChangeKey&) { return true; },
                          [](const RotateKey&) { return true; },
                          [](const RetireSecrets&) { return true; },
                          [](const SuspendKey&) { return true; },
                          [](const RevokeKey&) { return true; },
                          [](const RevokeKeys&) { return true; },
                          [](const RevokeDigests&) { return true; },
                          [](const ChangeWorkspace&) { return true; },
                          [](const ChangeEdgeGroup&) { return true; },
                          [](const RemoveEdgeGroup&) { return true; },
                          [](const EraseValues& c) { return c.living == ErasedKeys::revoked; },
                          [](const auto&) { return false; },
                      },
                      command);
}

std::optional<Duration> widening_deadline(const Command& command) {
    return std::visit(
        []<class Kind>(const Kind&) -> std::optional<Duration> {
            // A token is shown only once, and the client libraries give up after two seconds.
            if (OneOf<Kind, CreateKey, OpenSession, CreateEdgeGroup>)
                return std::chrono::seconds(1);
            // A node that has forwarded the request gives up after ten.
            if (OneOf<Kind, CreateWorkspace, ImportKeys, ResumeKey, CreditKey>)
                return std::chrono::seconds(5);
            return std::nullopt;
        },
        command);
}

bool concerns_stale_answers(const Tables& tables, const Command& command) {
    const ReadGuard reading = tables.read();
    const auto of_workspace = [&](const std::string& slug) {
        return serves_stale(tables.find_workspace(slug));
    };
    return std::visit(
        Overloaded{
            [&](const ChangeWorkspace& change) { return of_workspace(change.document.slug); },
            [&](const RevokeKeys& revoke) { return of_workspace(revoke.workspace); },
            [&](const CreateKey& create) { return of_workspace(create.workspace); },
            [&](const ImportKeys& keys) { return of_workspace(keys.workspace); },
            [&](const RevokeDigests&) { return any_serves_stale(tables); },
            [&](const EraseValues&) { return any_serves_stale(tables); },
            [&](const ChangeEdgeGroup&) { return any_serves_stale(tables); },
            [&](const RemoveEdgeGroup&) { return any_serves_stale(tables); },
            [&](const auto& other) {
                if constexpr (requires { tables.find_key(other.key); }) {
                    const KeyEntry* const key = tables.find_key(other.key);
                    return key && serves_stale(&key->workspace);
                }
                return false;
            },
        },
        command);
}

}}  // namespace keyledger::http
