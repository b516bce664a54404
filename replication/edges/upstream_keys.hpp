#pragma once
// Signs messages to light edges with the log's key, and verifies them across a rotation of that
// key.

#include "ledger/base/time.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/proof/signed_note.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

// `text` is the text of a note. During a rotation's overlap the previous key signs too.
SignedNote sign_for_edges(std::string text, const SigningKeys& keys, Timestamp now);

// The keys that an edge trusts. It lives on the upstream thread, and outlasts the edge's runs.
class UpstreamKeys {
public:
    explicit UpstreamKeys(VerifierKey pinned) : current_(std::move(pinned)) {}

    const VerifierKey& current() const { return current_; }
    std::vector<VerifierKey> verifiers(Timestamp now) const;
    NoteVerdict check(const SignedNote& note, Timestamp now) const;

    // The current key has vouched for `next`, and is itself trusted only until `until`.
    void rotate(VerifierKey next, Timestamp until);

private:
    VerifierKey current_;
    std::optional<VerifierKey> previous_;
    Timestamp previous_until_{};
};

}}  // namespace keyledger::replication
