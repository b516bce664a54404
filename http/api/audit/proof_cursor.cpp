#include "http/api/audit/proof_cursor.hpp"

#include "ledger/base/sha256.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t proof_cursor_checksum_bytes = 8;
constexpr std::size_t proof_cursor_bytes =
    2 * sizeof(Digest) + 6 * u64_bytes + proof_cursor_checksum_bytes;

}  // namespace

std::string proof_cursor_text(const ProofCursor& cursor, const KeyId& key) {
    std::string bytes(view_of(cursor.tree.root));
    bytes += view_of(cursor.previous);
    for (const std::uint64_t number : {cursor.tree.size, cursor.page, cursor.revision, cursor.end,
                                       cursor.uses_begin, cursor.uses_end})
        append_u64(bytes, number);
    const Digest checksum = sha256({"proof cursor 1", to_text(key), bytes});
    bytes += view_of(checksum).substr(0, proof_cursor_checksum_bytes);
    return to_base64url(bytes);
}

std::optional<ProofCursor> parse_proof_cursor(std::string_view text, const KeyId& key) {
    const std::optional<std::string> bytes = from_base64url(text);
    if (!bytes || bytes->size() != proof_cursor_bytes) return {};
    std::string_view rest = *bytes;
    ProofCursor cursor;
    for (Digest* digest : {&cursor.tree.root, &cursor.previous}) {
        std::ranges::copy(rest.substr(0, sizeof(Digest)), digest->begin());
        rest.remove_prefix(sizeof(Digest));
    }
    for (std::uint64_t* number : {&cursor.tree.size, &cursor.page, &cursor.revision, &cursor.end,
                                  &cursor.uses_begin, &cursor.uses_end}) {
        *number = load_u64(rest);
        rest.remove_prefix(u64_bytes);
        if (*number > tree_size_max) return {};
    }
    const bool is_sound = cursor.page > 1 && cursor.end > 0 && cursor.end <= cursor.tree.size &&
                          cursor.uses_end <= cursor.end;
    if (!is_sound || proof_cursor_text(cursor, key) != text) return {};
    return cursor;
}

}}  // namespace keyledger::http
