#pragma once
// Files in the format age-encryption.org/v1, for X25519 recipients.

#include "ledger/base/result.hpp"
#include "tools/keyledger/store/age_keys.hpp"

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

inline constexpr std::size_t age_recipients_max = 256;

// The most that encryption adds to a text of up to 1 GiB.
inline constexpr std::size_t age_overhead_max = std::size_t{512} * 1024;

// Takes from 1 to `age_recipients_max` recipients. Each call gives different bytes.
std::string age_encrypt(std::string_view plain, std::span<const AgeRecipient> recipients);

// Fails with `usage` if the file is for none of the identities, and with `integrity` if it is
// damaged. The message has no subject, so that the file's name can go before it.
Result<std::string, Failure> age_decrypt(std::string_view file,
                                         std::span<const AgeIdentity> identities);

}}  // namespace keyledger::tools
