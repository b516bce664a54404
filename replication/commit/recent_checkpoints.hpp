#pragma once
// The last checkpoints that were published. Cosignatures take a moment: when enough have come for
// one checkpoint, newer ones may be there already.

#include "ledger/log/tree_rows.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/proof/witness_policy.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

namespace keyledger { inline namespace replication {

// A checkpoint that anybody may see, with what proofs under it are made from.
struct PublishedCheckpoint {
    std::string note;  // as it was signed; empty if there is none
    TreeHead head;
    TreeWriter tree;  // of as many events; of another size where the log does not hold them
};

// The policy that the node publishes. Any thread; another pointer only where the policy changed.
using PolicySource = std::function<std::shared_ptr<const WitnessPolicy>()>;

// Any thread. What it returns is never null, but empty where no checkpoint fits.
class RecentCheckpoints {
public:
    using Shared = std::shared_ptr<const PublishedCheckpoint>;
    using Time = std::chrono::steady_clock::time_point;

    // Asks `policy` for the first time when it is asked for more than the newest.
    RecentCheckpoints(PublishedCheckpoint newest, PolicySource policy);

    Shared newest() const;
    // The newest one that enough of the log's own nodes have signed.
    Shared agreed() const;
    // The newest one that satisfies the whole policy, as it is now.
    Shared cosigned() const;
    // One that satisfies the policy and covers the event `seq`: that with the most signatures by
    // outside witnesses, and the newest of these.
    Shared covering(std::uint64_t seq) const;
    // For readers who want those signatures: moves on to the next checkpoint that has no fewer of
    // them, or after `behind_max`, and never goes back. Without outside witnesses, the newest.
    Shared witnessed(Time now, std::chrono::milliseconds behind_max) const;

    // In place of the newest one if it has the same text, else after it.
    void publish(const SignedNote& note, const TreeWriter& tree, Time now);

    // Adds signatures to the checkpoint with the same text, except by those who have signed it
    // already.
    enum class Added : std::uint8_t { nothing, to_newest, to_older };
    Added add_signatures(const SignedNote& from);

private:
    struct Entry {
        SignedNote note;
        Shared published;
        Time since;
        PolicyStanding standing;
    };
    using Entries = std::deque<Entry>;

    std::unique_lock<std::mutex> judged() const;
    void judge(Entry& entry) const;
    Entries::iterator newest_that(bool PolicyStanding::*is) const;
    Entries::iterator most_witnessed(const std::function<bool(const Entry&)>& fits) const;
    Shared at(const Entries::iterator& entry) const;
    void drop_one();

    const PolicySource policy_;
    mutable std::mutex mutex_;  // guards all below
    mutable Entries entries_;   // the newest last; never empty
    mutable std::shared_ptr<const WitnessPolicy> judged_by_;
    mutable std::uint64_t witnessed_size_ = 0;
};

}}  // namespace keyledger::replication
