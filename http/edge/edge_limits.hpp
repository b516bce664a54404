#pragma once
// A light edge's requests to the leader about limits: rate places, quota leases and balances.
// Requests of one kind that wait at the same time share a call.

#include "http/edge/background_calls.hpp"
#include "http/edge/edge_identity.hpp"
#include "http/edge/lease_client.hpp"
#include "http/verify/upstream_limits.hpp"
#include "http/verify/use_committer.hpp"
#include "replication/async/reply.hpp"
#include "replication/leases/quota_purses.hpp"

#include <spdlog/fwd.h>

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

// Lives on the upstream thread, except for the overrides, which HTTP threads call.
class EdgeLimits final : public UpstreamLimits {
public:
    EdgeLimits(Upstream& upstream, Tables& tables, const EdgeIdentity& identity, const Clock& clock,
               spdlog::logger& logger, const LeaseClient& lease);

    void start();
    // Returns the leased units, if the leader can be reached, and fails the checks that wait.
    boost::asio::awaitable<void> stop();

    QuotaPurses& purses() { return purses_; }
    RateShares& shares() override { return shares_; }
    boost::asio::awaitable<bool> wait(LimitWait& waiting) override;
    void take_balances(const LimitsAnswer& answer);

private:
    enum class Woken : std::uint8_t { stopping, try_again, has_balances };
    // A check that waits for rate places or balances.
    struct Parked {
        KeyId key;
        std::uint32_t weight;
        Reply<Woken> reply;
    };
    using Queue = std::deque<Parked>;
    // The newest balance of a key with a quota.
    struct Heard {
        std::uint64_t seq = 0;
        BootTime at{};
        LeaseHolders holders{};
    };
    using Answered = std::function<void(const LimitsAnswer*)>;  // null if the call failed

    boost::asio::awaitable<void> run();
    void tend();
    void send_waiting();
    void send_draws();
    void give_up_draws();
    void watch_draws();
    void send_reads();
    void send_changes();
    void poll_balances();
    void send(HttpCall call, Duration deadline, std::size_t& running, Answered answered);
    void queue_changes(const std::vector<Command>& commands);
    // Wakes checks in order, as far as so many places go. Returns how many more the others need.
    std::uint32_t wake(Queue& queue, std::size_t places = SIZE_MAX);
    void drop_abandoned();
    Timestamp now() const;

    const boost::asio::any_io_executor executor_;
    Tables& tables_;
    const EdgeIdentity& identity_;
    const Clock& clock_;
    spdlog::logger& logger_;
    const LeaseClient& lease_;
    RateShares shares_;
    QuotaPurses purses_;
    BackgroundCalls calls_;
    boost::asio::steady_timer work_, ended_;

    std::map<RateId, Queue> draws_;  // an empty queue stands for a draw that no check waits for
    // The calls that the edge still counts on, by when they were sent.
    std::map<BootTime, std::vector<RateDraw>> sent_draws_;
    BootTime drawn_at_{}, probed_at_{};
    Queue reads_;
    ReplyBatch replies_;  // sent last, so that the checks see all that came with their answer
    std::deque<LeaseChange> changes_;  // each stays until the ledger has it
    std::map<KeyId, Heard> heard_;
    std::size_t draw_calls_ = 0, read_calls_ = 0, change_calls_ = 0;
    std::size_t poll_calls_ = 0;
    BootTime polled_at_{};
    bool is_running_ = false, is_stopping_ = false, is_closed_ = false, is_failing_ = false;
};

}}  // namespace keyledger::http
