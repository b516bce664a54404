#pragma once
// Base64 for the entries in proofs, which can add up to gigabytes. The results are those of
// to_base64 and from_base64, but these don't run in constant time, so never use them for secrets.

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// The input must be shorter than 1 GiB.
void append_entry_base64(std::string& out, std::string_view bytes);
std::optional<std::string> entry_from_base64(std::string_view text);

}}  // namespace keyledger::ledger
