#pragma once
// The door for other nodes of the cluster: what their clients asked, and only the node that leads
// can do.

#include "http/forward/passed_request.hpp"
#include "http/server/server.hpp"
#include "http/server/service.hpp"
#include "replication/cluster/cluster.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <spdlog/fwd.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

// Answers on the server's threads, by turns, as if the client had asked here. All outlive it. The
// server's threads end before it does.
class FollowerRequests {
public:
    FollowerRequests(Server& server, Service& service, Sequencer& sequencer, const Cluster& cluster,
                     std::function<std::string()> receipt_key, spdlog::logger& log)
        : server_(server),
          service_(service),
          sequencer_(sequencer),
          cluster_(cluster),
          receipt_key_(std::move(receipt_key)),
          log_(log) {}
    FollowerRequests(const FollowerRequests&) = delete;
    FollowerRequests& operator=(const FollowerRequests&) = delete;

    // `question` is what Cluster::ask_leader was given on another node, and what `answered` gets is
    // what it returns there. Any thread; `answered` is called once, on any, maybe at once. Where
    // this node does not lead nothing is done, and the other one may ask the next: nothing is
    // passed on a second time. The server has started.
    void answer(std::string question, std::function<void(std::string)> answered);

    // Takes no more, and returns when all is answered that was taken, or after `deadline`. Before
    // the server stops.
    void stop(std::chrono::milliseconds deadline);

private:
    static constexpr std::size_t running_max = 10'000;

    // Nothing: it is taken.
    std::optional<Unavailable> take();
    void one_is_answered();
    boost::asio::awaitable<PassedAnswer> answer_here(std::string question);
    boost::asio::awaitable<PassedAnswer> answer_request(const Request& request);
    boost::asio::awaitable<PassedAnswer> answer_batch(const PassedBatch& passed);
    PassedAnswer answer_with_receipt_key();

    Server& server_;
    Service& service_;
    Sequencer& sequencer_;
    const Cluster& cluster_;
    const std::function<std::string()> receipt_key_;  // for full edges; empty if there is none
    spdlog::logger& log_;

    std::atomic<std::size_t> turn_ = 0;
    std::mutex mutex_;  // guards the next two
    std::size_t running_ = 0;
    bool stopping_ = false;
    std::condition_variable all_answered_;
};

}}  // namespace keyledger::http
