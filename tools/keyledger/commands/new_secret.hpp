#pragma once
// Hands over a token or secret that the server sends only once. The change is made by then, so if
// the user gets nothing that works, they must learn what has happened and what to do.

#include "tools/keyledger/api/api.hpp"

#include <string>

namespace keyledger { inline namespace tools {

enum class SecretOf { key, webhook, edge_group };
enum class SecretChange { created, rotated };

// Makes the call, and shows its response, or only the secret with --quiet. `after_showing`
// gets the response once the user has the secret.
ExitCode show_new_secret(Api& api, const HttpCall& call, SecretOf holder, SecretChange change,
                         const Api::Details& details, const TakeItem& after_showing = {});

// Says that the secret in this response could not be written, and how to get another one.
ExitCode report_unwritten_secret(const Api& api, const JsonValue& response, SecretOf holder,
                                 SecretChange change);

// Warns of each state of the key or its account that denies the key's new token.
void warn_of_denied_token(const Api& api, const JsonValue& key, SecretChange change);

}}  // namespace keyledger::tools
