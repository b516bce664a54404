#include "http/api/edges/feed_source.hpp"

#include "ledger/log/tree_reader.hpp"
#include "ledger/proof/receipt.hpp"
#include "ledger/stored/removed_event.hpp"
#include "replication/edges/feed_search.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

std::string FeedSigner::frame(FeedMessage::Content content, Timestamp now) const {
    return signed_feed_frame(encode_feed_message({group, std::move(content)}), *keys, now);
}

bool FeedSource::is_provable(std::uint64_t seq) const {
    return seq < proofs_.signer.published()->head.size;
}

asio::awaitable<FeedPosition> FeedSource::position_of(std::uint64_t seq) {
    FeedPosition position;
    const auto read = [&] {
        if (const auto stored = proofs_.log.read(seq))
            position = {seq, stored_leaf_hash(stored->leaf)};
    };
    co_await thread_.once(read);
    co_return position;
}

asio::awaitable<FeedPiece> FeedSource::batch(const FeedSigner& signer, const GroupFeed& feed,
                                             FeedPosition after) {
    const Subject subject{.signer = signer, .batch_after = after.seq};
    FeedPiece piece;
    std::optional<FeedSearch> search;
    const auto search_on = [&] {
        if (recall(subject, piece)) return false;
        if (!search) search.emplace(proofs_.log, door_.tables(), feed, after);
        if (search->go_on()) return true;
        piece = {.end = search->end(), .newest_read = search->newest_read()};
        if (search->batch().events.empty()) return false;
        piece.frame = signer.frame(std::move(search->batch()), door_.now());
        keep(subject, piece);
        return false;
    };
    co_await thread_.run(search_on);
    co_return piece;
}

asio::awaitable<FeedPiece> FeedSource::proof(const FeedSigner& signer, std::uint64_t seal_seq) {
    const Subject subject{.signer = signer, .proof_of = seal_seq};
    FeedPiece piece;
    const auto prove = [&] {
        if (recall(subject, piece)) return;
        const auto published = proofs_.signer.published();
        TreeReader tree(proofs_.log, published->tree);
        std::optional<Proof> hashes = inclusion_proof(
            {seal_seq, published->head.size}, [&](Subtree part) { return tree.subtree(part); });
        std::optional<StoredEvent> stored = proofs_.log.read(seal_seq);
        if (!hashes || !stored) return;
        const ProofReceipt receipt{.extra = std::move(stored->leaf),
                                   .index = seal_seq,
                                   .hashes = std::move(*hashes),
                                   .checkpoint = published->note};
        piece.frame = signer.frame(FeedProof{to_text(receipt)}, door_.now());
        keep(subject, piece);
    };
    co_await thread_.once(prove);
    co_return piece;
}

// An edge that is further behind is better served by one large batch than by many old ones.
bool FeedSource::recall(const Subject& subject, FeedPiece& piece) {
    const auto oldest = std::chrono::steady_clock::now() - std::chrono::seconds(1);
    while (!kept_.empty() && kept_.front().made < oldest) kept_.pop_front();
    const auto found = std::ranges::find(kept_, subject, &Kept::subject);
    if (found != kept_.end()) piece = found->piece;
    return found != kept_.end();
}

void FeedSource::keep(const Subject& subject, const FeedPiece& piece) {
    constexpr std::size_t pieces_max = 128;
    kept_.push_back({subject, std::chrono::steady_clock::now(), piece});
    if (kept_.size() > pieces_max) kept_.pop_front();
}

}}  // namespace keyledger::http
