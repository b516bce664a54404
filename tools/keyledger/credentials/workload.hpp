#pragma once
// Trades the token of a CI job or pod for a session.

#include "http/client/http_client.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/credentials/session_files.hpp"

#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

class Workload {
public:
    // Reads KEYLEDGER_WORKLOAD and the platform's variables.
    static Result<Workload, std::string> from_environment(const ServerUrl& server);

    // Returns the session that the job's commands share, or a new one if that has expired or is
    // `rejected`. A failure has the form of an API error: 401 unless a retry may succeed.
    Result<SavedSession, HttpAnswer> session(HttpClient& server, const std::string& rejected) const;
    // Deletes the shared session's file, and returns what it held.
    SavedSession take_saved_session() const;

private:
    explicit Workload(const ServerUrl& server);

    Result<void, std::string> read_github_variables();
    Result<std::string, HttpAnswer> read_job_secret() const;
    std::optional<JobFile> file_for(const std::string& job_secret) const;
    Result<std::string, HttpAnswer> ask_github() const;
    Result<SavedSession, HttpAnswer> exchange(HttpClient& server, const std::string& token) const;

    std::string id_, server_;
    std::string token_file_;  // empty if GitHub issues the token
    ServerUrl github_;
    std::string github_target_, github_token_, audience_;
};

}}  // namespace keyledger::tools
