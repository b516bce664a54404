#pragma once
// Reads identity.client_secret_file: the secret, and optionally its issuer on a second line.

#include "ledger/base/result.hpp"

#include <string>

namespace keyledger { inline namespace tools {

struct ClientSecretFile {
    std::string secret{};
    std::string issuer{};  // the only one that may get the secret; empty for any
};

// The error completes a sentence about the file. Strangers may see it, so it has no path or
// content.
Result<ClientSecretFile, std::string> read_client_secret_file(const std::string& path);

}}  // namespace keyledger::tools
