#pragma once
// The keys of the log that a node has. They may change while it runs: a key that was rotated on one
// node comes to the others over their links.

#include "ledger/base/shared_value.hpp"
#include "ledger/log/checkpoint_file.hpp"

#include <memory>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

struct HeldKeys {
    // Null on an edge, which never signs. Shared with whoever signs while they change.
    std::shared_ptr<const SigningKeys> signing;
    // Whose signatures may stand under checkpoints, the newest first.
    std::vector<VerifierKey> verifiers;
    // The only key that the next start will have, where that differs from `signing`: newer ones
    // came and their file can't be written, as that of a credential, or the older one was deleted
    // from it. It signs the checkpoint's file too, or that start would refuse it.
    std::shared_ptr<const SignerKey> at_next_start{};
};

// Never null. Any thread.
using LogKeys = SharedValue<HeldKeys>;

inline std::shared_ptr<const HeldKeys> held_keys(std::shared_ptr<const SigningKeys> signing) {
    std::vector<VerifierKey> verifiers = signing->verifiers();
    return std::make_shared<const HeldKeys>(HeldKeys{std::move(signing), std::move(verifiers)});
}

}}  // namespace keyledger::replication
