#pragma once
// GET /v1/edge/feed, which every voter answers itself.

#include "http/api/edges/feed_source.hpp"
#include "replication/commit/applied_signal.hpp"

#include <boost/asio/awaitable.hpp>

#include <string>

namespace keyledger { inline namespace http {

// One for all HTTP threads. The references outlive it.
class FeedHandler {
public:
    // `quarantine` is not empty if the log may lack events.
    FeedHandler(const AdminDoor& door, AppliedSignal& signal, ProofSources proofs,
                const std::string& quarantine)
        : door_(door), signal_(signal), quarantine_(quarantine), source_(door, proofs) {}

    boost::asio::awaitable<void> feed(Exchange& exchange);

    // As HistoryThread::stop.
    void stop() { source_.stop(); }

private:
    const AdminDoor& door_;
    AppliedSignal& signal_;
    const std::string& quarantine_;
    FeedSource source_;
};

}}  // namespace keyledger::http
