#pragma once
// Keeps sessions between commands, in files that only their user can read.

#include "http/client/server_url.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/time.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// Returns an empty text if the variable is not set.
std::string variable_text(const char* name);

// True for printable ASCII without blanks that is not too long, including the empty text.
bool may_be_token(std::string_view text);

// Unlike base_url, this tells unix sockets apart, and ignores the case of the host.
std::string server_name(ServerUrl url);

struct SavedSession {
    std::string token{};
    Timestamp until{};  // by this machine's clock, which may differ from the server's

    bool is_current() const;
};

// The session of `keyledger login` for one server.
class LoginFile {
public:
    explicit LoginFile(const ServerUrl& url);

    const std::string& path() const { return path_; }
    // A missing file gives an empty session.
    Result<SavedSession, std::string> read() const;
    Result<void, std::string> make_directory() const;
    Result<void, std::string> write(const SavedSession& session) const;
    Result<void, std::string> remove() const;

private:
    std::string server_, directory_, path_;
};

// The session that the commands of one job share. A CI runner may give the same account to a later
// job, so the file is encrypted with a secret that only this job has.
class JobFile {
public:
    // Returns nothing if no private directory can be made.
    static std::optional<JobFile> open(std::string_view job_secret);

    const std::string& directory() const { return directory_; }
    // A missing or damaged file gives an empty session.
    SavedSession read() const;
    // Also deletes the expired files of other jobs.
    bool write(const SavedSession& session) const;
    void remove() const;

private:
    JobFile(std::string directory, std::string_view job_secret);

    std::string directory_, path_, key_;
};

}}  // namespace keyledger::tools
