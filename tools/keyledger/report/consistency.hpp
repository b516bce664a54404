#pragma once
// Whether one tree of the server's ledger extends another, by the server's own proof.

#include "ledger/proof/merkle_tree.hpp"
#include "tools/keyledger/api/api.hpp"

#include <optional>

namespace keyledger { inline namespace tools {

// Returns nothing if an item of the member `hashes` is not a hash in Base64.
std::optional<Proof> hashes_of_answer(const JsonValue& answer);

struct Consistency {
    // Nothing if the server could not be asked: `exit_code` says why, and it was reported.
    std::optional<bool> holds;
    ExitCode exit_code = ExitCode::success;
};

// `from` is not larger than `to`.
Consistency ask_consistency(Api& api, const TreeHead& from, const TreeHead& to);

}}  // namespace keyledger::tools
