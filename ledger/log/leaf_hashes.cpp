#include "ledger/log/leaf_hashes.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/proof/merkle_batch.hpp"
#include "ledger/stored/removed_event.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

namespace keyledger { inline namespace ledger {

LeafHashes read_leaf_hashes(EventCursor& cursor, SeqRange wanted) {
    constexpr std::uint64_t batch_leaves = 64;
    constexpr std::size_t batch_bytes = std::size_t{256} * 1024;  // eight events full of uses
    LeafHashes read;
    std::vector<std::string> leaves;
    leaves.reserve(batch_leaves);
    const std::uint64_t until = std::min(wanted.until, wanted.from + batch_leaves);
    std::size_t bytes = 0;
    for (std::uint64_t seq = wanted.from; seq < until && bytes < batch_bytes; ++seq) {
        give_way();
        const auto item = cursor.next();
        read.is_cut_short = !item || item->seq != seq;
        if (!item || read.is_cut_short) break;
        bytes += leaves.emplace_back(item->leaf).size();
    }
    std::vector<Sha256Message> messages(leaves.size());
    std::ranges::transform(leaves, messages.begin(), leaf_message);
    read.hashes.resize(leaves.size());
    sha256_many(messages, read.hashes);
    for (std::size_t i = 0; i < leaves.size(); ++i) {
        if (is_removed(leaves[i])) read.hashes[i] = stored_leaf_hash(leaves[i]);
    }
    return read;
}

}}  // namespace keyledger::ledger
