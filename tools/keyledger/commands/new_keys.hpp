#pragma once
// What the commands that make keys share.

#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

// What the flags say of a new key, in place of what the body has by then.
void add_new_key_flags(RequestBody& body);

// Makes a call that creates a key, and shows the response, or the token alone with --quiet.
// With `workspace`, the response that describes it, it warns if the key has no scopes.
ExitCode show_token(Api& api, const HttpCall& call,
                    const std::optional<HttpAnswer>& workspace = {});

// New keys with the settings of others.
ExitCode create_keys_like(Api& api);

}}  // namespace keyledger::tools
