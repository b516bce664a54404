#pragma once
// What another copy of a ledger says that its keys may do no more: by its data directory, or by an
// export of its events.

#include "ledger/base/time.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace keyledger { inline namespace tools {

// "rateLimit" or "quota".
struct RateElsewhere {
    std::uint64_t limit = 0;
    std::string window;
};

// A key whose events there end or limit it, as they left it.
struct KeyElsewhere {
    std::string workspace;
    bool revoked = false, suspended = false;
    std::uint64_t secret_version = 1;  // of the newest token
    std::optional<std::vector<std::string>> scopes;
    std::optional<Timestamp> not_before, expires_at;
    std::map<std::string, RateElsewhere> rates;  // by name, where they were changed there
    // The other restricting fields that were changed there and have a value, as JSON.
    std::map<std::string, std::string> limits;
    // Of the last of those events.
    std::uint64_t seq = 0;
    std::string time, reason;
};
using KeysElsewhere = std::map<std::string, KeyElsewhere>;  // by id

// `from` is a data directory, or a backup, or a file of `audit export` or `events -o ndjson`.
// Changes nothing there.
std::variant<KeysElsewhere, Failure> keys_elsewhere(const std::string& from);

}}  // namespace keyledger::tools
