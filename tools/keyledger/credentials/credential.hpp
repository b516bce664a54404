#pragma once
// Chooses what a command authenticates with, and adds it to requests.

#include "ledger/base/result.hpp"
#include "tools/keyledger/credentials/workload.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// One thread at a time may send. Every client must be for the server that `choose` was given.
class Credential {
public:
    // Takes the first of --token-file, KEYLEDGER_TOKEN, KEYLEDGER_WORKLOAD and the saved login.
    // It makes no request, and no failure repeats a secret.
    Result<void, Failure> choose(const ServerUrl& server,
                                 const std::optional<std::string>& token_file);

    bool exists() const { return !source_.empty(); }
    std::string_view source() const { return source_; }
    bool is_session() const { return is_session_; }
    const std::optional<Workload>& workload() const { return workload_; }
    // What to tell the user after a 401. It may be empty.
    const std::string& advice() const { return advice_; }
    // A workload has no token before the first `send`.
    const std::string& token() const { return session_.token; }

    // Opens or renews a workload's session as needed. If that fails, the answer says why.
    HttpAnswer send(HttpClient& client, const HttpCall& call, const HttpClient::Take& take = {},
                    const CallLimits& limits = {});

private:
    void choose_login(const ServerUrl& server);
    HttpAnswer send_with_token(HttpClient& client, HttpCall call, const HttpClient::Take& take,
                               const CallLimits& limits) const;

    std::string_view source_;
    std::string advice_;
    SavedSession session_;
    std::optional<Workload> workload_;
    bool is_session_ = false;
};

}}  // namespace keyledger::tools
