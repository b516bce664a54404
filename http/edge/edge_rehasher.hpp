#pragma once
// Has a voter replace the old hash of a token that was used at a light edge. The voter gets the
// token and verifies it again, so that an edge can't give a key a token of its own choice.

#include "http/edge/upstream.hpp"
#include "http/hashes/rehasher.hpp"
#include "projections/tables/tables.hpp"

#include <boost/asio/steady_timer.hpp>

#include <map>
#include <mutex>

namespace keyledger { inline namespace http {

class EdgeRehasher final : public Rehasher {
public:
    EdgeRehasher(Upstream& upstream, const Tables& tables)
        : upstream_(upstream), tables_(tables), sent_(upstream.executor()) {}

    // The caller holds a ReadGuard.
    void request(const KeyRehashed& rehashed, std::string_view token) override;
    // On the upstream thread, after the last request.
    boost::asio::awaitable<void> stop();

private:
    boost::asio::awaitable<void> send_all();
    std::string next_body();

    Upstream& upstream_;
    const Tables& tables_;
    UpstreamCancel cancel_;
    boost::asio::steady_timer sent_;
    std::mutex mutex_;                      // guards the next two
    std::map<KeyId, std::string> waiting_;  // lines of the request
    bool is_sending_ = false;
};

}}  // namespace keyledger::http
