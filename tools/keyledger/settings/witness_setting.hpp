#pragma once
// An outside witness as the setting `witness` names it: "VKEY URL".

#include "http/client/server_url.hpp"
#include "ledger/base/result.hpp"
#include "ledger/proof/signed_note.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// Each has a thread, and a line under every checkpoint.
inline constexpr std::size_t witnesses_max = 16;

struct WitnessSetting {
    VerifierKey key;
    std::string url;  // where add-checkpoint is, without a slash at its end
    ServerUrl server;
};

Result<WitnessSetting, std::string_view> parse_witness(std::string_view text);

// What is wrong with it; empty if nothing is.
std::string_view witness_problem(std::string_view text);

}}  // namespace keyledger::tools
