#pragma once
// STATE.heads: what `audit watch` needs to know of the events that it has verified, so that it need
// not read them again.
//
//   file := "keyledger heads 1\n" size:u64be root:32 newest:u64be read:u64be wait:u64be
//           records:u64be check sha256:32
//
// `size` and `root` are the tree that was verified, `newest` is the time of its last event; `read`,
// `wait` and `records` are a ReadingPace, `check` is a RunningCheck (running_check.hpp), and
// `sha256` covers all before it. Times are milliseconds.

#include "ledger/proof/merkle_tree.hpp"
#include "projections/integrity/running_check.hpp"
#include "tools/keyledger/audit/reading_pace.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// Some 35 million keys.
inline constexpr std::size_t heads_bytes_max = std::size_t{2} * 1024 * 1024 * 1024;

struct VerifiedHeads {
    TreeHead tree;
    Timestamp newest{};
    ReadingPace pace;
};

// `heads.tree` is the tree of `check`, asserted.
std::string to_bytes(const VerifiedHeads& heads, RunningCheck& check);

// Nothing if the bytes are not what `to_bytes` gave.
std::optional<VerifiedHeads> read_heads(std::string_view bytes);
// Of bytes that `read_heads` accepted. Takes about a second for a million keys.
std::optional<RunningCheck> read_check(std::string_view bytes);

}}  // namespace keyledger::tools
