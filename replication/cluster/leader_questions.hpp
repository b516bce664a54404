#pragma once
// What waits for the answer of a node that led when it was asked. One that freezes answers nobody,
// and its link is given up only after seconds; another node may lead long before.

#include "replication/net/peer_network.hpp"

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

namespace keyledger { inline namespace replication {

// Any thread.
class LeaderQuestions {
public:
    using Answered = std::function<void(PeerAnswer)>;

    // To be called with the answer of `asked`, in place of `answered`; which is called once.
    Answered add(NodeId asked, Answered answered);
    // Ends those whose node `is_gone`, with `no_answer`: it may have done what it was asked.
    void end_where(const std::function<bool(NodeId)>& is_gone);

private:
    struct Question {
        NodeId asked;
        Answered answered;  // empty once it was called
    };

    Answered take(Question& question);

    std::mutex mutex_;
    std::vector<std::shared_ptr<Question>> questions_;  // without an answer
};

}}  // namespace keyledger::replication
