#include "http/api/audit/proof_cursor.hpp"

#include "ledger/base/fields.hpp"
#include "ledger/base/sha256.hpp"

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t proof_cursor_checksum_bytes = 8;

}  // namespace

void fields(auto& io, MaybeConst<ProofCursor> auto& cursor) {
    io(cursor.tree.root, cursor.previous);
    for (auto* number : {&cursor.tree.size, &cursor.page, &cursor.revision, &cursor.end,
                         &cursor.uses_begin, &cursor.uses_end})
        io.up_to(*number, tree_size_max);
    io.require(cursor.page > 1 && cursor.end > 0 && cursor.end <= cursor.tree.size &&
               cursor.uses_end <= cursor.end);
}

std::string proof_cursor_text(const ProofCursor& cursor, const KeyId& key) {
    std::string bytes = encode_fields(cursor, fixed_integers);
    const Digest checksum = sha256({"proof cursor 1", to_text(key), bytes});
    bytes += view_of(checksum).substr(0, proof_cursor_checksum_bytes);
    return to_base64url(bytes);
}

std::optional<ProofCursor> parse_proof_cursor(std::string_view text, const KeyId& key) {
    const std::optional<std::string> bytes = from_base64url(text);
    if (!bytes) return {};
    auto cursor = decode_leading_fields<ProofCursor>(*bytes, fixed_integers);
    if (!cursor || proof_cursor_text(*cursor, key) != text) return {};
    return cursor;
}

}}  // namespace keyledger::http
