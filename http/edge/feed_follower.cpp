#include "http/edge/feed_follower.hpp"

#include "ledger/base/log_value.hpp"
#include "ledger/base/random.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "ledger/values/ledger_format.hpp"
#include "replication/async/coroutines.hpp"
#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/co_spawn.hpp>
#include <spdlog/logger.h>

#include <algorithm>
#include <exception>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

FeedFollower::FeedFollower(Upstream& upstream, Tables& tables, UpstreamKeys& keys,
                           const Clock& clock, spdlog::logger& logger)
    : upstream_(upstream),
      keys_(keys),
      clock_(clock),
      logger_(logger),
      reader_(tables, keys),
      pause_(upstream.executor()),
      ended_(upstream.executor(), Steady::time_point::max()) {}

void FeedFollower::start(FeedHooks hooks) {
    hooks_ = std::move(hooks);
    is_running_ = true;
    report_progress();  // the tables may have come from disk
    asio::co_spawn(upstream_.executor(), follow(), [this](const std::exception_ptr& failure) {
        LogFailure{logger_}(failure);
        is_running_ = false;
        ended_.cancel();
        if (!is_stopping_) give_up(stop_.value_or(FeedStop{FeedStop::Kind::reload, "an error"}));
    });
}

asio::awaitable<void> FeedFollower::stop() {
    is_stopping_ = true;
    interrupt();
    if (is_running_) co_await ended_.async_wait(as_tuple);
}

void FeedFollower::interrupt() {
    cancel_.cancel();
    pause_.cancel();
}

asio::awaitable<void> FeedFollower::follow() {
    constexpr std::chrono::milliseconds pause_min{50}, pause_max{1000};
    std::chrono::milliseconds pause = pause_min;
    while (!is_over()) {
        stop_.reset();
        cancel_ = {};
        const Steady::time_point began = progressed_ = Steady::now();
        requested_at_ = system_boot_clock().now();
        auto streaming = upstream_.stream(
            feed_request(reader_), [this](std::string_view bytes) { return take(bytes); },
            3 * feed_heartbeat_interval, &cancel_);
        HttpAnswer answer = co_await std::move(streaming);
        // Any other ledger refuses the token too, and that says nothing about the edge's group.
        FeedFailure kind = FeedFailure::other;
        if (answer.status == 401 && !is_over()) {
            kind = FeedFailure::refused_token;
            const std::size_t refuser = cancel_.server;
            HttpCall request;
            request.target = "/checkpoint";
            auto asking = upstream_.call(std::move(request), 3 * feed_heartbeat_interval, &cancel_);
            const HttpAnswer note = co_await std::move(asking);
            if (std::exchange(cancel_.server, refuser) != refuser ||
                !open_checkpoint(note.body, keys_.verifiers(clock_.now()))) {
                upstream_.leave_server_of(cancel_);
                answer = failed_answer("the server refuses the token, but may have another ledger");
                kind = reader_.is_loaded() ? FeedFailure::other : FeedFailure::other_ledger;
            }
        }
        if (is_over()) break;
        ++failures_;
        report_failure(answer, kind);
        if (reader_.is_half_loaded())
            stop_ = FeedStop{FeedStop::Kind::reload, "the snapshot is incomplete"};
        if (is_over()) break;
        pause = Steady::now() - began > pause_max ? pause_min : std::min(2 * pause, pause_max);
        pause_.expires_after(pause);
        co_await pause_.async_wait(as_tuple);
    }
}

HttpCall feed_request(FeedReader& reader) {
    Digest random{};
    system_random().fill(random);
    const std::string nonce = to_hex(view_of(random));
    reader.begin(nonce);
    HttpCall request;
    request.target =
        "/v1/edge/feed?version=" + std::to_string(ledger_format_newest) + "&nonce=" + nonce;
    if (reader.is_loaded()) request.target += "&after=" + std::to_string(reader.head().seq);
    return request;
}

bool FeedFollower::take(std::string_view bytes) {
    if (is_over()) return false;
    if (bytes != feed_heartbeat) progressed_ = heard_at_ = Steady::now();
    const auto key_before = keys_.current().public_key;
    stop_ = reader_.take(bytes, clock_.now());
    if (keys_.current().public_key != key_before) {
        if (const auto written = keys_.store(); !written)
            logger_.error("upstream_key_not_stored what={}", log_value(written.error().what));
        logger_.warn(
            "upstream_key_rotated key={} hint=\"put it in --upstream-key, or new edges "
            "can't start after the overlap\"",
            log_value(to_text(keys_.current())));
    }
    if (is_over()) return false;
    if (!stop_ && reader_.is_open() && !std::exchange(logged_problem_, {}).empty())
        logger_.info("feed_resumed seq={}", head().seq);
    if (!stop_ && reader_.is_open()) failures_ = 0;
    report_progress();
    return !stop_;
}

bool FeedFollower::is_unanswered(std::size_t servers) const {
    constexpr std::chrono::milliseconds silence_max{1500};
    return failures_ >= servers || Steady::now() - heard_at_ > silence_max;
}

void FeedFollower::report_progress() {
    proved_seq_.store(reader_.proved_seq());
    if (!reader_.is_loaded() || head().seq == reported_seq_) return;
    patience_ = patience_min;
    if (std::exchange(reported_seq_, head().seq) == 0 && hooks_.loaded) hooks_.loaded();
    if (hooks_.reached) hooks_.reached(head());
}

void FeedFollower::report_failure(const HttpAnswer& answer, FeedFailure kind) {
    std::string problem;
    if (stop_) {
        problem = stop_->reason;
        if (stop_->kind == FeedStop::Kind::unknown_key) kind = FeedFailure::wrong_key;
    } else if (answer.interrupted) {
        problem = "the server is silent, or lacks changes that the leader has";
    } else {
        problem = answer.status == 200 ? "the server ended the feed" : upstream_problem(answer);
    }
    // After a lost connection or a 5xx status, the upstream has moved on by itself.
    if (stop_ || answer.interrupted || (answer.status != 0 && answer.status < 500))
        upstream_.leave_server_of(cancel_);
    if (std::exchange(logged_problem_, problem) != problem)
        logger_.warn("feed_interrupted seq={} problem={}", head().seq, log_value(problem));
    if (hooks_.failed) hooks_.failed(problem, kind);
}

void FeedFollower::give_up(const FeedStop& stop) {
    if (stop.kind == FeedStop::Kind::mismatch) {
        if (hooks_.mismatch) hooks_.mismatch();
        logger_.error("feed_mismatch seq={} reason={}", head().seq, log_value(stop.reason));
        upstream_.leave_server_of(cancel_);
    } else {
        logger_.info("feed_reload seq={} reason={}", head().seq, log_value(stop.reason));
    }
    if (hooks_.must_reload) hooks_.must_reload();
}

HeadStanding FeedFollower::compare(const FeedHead& leaders) {
    if (stop_ && stop_->ends_tables()) return HeadStanding::foreign;
    if (leaders.seq > head().seq) {
        await_head(leaders.seq);
        return HeadStanding::behind;
    }
    const std::optional<FeedHead> own = reader_.recent().at(leaders.seq);
    if (own == leaders) return HeadStanding::reached;
    if (own) {
        stop_ = FeedStop{FeedStop::Kind::mismatch, "the leader has signed another head"};
        interrupt();
    }
    return HeadStanding::foreign;
}

void FeedFollower::await_head(std::uint64_t seq) {
    constexpr std::chrono::seconds patience_max{16};
    const Steady::time_point now = Steady::now();
    if (awaited_seq_ <= head().seq) progressed_ = now;
    awaited_seq_ = std::max(awaited_seq_, seq);
    if (now - progressed_ < patience_) return;
    // Every server may be slow, for example while it rebuilds its index.
    patience_ = std::min(2 * patience_, patience_max);
    progressed_ = now;
    interrupt();
}

}}  // namespace keyledger::http
