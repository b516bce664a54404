#pragma once
// Whose signature counts once the signing key has been rotated (docs/contributing/key-proofs.md,
// "Retired keys"). The order of the given keys never matters. Everything here is pure.

#include "ledger/base/result.hpp"
#include "ledger/proof/signed_note.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// A LogKeyRotated event. After a recovery, `before` may be a name without a key.
struct SignerChange {
    std::uint64_t seq = 0;
    std::string before{}, after{};
};

// Those of `keys` that signed the checkpoint, in the order of its signatures: the newest first.
std::vector<VerifierKey> checkpoint_signers(std::string_view note,
                                            std::span<const VerifierKey> keys);

// Returns the signer that makes a checkpoint count: one of `keys` or of `rotations` that wasn't
// retired within the checkpoint's tree. A problem continues a sentence about the checkpoint.
//
// A thief can write any rotation into a copy. So the caller must also prove that the checkpoint
// and `rotations` are part of one history, which one of `keys` has signed.
Result<VerifierKey, std::string> check_signer(std::string_view note,
                                              std::span<const VerifierKey> keys,
                                              std::span<const SignerChange> rotations);

// Whether `signers` may continue a checkpoint that is trusted. Only its newest signer may: any
// other key could be a retired one.
bool may_continue(std::span<const VerifierKey> signers, std::string_view trusted_note,
                  std::span<const VerifierKey> keys);

// The ID in NAME+ID+BASE64.
std::string key_id_text(const VerifierKey& key);

// A verdict's line for each signer, ending in `source`, and a warning if not all `given` signed.
std::string signer_lines(std::span<const VerifierKey> signers, std::span<const VerifierKey> given,
                         std::string_view source = {});

}}  // namespace keyledger::ledger
