#pragma once
// The secret keys of other systems' HMACs, from the file in the setting import.pepper_file.

#include "ledger/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

struct Pepper {
    std::string bytes;
    // Lets a node notice that it lacks a key's pepper. It is stored in the ledger, and has only 16
    // bits so that it can't confirm a guess among many.
    std::uint32_t fingerprint = 0;
};

// Reads one pepper from each line, as text or as "hex:" and digits. Otherwise returns the problem,
// which never quotes the file.
Result<std::vector<Pepper>, std::string> parse_peppers(std::string_view text);

}}  // namespace keyledger::http
