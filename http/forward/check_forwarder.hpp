#pragma once
// Takes checks to the leader, and sees to it that each costs once if its caller gets the answer,
// and nothing otherwise. docs/contributing/forwarding.md describes the protocol.

#include "http/forward/check_list.hpp"
#include "http/forward/unsettled_file.hpp"
#include "ledger/decide/check_batch.hpp"
#include "replication/async/reply.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <spdlog/fwd.h>

#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

// Returns a Receipt with `checks`, or else why not: not_leading and outcome_unknown lead to another
// attempt, and the other reasons refuse the callers. Lives on the forwarder's thread.
class LeaderRoute {
public:
    LeaderRoute() = default;
    LeaderRoute(const LeaderRoute&) = delete;
    LeaderRoute& operator=(const LeaderRoute&) = delete;
    virtual ~LeaderRoute() = default;

    // Makes one attempt. Sets `is_sent` as soon as the batch may be on its way.
    virtual boost::asio::awaitable<Submitted> send(const CheckBatch& batch, bool& is_sent) = 0;
    // No leader can be reached, and this is more than a change of leader.
    virtual bool is_cut_off() const = 0;
    // While so many batches are under way, checks gather until they fill another.
    virtual std::size_t batches_wanted() const = 0;
    // Ends the running attempts early, if it can.
    virtual void interrupt() {}
};

// Lives on the executor's thread, but any thread may call `commit`.
class CheckForwarder {
public:
    // A check is refused after `patience`.
    CheckForwarder(boost::asio::any_io_executor executor, LeaderRoute& route, Duration patience,
                   spdlog::logger& logger);
    CheckForwarder(const CheckForwarder&) = delete;
    CheckForwarder& operator=(const CheckForwarder&) = delete;
    ~CheckForwarder();

    // Takes over what earlier runs left unsettled in the data directory. They must have stopped.
    void resume(const std::string& directory);
    std::shared_ptr<CheckList> commit(std::vector<UseKey> uses);
    // Tries for a short time to settle what is open, saves the rest, and refuses all later checks.
    boost::asio::awaitable<void> stop();
    // After `stop`, waits for the attempts that were still running.
    boost::asio::awaitable<void> join();

private:
    using Steady = std::chrono::steady_clock;
    struct Inbox;
    struct Waiter {
        std::shared_ptr<CheckList> list;  // null once it was answered
        std::size_t position = 0;         // in that list
        Steady::time_point deadline;
        std::optional<Digest> slot{};  // of its Idempotency-Key
        bool may_be_charged = false;
        int undecided = 0;  // how often the leader has left it so
    };
    struct Flight {
        CheckBatch batch;
        std::vector<Waiter> waiters;  // one for each use
        bool is_sent = false;         // by the running attempt
        bool is_resting = false;      // answered; its undecided checks wait for another batch

        bool is_awaited() const;
    };

    void work();
    void empty_inbox();
    // Returns how many more checks can arrive before another batch would leave.
    std::size_t launch_checks();
    void launch_withdrawals();
    Flight& new_flight();
    boost::asio::awaitable<void> fly(Flight& flight);
    boost::asio::awaitable<void> watch();
    bool settle(Flight& flight, Receipt& receipt);
    PendingCharge charge_of(const Flight& flight, std::size_t position, const BatchVerdicts& all);
    void answer(Waiter& waiter, CommittedUse committed);
    void refuse(Waiter& waiter);
    void refuse(Flight& flight);
    void refuse_hopeless();
    UnsettledChecks unsettled() const;
    void spawn(boost::asio::awaitable<void> task);
    boost::asio::awaitable<void> sleep(Duration time);

    const boost::asio::any_io_executor executor_;
    LeaderRoute& route_;
    const Duration patience_;
    spdlog::logger& logger_;
    const std::shared_ptr<Inbox> inbox_;
    UnsettledFile file_{logger_};
    Digest sender_{};
    std::uint64_t batches_ = 0;
    std::deque<Waiter> queue_;
    std::deque<OwedRefund> withdrawals_;
    std::map<std::uint8_t, Flight> flights_;  // by lane
    ReplyBatch replies_;
    std::size_t tasks_ = 0;
    bool is_watching_ = false, is_withdrawing_ = false, is_stopped_ = false;
};

}}  // namespace keyledger::http
