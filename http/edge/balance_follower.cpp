#include "http/edge/balance_follower.hpp"

#include "ledger/base/log_value.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/run_on.hpp"

#include <boost/asio/co_spawn.hpp>
#include <spdlog/logger.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr Duration balances_interval = std::chrono::seconds(1);
constexpr Duration balances_retry_after{200};
// It starts again whenever bytes arrive, so that a large page gets through a narrow link.
constexpr Duration balances_deadline = std::chrono::seconds(3);
constexpr Duration balances_awaited_max = std::chrono::seconds(10);
constexpr std::size_t balance_page_bytes_max = std::size_t{32} * 1024 * 1024;

}  // namespace

BalanceFollower::BalanceFollower(Upstream& upstream, Tables& tables, Overdrafts& overdrafts,
                                 const std::string& directory, const Clock& clock,
                                 spdlog::logger& logger)
    : upstream_(upstream),
      tables_(tables),
      overdrafts_(overdrafts),
      clock_(clock),
      logger_(logger),
      sync_(tables),
      file_(directory, logger),
      pause_(upstream.executor()),
      progress_(upstream.executor(), std::chrono::steady_clock::time_point::max()) {
    overdrafts_.set_knowledge(BalanceKnowledge::unheard);
}

void BalanceFollower::load_saved() {
    if (is_in_use()) file_.load(tables_, overdrafts_);
}

void BalanceFollower::start(std::function<void()> loaded) {
    if (cancel_.is_cancelled || std::exchange(is_running_, true)) return;
    if (loaded && !is_in_use()) std::exchange(loaded, nullptr)();
    boost::asio::co_spawn(upstream_.executor(), run(std::move(loaded)), rethrow);
}

boost::asio::awaitable<void> BalanceFollower::stop() {
    cancel_.cancel();
    pause_.cancel();
    while (is_running_) co_await progress_.async_wait(as_tuple);
}

boost::asio::awaitable<bool> BalanceFollower::reach(std::uint64_t seq, UpstreamCancel& cancel) {
    // Only a new answer counts, because a restored ledger uses its numbers again.
    wanted_seq_ = seq;
    reached_seq_ = 0;
    const auto end = std::chrono::steady_clock::now() + balances_awaited_max;
    pause_.cancel();
    cancel.on_cancel = [this] { progress_.cancel(); };
    while (reached_seq_ < seq && !cancel.is_cancelled && std::chrono::steady_clock::now() < end)
        co_await progress_.async_wait(as_tuple);
    cancel.on_cancel = nullptr;
    co_return reached_seq_ >= seq;
}

boost::asio::awaitable<void> BalanceFollower::run(std::function<void()> loaded) {
    while (!cancel_.is_cancelled) {
        const auto began = std::chrono::steady_clock::now();
        const std::uint64_t wanted = wanted_seq_;
        bool is_fetched = false;
        if (is_in_use()) is_fetched = co_await fetch();
        progress_.cancel();
        if (cancel_.is_cancelled) break;
        if (is_fetched && sync_.has_more()) continue;
        if (is_fetched && loaded) std::exchange(loaded, nullptr)();
        const bool is_behind = reached_seq_ < wanted_seq_;
        if (is_fetched && is_behind && wanted != wanted_seq_) continue;
        pause_.expires_at(began +
                          (is_fetched && !is_behind ? balances_interval : balances_retry_after));
        co_await pause_.async_wait(as_tuple);
    }
    is_running_ = false;
    progress_.cancel();
}

boost::asio::awaitable<bool> BalanceFollower::fetch() {
    HttpCall call{.method = "POST",
                  .target = "/v1/edge/balances",
                  .headers = {},
                  .body = encode_balances(sync_.request()),
                  .may_repeat = true};
    call.headers.push_back({"Content-Type", "application/octet-stream"});
    std::string body;
    const Upstream::Take take = [&body](std::string_view piece) {
        return (body += piece).size() <= balance_page_bytes_max;
    };
    auto calling = upstream_.stream(std::move(call), take, balances_deadline, &cancel_);
    const HttpAnswer answer = co_await std::move(calling);
    std::optional<BalancePage> page;
    if (answer.status == 200) page = decode_balance_page(body);
    if (!std::exchange(is_failing_, !page) && !page && !answer.interrupted)
        logger_.warn("balances_unavailable problem={}", log_value(upstream_problem(answer)));
    if (!page || !sync_.take(*page, std::max(clock_.now(), tables_.ledger_time()))) co_return false;
    if (!sync_.shows(0)) {  // the first list has more pages
        file_.outdate();
        co_return true;
    }

    overdrafts_.set_knowledge(BalanceKnowledge::known);
    unshown_.store(std::make_shared<const Entries>(sync_.unshown()));
    if (!owns_file_) co_return true;
    auto saving = await_reply_from(worker_.get_executor(), [this, &page](const Reply<>& done) {
        file_.save(tables_, *page);
        done();
    });
    co_await std::move(saving);
    if (!sync_.has_more()) reached_seq_ = page->seq;
    co_return true;
}

}}  // namespace keyledger::http
