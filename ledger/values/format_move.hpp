#pragma once
// How the server and the commands say that a change has moved the ledger to a newer format.

#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline constexpr std::string_view format_moved_header = "X-Ledger-Format-Moved";

inline std::string format_moved_text(std::uint64_t format) {
    return "this has moved the ledger to format " + std::to_string(format) +
           ": versions that read only older formats can no longer open it";
}

}}  // namespace keyledger::ledger
