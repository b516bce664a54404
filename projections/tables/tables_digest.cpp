// What the tables hold as one number (declared in tables.hpp).

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"
#include "projections/tables/record_codec.hpp"
#include "projections/tables/tables.hpp"

namespace keyledger { inline namespace projections {
namespace {

using Hash128 = std::array<std::uint64_t, 2>;  // low word first

Hash128 sum(const Hash128& left, const Hash128& right) {
    const std::uint64_t low = left[0] + right[0];
    return {low, left[1] + right[1] + (low < left[0] ? 1 : 0)};
}

Hash128 hash128(const std::string& record) {
    const Digest digest = sha256(record);
    const std::string_view bytes = view_of(digest);
    return {load_u64(bytes.substr(0, 8)), load_u64(bytes.substr(8, 8))};
}

}  // namespace

// The sum of all hashes: it does not depend on their order.
std::string Tables::digest() const {
    Hash128 all{};
    KeyState state;
    std::string record;
    for (std::size_t i = 0; i < keys_.size(); ++i) {
        keys_[i].read(state);
        record.clear();
        append_facts(record, state);
        append_use(record, keys_[i].use());
        all = sum(all, hash128(record));
    }
    for (std::size_t i = 0; i < workspaces_.size(); ++i) {
        record.clear();
        append_workspace_record(record, *workspaces_[i].state.load());
        all = sum(all, hash128(record));
    }
    std::string bytes;
    append_u64(bytes, all[1]);
    append_u64(bytes, all[0]);
    return to_hex(bytes);
}

}}  // namespace keyledger::projections
