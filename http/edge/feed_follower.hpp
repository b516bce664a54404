#pragma once
// Keeps a light edge's tables current: it loads a snapshot, follows the feed, and reconnects.

#include "http/edge/upstream.hpp"
#include "ledger/base/clock.hpp"
#include "replication/edges/feed_reader.hpp"
#include "replication/leases/boot_clock.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace spdlog {
class logger;
}

namespace keyledger { inline namespace http {

enum class FeedFailure : std::uint8_t { refused_token, wrong_key, other_ledger, other };

// They run on the upstream thread, and must not destroy the follower. Each may be empty.
struct FeedHooks {
    // The tables hold a whole snapshot. Called once, before the first `reached`.
    std::function<void()> loaded{};
    // Checks now see all changes up to this head.
    std::function<void(const FeedHead&)> reached{};
    // An attempt to follow has failed, and the follower will try again.
    std::function<void(const std::string& problem, FeedFailure)> failed{};
    // The feed was altered: the tables must answer no more checks, whatever `onStale` says.
    // `must_reload` follows.
    std::function<void()> mismatch{};
    // The follower has ended, perhaps before `loaded`. Only new tables can follow the feed.
    std::function<void()> must_reload{};
};

// How the edge's tables compare with a head that the leader has signed.
enum class HeadStanding : std::uint8_t {
    reached,
    behind,   // ask again after the next FeedHooks::reached
    foreign,  // it isn't in the edge's chain, so a lease for it must not be used
};

// Begins a response at the reader, and returns the request for it.
HttpCall feed_request(FeedReader& reader);

// Lives on the upstream thread. The arguments outlive it, and `tables` are empty at first.
class FeedFollower {
public:
    FeedFollower(Upstream& upstream, Tables& tables, UpstreamKeys& keys, const Clock& clock,
                 spdlog::logger& logger);

    void start(FeedHooks hooks);
    boost::asio::awaitable<void> stop();

    // These two are known once the tables are loaded.
    const EdgeGroupId& group() const { return reader_.group(); }
    const FeedHead& head() const { return reader_.head(); }
    const UpstreamKeys& keys() const { return keys_; }
    FeedReader& reader() { return reader_; }

    // A voter catches up before it answers, so a snapshot has all changes from before this time.
    BootTime requested_at() const { return requested_at_; }
    bool is_following() const { return reader_.is_open() && failures_ == 0 && !is_over(); }
    // While it loads: whether that many servers have failed, or nothing has come for a while.
    bool is_unanswered(std::size_t servers) const;

    // Call it with the head of each verified lease. If the feed doesn't deliver that head soon,
    // the follower tries another server. If the head contradicts the edge's, it reloads.
    HeadStanding compare(const FeedHead& leaders);
    // The lease has moved to this server from a silent one, so the feed moves before it is missed.
    void move_to(std::size_t server) {
        if (reader_.is_loaded() && cancel_.server != server) interrupt();
    }

    // Any thread: the seq of the newest head that was proved against a checkpoint, or 0.
    std::uint64_t proved_seq() const { return proved_seq_.load(); }

private:
    using Steady = std::chrono::steady_clock;

    boost::asio::awaitable<void> follow();
    bool take(std::string_view bytes);
    void report_progress();
    void report_failure(const HttpAnswer& answer, FeedFailure kind);
    void give_up(const FeedStop& stop);
    bool is_over() const { return is_stopping_ || (stop_ && stop_->ends_tables()); }
    void interrupt();
    void await_head(std::uint64_t seq);

    Upstream& upstream_;
    UpstreamKeys& keys_;
    const Clock& clock_;
    spdlog::logger& logger_;
    FeedReader reader_;
    FeedHooks hooks_;

    UpstreamCancel cancel_;
    boost::asio::steady_timer pause_, ended_;
    bool is_running_ = false, is_stopping_ = false;
    std::optional<FeedStop> stop_;  // why the edge ended the current connection
    std::string logged_problem_;
    std::uint64_t reported_seq_ = 0;
    std::size_t failures_ = 0;  // in a row
    BootTime requested_at_{};
    Steady::time_point heard_at_ = Steady::now();
    Steady::time_point progressed_{};  // when bytes last came, or the wait for them began
    std::uint64_t awaited_seq_ = 0;    // the leader's newest head
    // How long a silent server may owe a head.
    static constexpr std::chrono::seconds patience_min{1};
    std::chrono::seconds patience_ = patience_min;

    std::atomic<std::uint64_t> proved_seq_{0};
};

}}  // namespace keyledger::http
