#include "replication/edges/upstream_keys.hpp"

namespace keyledger { inline namespace replication {

SignedNote sign_for_edges(std::string text, const SigningKeys& keys, Timestamp now) {
    SignedNote note{std::move(text), {}};
    note.signatures.push_back(keys.current.sign(note.text));
    if (keys.previous && now < keys.previous->until)
        note.signatures.push_back(keys.previous->key.sign(note.text));
    return note;
}

std::vector<VerifierKey> UpstreamKeys::verifiers(Timestamp now) const {
    if (previous_ && now < previous_until_) return {current_, *previous_};
    return {current_};
}

NoteVerdict UpstreamKeys::check(const SignedNote& note, Timestamp now) const {
    return check_signatures(note, verifiers(now)).verdict;
}

void UpstreamKeys::rotate(VerifierKey next, Timestamp until) {
    previous_ = std::exchange(current_, std::move(next));
    previous_until_ = until;
}

}}  // namespace keyledger::replication
