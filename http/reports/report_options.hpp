#pragma once
// Which report is asked for, and by whom.

#include "http/calls/call_failure.hpp"
#include "ledger/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

// An earlier checkpoint that the ledger must extend.
struct EarlierCheckpoint {
    std::string name;
    Called<std::string> note;  // or why it can't be read
};

// What an earlier report was as of, like the members of ReportSource.
struct SettledMoment {
    std::uint64_t seq = 0;
    Timestamp time{};
    std::string as_of{};
};

// Messages name these options by the flags of `audit report`.
struct ReportOptions {
    std::string name{};                    // of a ReportKind, or "all"
    std::optional<std::string> subject{};  // the ID of a key or review
    std::optional<std::string> workspace{};
    // Times stay as they were written, because relative ones count from the event of `as_of`.
    std::optional<std::string> as_of{}, since{}, until{}, unused_since{}, rotated_before{};
    std::optional<std::vector<std::string>> scopes{};
    std::optional<std::string> actor{}, address{};
    bool only_refused = false;
    // Verifier keys, as NAME+ID+BASE64. Without `keys`, the server is asked for its own.
    std::vector<std::string> keys{}, witnesses{};
    std::optional<EarlierCheckpoint> checkpoint{};
    std::optional<SettledMoment> settled{};  // instead of `as_of`

    bool allows_several = false;  // reports, as `all` needs
    // A proof of several pages needs one, and no caller may fill a server's disk.
    bool allows_temporary_file = false;
};

// The beginning of a partial export, for which an archive supplied all removed details.
struct ArchivedPart {
    std::uint64_t end = 0;               // the first event that is only a hash
    Timestamp until = Timestamp::min();  // no hash stands for anything that happened before this
};

// Who asks, and what is known about the server at that moment.
struct ReportCaller {
    std::string id{};  // of the admin key, person or workload
    std::optional<std::string> bound_workspace{};
    std::string server{};  // as the caller names it
    std::uint64_t newest = 0;
    Timestamp now{};            // by the server's clock
    bool is_now_exact = false;  // else it is cut to a second
    ArchivedPart archived{};
};

}}  // namespace keyledger::http
