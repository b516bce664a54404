#include "tools/keyledger/audit/heads_file.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/fields.hpp"
#include "ledger/base/sha256.hpp"

#include <cassert>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view magic = "keyledger heads 1\n";
constexpr std::size_t header_bytes = magic.size() + 5 * u64_bytes + sizeof(Digest);

}  // namespace

void fields(auto& io, MaybeConst<VerifiedHeads> auto& heads) {
    io.literal(magic);
    io(heads.tree.size, heads.tree.root, heads.newest, heads.pace.read, heads.pace.wait,
       heads.pace.records);
}

std::string to_bytes(const VerifiedHeads& heads, RunningCheck& check) {
    assert(heads.tree.size == check.tree().size());
    std::string out = encode_fields(heads, fixed_integers);
    check.append_to(out);
    out += view_of(sha256(out));
    return out;
}

std::optional<VerifiedHeads> read_heads(std::string_view bytes) {
    if (bytes.size() < header_bytes + sizeof(Digest)) return {};
    const std::string_view covered = bytes.substr(0, bytes.size() - sizeof(Digest));
    if (view_of(sha256(covered)) != bytes.substr(covered.size())) return {};
    return decode_leading_fields<VerifiedHeads>(covered, fixed_integers);
}

std::optional<RunningCheck> read_check(std::string_view bytes) {
    return RunningCheck::read(
        bytes.substr(header_bytes, bytes.size() - header_bytes - sizeof(Digest)));
}

}}  // namespace keyledger::tools
