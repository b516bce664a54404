#pragma once
// Reads and signs the feed's messages once for all edges of a group.

#include "http/api/audit/ledger_handlers.hpp"
#include "http/door/admin_door.hpp"
#include "replication/edges/feed_messages.hpp"

#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>

namespace keyledger { inline namespace http {

// Signs frames for one group.
struct FeedSigner {
    EdgeGroupId group{};
    std::shared_ptr<const SigningKeys> keys{};

    std::string frame(FeedMessage::Content content, Timestamp now) const;
    friend bool operator==(const FeedSigner&, const FeedSigner&) = default;
};

struct FeedPiece {
    std::string frame{};  // empty if the log can't be read
    // Of a batch, as in FeedSearch.
    FeedPosition end{};
    std::uint64_t newest_read = 0;
};

// One for all HTTP threads. It reads the log on a thread of its own, because a revocation waits for
// its batch and must not queue behind an audit. Arguments must last until a call resumes.
class FeedSource {
public:
    FeedSource(const AdminDoor& door, ProofSources proofs) : door_(door), proofs_(proofs) {}

    // Null on a node that has no signing key.
    std::shared_ptr<const SigningKeys> signing_keys() const { return proofs_.keys.load()->signing; }
    bool is_provable(std::uint64_t seq) const;

    // Its seq is 0 if the event can't be read.
    boost::asio::awaitable<FeedPosition> position_of(std::uint64_t seq);
    boost::asio::awaitable<FeedPiece> batch(const FeedSigner& signer, const GroupFeed& feed,
                                            FeedPosition after);
    boost::asio::awaitable<FeedPiece> proof(const FeedSigner& signer, std::uint64_t seal_seq);

    // Revocations wait for `thread_`, and bulk ones for the history thread: snapshots use neither.
    HistoryThread& snapshot_thread() { return snapshot_thread_; }

    // As HistoryThread::stop.
    void stop() {
        thread_.stop();
        snapshot_thread_.stop();
    }

private:
    struct Subject {
        FeedSigner signer{};
        std::uint64_t batch_after = 0, proof_of = 0;
        friend bool operator==(const Subject&, const Subject&) = default;
    };
    struct Kept {
        Subject subject;
        std::chrono::steady_clock::time_point made;
        FeedPiece piece;
    };
    bool recall(const Subject& subject, FeedPiece& piece);
    void keep(const Subject& subject, const FeedPiece& piece);

    const AdminDoor& door_;
    ProofSources proofs_;
    std::deque<Kept> kept_;  // oldest first; only `thread_` touches it
    // If the index is damaged, a search reads the events themselves.
    HistoryThread thread_{"feed", Pace::usual, OnReadFault::go_on};
    HistoryThread snapshot_thread_{"feed-snapshot"};
};

}}  // namespace keyledger::http
