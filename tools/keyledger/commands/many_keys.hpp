#pragma once
// Commands that take many keys, as arguments or in --ids-file.

#include "ledger/base/result.hpp"
#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

struct GivenId {
    std::string text;
    std::string place{};  // "FILE:LINE: ", unless it is an argument
};

// Returns an exit code if a file can't be used, which has been reported then.
Result<std::vector<GivenId>, ExitCode> read_given_ids(const Api& api);

bool names_one_key(const CommandLine& line);
// Suspends or resumes the keys, or applies --expires-at if `suspended` is empty.
ExitCode update_many_keys(Api& api, std::optional<bool> suspended);

}}  // namespace keyledger::tools
