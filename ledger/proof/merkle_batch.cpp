#include "ledger/proof/merkle_batch.hpp"

#include <cassert>
#include <utility>

namespace keyledger { inline namespace ledger {

std::vector<Digest> subtree_roots(std::string_view entries, std::size_t entry_bytes,
                                  std::size_t height) {
    assert(entries.size() % (entry_bytes << height) == 0);
    std::vector<Sha256Message> messages(entries.size() / entry_bytes);
    for (std::size_t i = 0; i < messages.size(); ++i) {
        messages[i] = leaf_message(entries.substr(i * entry_bytes, entry_bytes));
    }
    std::vector<Digest> hashes(messages.size()), children;
    sha256_many(messages, hashes);
    for (std::size_t level = 0; level < height; ++level) {
        std::swap(hashes, children);
        const auto* bytes = reinterpret_cast<const char*>(children.data());
        constexpr std::size_t pair_bytes = 2 * sizeof(Digest);
        messages.resize(children.size() / 2);
        for (std::size_t i = 0; i < messages.size(); ++i) {
            messages[i] = {"\1", {bytes + i * pair_bytes, pair_bytes}};
        }
        hashes.resize(messages.size());
        sha256_many(messages, hashes);
    }
    return hashes;
}

}}  // namespace keyledger::ledger
