#pragma once
// What a verification has found wrong with a ledger.

#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace projections {

struct Flaw {
    std::optional<std::uint64_t> seq;  // the first event that it is about, if that is known
    std::string what;
};

// "event seq=7 contains the wrong seq".
inline std::string to_text(const Flaw& flaw) {
    if (!flaw.seq) return flaw.what;
    return "event seq=" + std::to_string(*flaw.seq) + " " + flaw.what;
}

}}  // namespace keyledger::projections
