#pragma once
// What waits to be said to one node, and the questions that it has not answered yet.

#include "replication/net/peer_frame.hpp"
#include "replication/net/peer_hub.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

namespace keyledger { inline namespace replication {

class PeerLink;

// Small frames are gathered until they are so many bytes, and leave together: four records of TLS.
inline constexpr std::size_t peer_batch_bytes = std::size_t{64} * 1024;

struct PeerQuestion {
    PeerSubject subject{};
    std::string bytes;
    PeerTimePoint deadline;
    std::function<void(PeerAnswer)> answered;
    bool waits_for_link = true;
};

// Any thread may say and ask; all else is for the network's thread, where questions end too.
// Shared: who still owes an answer holds it, and may give the answer when link and network are
// gone.
class PeerOutbox : public std::enable_shared_from_this<PeerOutbox> {
public:
    explicit PeerOutbox(PeerHub& hub) : hub_(hub) {}
    PeerOutbox(const PeerOutbox&) = delete;
    PeerOutbox& operator=(const PeerOutbox&) = delete;

    // Anything but a question. False: it is lost, since there is no link or no room.
    bool say(PeerFrame frame);
    // Waits for a link if there is none and it may. False: there is no room or no link, or all is
    // over; then `question` is as it was.
    bool ask(PeerQuestion& question);
    bool is_linked() const;

    // From now on `link` writes what waits, until it ends.
    void link(const std::shared_ptr<PeerLink>& link);
    // Questions that were not sent wait for the next link, if they may. The others end, and all
    // else that waits is lost.
    void unlink();
    // Takes nothing any more, and ends all questions.
    void close();

    // What is to be written next, about `peer_batch_bytes` at once. Questions come last, so that
    // they hold no heartbeat up. Nothing: the link is woken by what comes from now on.
    std::vector<PeerFrame> take();
    void answer(std::uint64_t number, std::string bytes);
    // Ends questions whose deadline has passed.
    void expire(PeerTimePoint now);

private:
    struct Asked {
        PeerTimePoint deadline;
        std::function<void(PeerAnswer)> answered;
    };

    bool has_room_for(std::size_t payload_bytes) const;
    void wake();
    void end(const std::function<void(PeerAnswer)>& answered, PeerAnswer answer);

    PeerHub& hub_;                           // gone some time after close()
    std::atomic<std::size_t> questions_{0};  // that have not ended

    // The network's thread's own: what was written, by number.
    std::weak_ptr<PeerLink> link_;
    std::unordered_map<std::uint64_t, Asked> asked_;
    std::uint64_t last_number_ = 0;

    // Guarded by the mutex.
    mutable std::mutex mutex_;
    std::deque<PeerFrame> said_;
    std::deque<PeerQuestion> to_ask_;
    std::size_t waiting_bytes_ = 0;  // of both
    bool linked_ = false;
    bool woken_ = false;  // the link takes, or is about to
    bool closed_ = false;
};

}}  // namespace keyledger::replication
