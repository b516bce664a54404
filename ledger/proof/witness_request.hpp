#pragma once
// How a log asks a witness for its cosignature: the texts of add-checkpoint (C2SP tlog-witness).
//
//   request    := "old " size "\n" (base64(hash:32) "\n")* "\n" checkpoint
//   status 200 := signature+    as at the end of a note (signed_note.hpp)
//   status 409 := size "\n"     of the newest checkpoint that the witness has cosigned
//
// Everything here is pure and may be called on any thread.

#include "ledger/proof/merkle_tree.hpp"
#include "ledger/proof/signed_note.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// A few signatures, also by keys that this program can't check and that are larger.
inline constexpr std::size_t witness_answer_bytes_max = 64 * 1024;

struct WitnessRequest {
    std::uint64_t old_size = 0;  // that the witness has cosigned; 0: none
    Proof consistency;           // of that size with the checkpoint's
    std::string checkpoint;      // the whole note
};

std::string to_text(const WitnessRequest& request);

// Nothing if the body is no size, or one above tree_size_max.
std::optional<std::uint64_t> parse_witnessed_size(std::string_view body);

// The checkpoint's text with the signatures in the body that `witness` made; others are left out.
// Nothing if there is none, one of them is bad, or the body has anything else in it.
std::optional<SignedNote> open_cosignatures(std::string_view body, std::string_view checkpoint_text,
                                            const VerifierKey& witness);

}}  // namespace keyledger::ledger
