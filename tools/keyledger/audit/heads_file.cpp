#include "tools/keyledger/audit/heads_file.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"

#include <cassert>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view magic = "keyledger heads 1\n";
constexpr std::size_t header_bytes = magic.size() + 5 * u64_bytes + sizeof(Digest);

void append_milliseconds(std::string& out, Duration duration) {
    append_u64(out, static_cast<std::uint64_t>(duration.count()));
}

std::uint64_t take_u64(std::string_view& bytes) {
    const std::uint64_t number = load_u64(bytes);
    bytes.remove_prefix(u64_bytes);
    return number;
}

Duration take_milliseconds(std::string_view& bytes) {
    return Duration(static_cast<std::int64_t>(take_u64(bytes)));
}

}  // namespace

std::string to_bytes(const VerifiedHeads& heads, RunningCheck& check) {
    assert(heads.tree.size == check.tree().size());
    std::string out(magic);
    append_u64(out, heads.tree.size);
    out += view_of(heads.tree.root);
    append_milliseconds(out, heads.newest.time_since_epoch());
    append_milliseconds(out, heads.pace.read.time_since_epoch());
    append_milliseconds(out, heads.pace.wait);
    append_u64(out, heads.pace.records);
    check.append_to(out);
    out += view_of(sha256(out));
    return out;
}

std::optional<VerifiedHeads> read_heads(std::string_view bytes) {
    if (bytes.size() < header_bytes + sizeof(Digest) || !bytes.starts_with(magic)) return {};
    const std::string_view covered = bytes.substr(0, bytes.size() - sizeof(Digest));
    if (view_of(sha256(covered)) != bytes.substr(covered.size())) return {};
    bytes.remove_prefix(magic.size());
    VerifiedHeads heads;
    heads.tree.size = take_u64(bytes);
    heads.tree.root = *digest_from_bytes(bytes.substr(0, sizeof(Digest)));
    bytes.remove_prefix(sizeof(Digest));
    heads.newest = Timestamp(take_milliseconds(bytes));
    heads.pace.read = Timestamp(take_milliseconds(bytes));
    heads.pace.wait = take_milliseconds(bytes);
    heads.pace.records = take_u64(bytes);
    return heads;
}

std::optional<RunningCheck> read_check(std::string_view bytes) {
    return RunningCheck::read(
        bytes.substr(header_bytes, bytes.size() - header_bytes - sizeof(Digest)));
}

}}  // namespace keyledger::tools
