#pragma once
// What every rule of decide needs beside its own command, and the checks that several share.

#include "ledger/policy/ledger_view.hpp"

namespace keyledger { inline namespace ledger {

struct Circumstances {
    LedgerView& state;
    const Submission& submission;
    Timestamp now;
    const Authority* authority = nullptr;  // the submission's, as of now; null: the server acts

    // Null unless a customer acts in the portal.
    const OwnerBounds* customer() const {
        return authority && authority->bound_owner ? &*authority->bound_owner : nullptr;
    }
};

inline Draft on_ledger_stream(EventBody body) {
    return {.workspace = std::string(system_slug),
            .stream = {.kind = StreamKind::ledger, .key = {}},
            .body = std::move(body)};
}

inline Draft on_uses_stream(std::string_view workspace, EventBody body) {
    return {std::string(workspace), {.kind = StreamKind::uses, .key = {}}, std::move(body)};
}

inline Draft on_key_stream(const KeyState& key, EventBody body) {
    return {.workspace = key.workspace,
            .stream = {.kind = StreamKind::key, .key = key.id},
            .body = std::move(body)};
}

inline Draft on_new_key_stream(std::string workspace, KeyCreated created) {
    const Stream stream{.kind = StreamKind::key, .key = created.key};
    return {.workspace = std::move(workspace), .stream = stream, .body = std::move(created)};
}

// Refuses an event of a format that some node or running edge can't read yet. `field` is what needs
// it. The oldest written format waits for nobody, or one dead node would block the ledger for ever.
Result<void> require_format(const Circumstances& given, std::uint32_t format,
                            std::string field = "");

// Makes a refusal blame that item of an import, or its member `field`.
Result<void> at_item(Result<void> result, std::size_t item, const std::string& field = "");

// The workspace that a command names.
Result<const WorkspaceDocument*> workspace_of(const Circumstances& given, const std::string& slug);

// The workspace must exist.
inline const Plans& plans_of(const Circumstances& given, std::string_view workspace) {
    return given.state.workspace(workspace)->plans;
}

// The key that a token opens; null if there is none, or it has forgotten that secret.
const KeyState* key_of_token(const Circumstances& given, const Digest& digest);

// Once the keys that `removed` names are gone, a key must be left that can administer as freely as
// any did before, and one with `*` if there was one, unless the caller insists. Asked before each
// removal, and before each change that limits a key. The removed keys retain `scopes_left`.
Result<void> require_administrator_without(const Circumstances& given,
                                           const std::function<bool(const KeyState&)>& removed,
                                           const std::vector<std::string>& scopes_left = {});
// The same for one key; costs nothing for keys of other workspaces.
Result<void> require_administrator_without(const Circumstances& given, const KeyState& removed,
                                           const std::vector<std::string>& scopes_left = {});

}}  // namespace keyledger::ledger
