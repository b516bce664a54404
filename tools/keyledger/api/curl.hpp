#pragma once
// A call as a line for a shell.

#include "http/client/http_call.hpp"
#include "http/client/server_url.hpp"
#include "ledger/base/shell_word.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// Stands in a body for a token that is not to be shown; the shell puts "$TOKEN" there.
inline constexpr std::string_view token_placeholder = "@keyledger-token@";
// The same for the URL of a webhook, and "$WEBHOOK_URL".
inline constexpr std::string_view webhook_url_placeholder = "@keyledger-webhook-url@";

struct CurlCall {
    const ServerUrl& url;
    const HttpCall& call;
    bool has_token = false;      // then $KEYLEDGER_TOKEN stands for it
    bool streams = false;        // what comes is shown at once
    std::string_view authority;  // as HttpClient takes it
    std::string_view body_file;  // what is sent in place of the body: a file, "-", or nothing
    std::string_view before;     // what makes standard input, in front of a pipe; may be empty
};

// The equal call, with its newline. It holds no secret.
std::string curl_text(const CurlCall& given);

}}  // namespace keyledger::tools
