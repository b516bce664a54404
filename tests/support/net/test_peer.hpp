#pragma once
// A node of a cluster on the loopback, which notes what it is told and answers what it is asked.

#include "replication/net/peer_network.hpp"
#include "tests/support/net/certificates.hpp"
#include "tests/support/poll.hpp"

#include <spdlog/fwd.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace keyledger {

// Of the cluster "acme", on a free port, without TLS; quick to try again.
PeerSettings test_peer_settings(std::uint64_t node);
// With TLS, and a certificate by that authority.
PeerSettings test_peer_settings(std::uint64_t node, TestAuthority& authority);

// Started when it is made, stopped when it is destroyed.
class TestPeer final : private PeerReceiver {
public:
    struct Said {
        NodeId from = no_node;
        PeerSubject subject{};
        std::string bytes;
        bool operator==(const Said&) const = default;
    };
    using Answer = std::function<void(std::string)>;
    using Answers = std::function<void(const Said&, const Answer&)>;

    // By default a question is its own answer.
    explicit TestPeer(const PeerSettings& settings, Answers answers = echo);

    PeerAddress address() const;
    // Dials it from now on, beside those that it dials already.
    void dial(const PeerAddress& other);
    // Both dial each other, and have their links.
    void link_with(TestPeer& other);

    std::vector<Said> said() const;
    // Who has dialled it and is linked still, with the address that it said.
    std::vector<PeerAddress> guests() const;
    // Waits for what it comes to.
    PeerAnswer ask(NodeId to, std::string question,
                   std::chrono::milliseconds deadline = test_patience);

    std::size_t times_logged(const std::string& text) const;
    // Waits for it.
    bool logs(const std::string& text) const {
        return becomes_true([&] { return times_logged(text) > 0; });
    }

    const NodeId node;

private:
    static void echo(const Said& asked, const Answer& answer) { answer(asked.bytes); }

    void entered(const PeerAddress& guest) override;
    void left(NodeId guest) override;
    void receive(NodeId from, PeerSubject subject, std::string bytes) override;
    void answer(NodeId from, PeerSubject subject, std::string question, Answer answer) override;

    const Answers answers_;
    std::vector<PeerAddress> dialled_;
    mutable std::mutex mutex_;  // guards what was said, and the guests
    std::vector<Said> said_;
    std::vector<PeerAddress> guests_;
    std::shared_ptr<spdlog::sinks::sink> lines_;
    std::shared_ptr<spdlog::logger> log_;

public:
    PeerNetwork network;
    const std::string fault;  // of the start; empty: none
};

}  // namespace keyledger
