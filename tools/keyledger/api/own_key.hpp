#pragma once
// Finds out whose rights a command has. For a session, GET /v1/me alone doesn't say: its `id` is
// the session's, and its `resource` names the key that signed in instead of a workspace.

#include "ledger/base/result.hpp"
#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

struct OwnKey {
    JsonValue key{};                        // from GET /v1/me
    JsonValue session{};                    // from GET /v1/session; null for a key
    std::string id{};                       // of the key, person or workload
    std::optional<std::string> bound_to{};  // a workspace
};

// `me` is the answer to GET /v1/me.
Result<OwnKey, ExitCode> read_own_key(Api& api, const HttpAnswer& me);

}}  // namespace keyledger::tools
