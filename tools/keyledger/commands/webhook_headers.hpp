#pragma once
// The flags that give a webhook the user's headers and Basic credentials.

#include "ledger/base/result.hpp"
#include "tools/keyledger/commands/commands.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// Each line of a file that isn't blank, cut at its first colon.
// `form` describes a line in messages, which never repeat the file's text.
Result<std::vector<HttpHeader>, std::string> read_colon_lines(const std::string& path,
                                                              const std::string& form);

// These read a file into the API's `headers` or `basicAuth`.
Result<JsonValue, std::string> read_headers_file(const std::string& path);
Result<JsonValue, std::string> read_basic_auth_file(const std::string& path);

// Reads --headers-file, --basic-auth-file and --no-headers. An error never repeats what a file
// contains.
Result<void, std::string> add_webhook_headers(const Api& api, RequestBody& body);

// Whether the value has the scheme Bearer, and then nothing that can be a token.
bool lacks_bearer_token(std::string_view header_value);

}}  // namespace keyledger::tools
