#include "http/edge/edge_limits.hpp"

#include "http/wire/leader_deadline.hpp"
#include "ledger/base/log_value.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/run_on.hpp"

#include <boost/asio/co_spawn.hpp>
#include <spdlog/logger.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr Duration limits_tend_interval{50};
constexpr Duration balance_poll_interval = std::chrono::seconds(1);
constexpr Duration allowance_deadline = std::chrono::seconds(3);
constexpr Duration limit_wait_max = std::chrono::seconds(5);
// A check may wait for two draws, and the gateway recipes give up after 800 ms.
constexpr Duration draw_patience_min{400};
constexpr Duration draw_probe_interval{500};
// Each call has a connection to itself.
constexpr std::size_t calls_of_kind_max = 8;
// So many balances are polled in ten seconds.
constexpr SlowLeases edge_slow_leases{.asks_max = allowance_items_max,
                                      .keys_max = 10 * allowance_items_max};

HttpCall limits_call(std::string target, std::string body) {
    return {.method = "POST",
            .target = std::move(target),
            .headers = {{"Content-Type", "application/octet-stream"}},
            .body = std::move(body)};
}

HttpCall allowance_call(const AllowanceRequest& request) {
    // Places that were returned twice would be handed out twice.
    const bool may_repeat = request.draws.empty();
    HttpCall call = limits_call("/v1/edge/allowance", encode_limits(request));
    call.may_repeat = may_repeat;
    return call;
}

}  // namespace

EdgeLimits::EdgeLimits(Upstream& upstream, Tables& tables, const EdgeIdentity& identity,
                       const Clock& clock, spdlog::logger& logger, const LeaseClient& lease)
    : executor_(upstream.executor()),
      tables_(tables),
      identity_(identity),
      clock_(clock),
      logger_(logger),
      lease_(lease),
      purses_(system_boot_clock(), edge_slow_leases),
      calls_(upstream),
      work_(executor_),
      ended_(executor_, std::chrono::steady_clock::time_point::max()) {
    purses_.watch(&lease);
}

void EdgeLimits::start() {
    tables_.set_own_run({identity_.edge, identity_.boot});
    is_running_ = true;
    asio::co_spawn(executor_, run(), rethrow);
}

asio::awaitable<void> EdgeLimits::stop() {
    is_stopping_ = true;
    work_.cancel();
    if (is_running_) co_await ended_.async_wait(as_tuple);
    queue_changes(purses_.close(tables_));
    send_waiting();
    co_await calls_.drain(allowance_deadline);
    is_closed_ = true;
    co_await calls_.cancel();
    for (auto& [key, queue] : draws_) wake(queue);
    wake(reads_);
    replies_.send();
    if (!changes_.empty()) logger_.warn("quota_leases_not_returned count={}", changes_.size());
}

asio::awaitable<bool> EdgeLimits::wait(LimitWait& waiting) {
    const bool is_read =
        std::exchange(waiting.need, LimitWait::Need::nothing) == LimitWait::Need::balances;
    const auto time = std::chrono::steady_clock::now();
    if (!waiting.since) waiting.since = time;
    if (time - *waiting.since > limit_wait_max) co_return false;
    const auto park = [this, is_read, id = RateId{waiting.key, waiting.counter},
                       weight = waiting.weight](Reply<Woken> reply) {
        if (!is_running_ || is_stopping_) return reply(Woken::stopping);
        (is_read ? reads_ : draws_[id]).push_back({id.key, weight, std::move(reply)});
        work_.cancel();
    };
    auto parked = await_reply_from<Woken>(executor_, park);
    const Woken woken = co_await std::move(parked);
    if (is_read) waiting.has_balances = woken == Woken::has_balances;
    co_return woken != Woken::stopping;
}

std::uint32_t EdgeLimits::wake(Queue& queue, std::size_t places) {
    for (; !queue.empty() && queue.front().weight <= places; queue.pop_front()) {
        replies_.add(queue.front().reply, Woken::try_again);
        places -= queue.front().weight;
    }
    std::size_t needed = 0;
    for (const Parked& parked : queue) needed += parked.weight;
    needed -= std::min(needed, places);
    return static_cast<std::uint32_t>(std::min<std::size_t>(needed, rate_limit_max));
}

// A check whose caller has hung up needs no places or balances.
void EdgeLimits::drop_abandoned() {
    const auto is_abandoned = [](const auto& parked) { return parked.reply.is_abandoned(); };
    std::erase_if(reads_, is_abandoned);
    for (auto& [key, queue] : draws_) std::erase_if(queue, is_abandoned);
}

asio::awaitable<void> EdgeLimits::run() {
    while (!is_stopping_) {
        if (lease_.round_trip() > Duration(0))
            shares_.note_edges(lease_.running_edges(), lease_.lease_length(), now());
        if (std::chrono::steady_clock::now() >= work_.expiry()) {
            tend();
            work_.expires_after(limits_tend_interval);
        }
        send_waiting();
        co_await work_.async_wait(as_tuple);
    }
    is_running_ = false;
    ended_.cancel();
}

void EdgeLimits::tend() {
    drop_abandoned();
    watch_draws();
    for (const RateId& id : shares_.due(now())) draws_.try_emplace(id);
    queue_changes(purses_.tend(tables_, now(), [this](const KeyId& key) {
        const auto found = heard_.find(key);
        return found == heard_.end() ? LeaseHolders{} : found->second.holders;
    }));
    poll_balances();
}

void EdgeLimits::send_waiting() {
    if (is_closed_) return;
    send_draws();
    if (!reads_.empty() && read_calls_ < calls_of_kind_max) send_reads();
    if (!changes_.empty() && change_calls_ == 0) send_changes();
    replies_.send();
}

void EdgeLimits::send_draws() {
    if (sent_draws_.size() >= calls_of_kind_max) return;
    const Timestamp time = now();
    std::vector<RateDraw> draws;
    for (auto entry = draws_.begin();
         entry != draws_.end() && draws.size() < allowance_items_max;) {
        auto& [id, queue] = *entry;
        const std::uint32_t waiting = wake(queue, shares_.answerable(id, time));
        if (const auto draw = shares_.draw(id, waiting, time)) draws.push_back(*draw);
        entry = queue.empty() ? draws_.erase(entry) : std::next(entry);
    }
    if (draws.empty()) return;
    drawn_at_ = std::max(system_boot_clock().now(), drawn_at_ + BootTime::duration(1));
    sent_draws_[drawn_at_] = draws;
    const auto settle = [this, draws, sent_at = drawn_at_](const LimitsAnswer* answer) {
        if (!answer || answer->grants.size() != draws.size()) {
            if (sent_draws_.contains(sent_at)) give_up_draws();
            return;
        }
        sent_draws_.erase(sent_at);
        for (std::size_t i = 0; i < draws.size(); ++i)
            shares_.settle(draws[i], answer->grants[i], now());
    };
    send(allowance_call({.draws = draws}), allowance_deadline, draw_calls_, settle);
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees the callback

void EdgeLimits::give_up_draws() {
    if (!is_closed_) logger_.warn("rate_limits_local");
    shares_.set_cut_off(true);
    for (const auto& [sent_at, draws] : std::exchange(sent_draws_, {}))
        for (const RateDraw& asked : draws) shares_.settle(asked, std::nullopt, now());
}

// The read lease outlasts a lost leader by two seconds, which is too long for a check to wait.
void EdgeLimits::watch_draws() {
    const BootTime time = system_boot_clock().now();
    const Duration patience = std::max(draw_patience_min, lease_.round_trip() * 3 / 2);
    if (!sent_draws_.empty() && time - sent_draws_.begin()->first > patience) give_up_draws();
    if (!shares_.is_cut_off() || !lease_.is_current() || time - probed_at_ < draw_probe_interval)
        return;
    probed_at_ = time;
    send(allowance_call({}), allowance_deadline, draw_calls_, [this](const LimitsAnswer* answer) {
        if (!answer || !shares_.is_cut_off()) return;
        shares_.set_cut_off(false);
        logger_.info("rate_limits_shared");
    });
}

void EdgeLimits::send_reads() {
    AllowanceRequest request;
    Queue sent;
    for (; !reads_.empty() && sent.size() < allowance_items_max; reads_.pop_front())
        request.balances.push_back(sent.emplace_back(std::move(reads_.front())).key);
    auto finish = [this, sent](const LimitsAnswer* answer) {
        for (const Parked& parked : sent)
            replies_.add(parked.reply, answer ? Woken::has_balances : Woken::try_again);
    };
    send(allowance_call(request), allowance_deadline, read_calls_, std::move(finish));
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees the callback

void EdgeLimits::queue_changes(const std::vector<Command>& commands) {
    for (const Command& command : commands) {
        if (const auto* ask = get_if<LeaseQuota>(&command)) {
            changes_.push_back(
                {.key = ask->key, .number = ask->holder.number, .units = ask->units});
            continue;
        }
        const auto& [key, holder, spent] = get<ReturnQuota>(command);
        changes_.push_back(
            {.key = key, .is_return = true, .number = holder.number, .units = spent});
    }
}

// Only one call runs at a time, since the ledger must get a key's changes in order.
void EdgeLimits::send_changes() {
    const std::size_t count = std::min(changes_.size(), allowance_items_max);
    AllowanceRequest request;
    std::copy_n(changes_.begin(), count, std::back_inserter(request.changes));
    const auto finish = [this, count](const LimitsAnswer* answer) {
        for (std::size_t i = 0; answer && i < count; ++i) {
            purses_.said(changes_.front().key);
            changes_.pop_front();
        }
    };
    send(allowance_call(request), leader_deadline, change_calls_, finish);
}

// A holder must learn when a quota runs low or is charged, so that it returns its units.
void EdgeLimits::poll_balances() {
    const BootTime time = system_boot_clock().now();
    if (poll_calls_ > 0 || time - polled_at_ < balance_poll_interval) return;
    polled_at_ = time;
    // By now, no older answer is on its way.
    std::erase_if(
        heard_, [time](const auto& entry) { return time - entry.second.at > 3 * leader_deadline; });
    std::vector<std::pair<BootTime, KeyId>> oldest;
    for (const KeyId& key : purses_.open_keys()) oldest.emplace_back(heard_[key].at, key);
    if (oldest.empty()) return;
    std::ranges::sort(oldest);
    oldest.resize(std::min(oldest.size(), allowance_items_max));
    AllowanceRequest request;
    for (const auto& [at, key] : oldest) request.balances.push_back(key);
    send(allowance_call(request), allowance_deadline, poll_calls_,
         [](const LimitsAnswer* /*answer*/) {});
}

void EdgeLimits::send(HttpCall call, Duration deadline, std::size_t& running, Answered answered) {
    running += 1;
    auto done = [this, &running, answered = std::move(answered)](const HttpAnswer& response) {
        running -= 1;
        std::optional<LimitsAnswer> answer;
        if (response.status == 200) answer = decode_limits<LimitsAnswer>(response.body);
        if (!answer && !is_failing_ && !is_closed_)
            logger_.warn("limits_unavailable problem={}", log_value(upstream_problem(response)));
        is_failing_ = !answer;
        answered(answer ? &*answer : nullptr);
        if (answer) take_balances(*answer);
        send_waiting();
    };
    calls_.start(std::move(call), deadline, std::move(done));
}

void EdgeLimits::take_balances(const LimitsAnswer& answer) {
    for (const KeyBalance& balance : answer.balances) {
        const KeyEntry* entry = tables_.find_key(balance.key);
        if (!entry) continue;
        const KeyState key = entry->state();
        // The counts of another revision would lose a credit, or the feed would add it again.
        const bool is_same =
            key.revision == balance.revision && key.plan.recounted_seq <= answer.seq;
        const KeyTerms terms = terms_in(tables_, *entry, key);
        const auto raise = [&](std::uint64_t counter, std::uint64_t bits) {
            const RateLimit* rate = rate_with_counter(terms, counter);
            if (rate && is_same) entry->rate_cell(counter).raise(bits, *rate, now());
        };
        raise(0, balance.rate_bits);
        for (const auto& [counter, bits] : balance.further_rates) raise(counter, bits);
        if (!key.quota() && key.named_limits().empty()) continue;
        if (is_watched(key) && answer.seq < tables_.balances().heard_seq()) continue;
        Heard& heard = heard_[key.id];
        if (answer.seq < heard.seq) continue;
        heard = {.seq = answer.seq, .at = system_boot_clock().now(), .holders = balance.holders};
        if (is_same) tables_.restate_use(key.id, balance.use);
        purses_.take_up(key.id, balance.holders);
    }
}

Timestamp EdgeLimits::now() const {
    return std::max(clock_.now(), tables_.ledger_time());
}

}}  // namespace keyledger::http
