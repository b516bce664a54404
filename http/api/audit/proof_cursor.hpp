#pragma once
// The position in a key's proof. It holds all that the next page depends on, so the server keeps
// no state, and any node can continue. It grants nothing: each request is authorized again.

#include "ledger/proof/merkle_tree.hpp"
#include "ledger/values/identifiers.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

inline constexpr std::size_t proof_cursor_bytes_max = 256;

struct ProofCursor {
    TreeHead tree{};    // the checkpoint of page 1
    Digest previous{};  // the digest of the page before
    std::uint64_t page = 1;
    std::uint64_t revision = 0;  // of the last change that was shown
    std::uint64_t end = 0;       // no event from this seq on is shown
    // The checks and leases that are left to show lie in [uses_begin, uses_end).
    std::uint64_t uses_begin = 0;
    std::uint64_t uses_end = 0;

    bool has_uses_left() const { return uses_begin < uses_end; }
};

std::string proof_cursor_text(const ProofCursor& cursor, const KeyId& key);
// Returns nothing if the text is damaged, or was made for another key.
std::optional<ProofCursor> parse_proof_cursor(std::string_view text, const KeyId& key);

}}  // namespace keyledger::http
