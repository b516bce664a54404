#include "ledger/proof/witness_request.hpp"

#include "ledger/base/bytes.hpp"

#include <charconv>
#include <span>
#include <system_error>
#include <vector>

namespace keyledger { inline namespace ledger {

std::string to_text(const WitnessRequest& request) {
    std::string text = "old " + std::to_string(request.old_size) + "\n";
    for (const Digest& hash : request.consistency) text += to_base64(view_of(hash)) + "\n";
    return text + "\n" + request.checkpoint;
}

std::optional<std::uint64_t> parse_witnessed_size(std::string_view body) {
    if (!body.ends_with('\n')) return {};
    body.remove_suffix(1);
    if (body.size() > 1 && body.starts_with('0')) return {};
    std::uint64_t size = 0;
    const auto [end, error] = std::from_chars(body.data(), body.data() + body.size(), size);
    if (error != std::errc() || end != body.data() + body.size() || size > tree_size_max) return {};
    return size;
}

std::optional<SignedNote> open_cosignatures(std::string_view body, std::string_view checkpoint_text,
                                            const VerifierKey& witness) {
    if (body.size() > witness_answer_bytes_max) return {};
    auto note = parse_note(std::string(checkpoint_text) + "\n" + std::string(body));
    // An empty line in the body would make a part of it the text.
    if (!note || note->text != checkpoint_text) return {};
    if (check_signatures(*note, std::span(&witness, 1)).verdict != NoteVerdict::good) return {};
    std::erase_if(note->signatures, [&](const NoteSignature& signature) {
        return signature.name != witness.name || signature.key_id != witness.key_id();
    });
    return note;
}

}}  // namespace keyledger::ledger
