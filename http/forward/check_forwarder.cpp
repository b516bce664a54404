#include "http/forward/check_forwarder.hpp"

#include "ledger/base/random.hpp"
#include "ledger/decide/decide_uses.hpp"
#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/logger.h>

#include <algorithm>
#include <iterator>
#include <mutex>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::size_t check_lanes = 256;
constexpr std::size_t awaited_batches_max = 32;
// The gateway recipes give up after 800 ms.
constexpr Duration fallback_after{500};
constexpr Duration forwarder_tick{25};
constexpr Duration first_undecided_pause{5};
constexpr Duration unawaited_batch_pause{250};
constexpr Duration unsettled_saved_every = std::chrono::seconds(1);
constexpr Duration settling_time_max = std::chrono::seconds(2);

}  // namespace

// What other threads hand in. A PendingCharge may outlive the forwarder, and so shares this.
struct CheckForwarder::Inbox : std::enable_shared_from_this<Inbox> {
    struct Handed {
        std::shared_ptr<CheckList> list;
        Steady::time_point time;
    };

    // Returns false if the forwarder has stopped.
    bool add(const std::shared_ptr<CheckList>& list) {
        const std::scoped_lock lock(mutex);
        if (!owner) return false;
        checks.push_back({list, Steady::now()});
        if (list->uses.size() < quiet_for)
            quiet_for -= list->uses.size();
        else
            wake();
        return true;
    }
    void add(const OwedRefund& refund) {
        const std::scoped_lock lock(mutex);
        if (!owner) return;
        withdrawals.push_back(refund);
        wake();
    }

    void wake() {
        if (std::exchange(is_woken, true)) return;
        asio::post(owner->executor_, [self = shared_from_this()] {
            if (self->owner) self->owner->work();
        });
    }

    void close() {
        const std::scoped_lock lock(mutex);
        owner = nullptr;
    }

    std::mutex mutex;
    CheckForwarder* owner = nullptr;
    std::vector<Handed> checks;
    std::vector<OwedRefund> withdrawals;
    // Fewer checks than this would only wait for a running batch, whose end empties the inbox. So
    // they don't wake the forwarder, which would cost each of them two switches between threads.
    std::size_t quiet_for = 0;
    bool is_woken = false;
};

bool CheckForwarder::Flight::is_awaited() const {
    return std::ranges::any_of(waiters, [](const Waiter& one) { return one.list != nullptr; });
}

CheckForwarder::CheckForwarder(asio::any_io_executor executor, LeaderRoute& route,
                               Duration patience, spdlog::logger& logger)
    : executor_(std::move(executor)),
      route_(route),
      patience_(patience),
      logger_(logger),
      inbox_(std::make_shared<Inbox>()) {
    inbox_->owner = this;
    system_random().fill(sender_);
}

CheckForwarder::~CheckForwarder() {
    if (!is_stopped_) inbox_->close();
}

void CheckForwarder::resume(const std::string& directory) {
    const UnsettledChecks saved = file_.open(directory);
    std::ranges::copy(saved.refunds, std::back_inserter(withdrawals_));
    for (const AbandonedBatch& batch : saved.batches) {
        if (flights_.size() == check_lanes) {
            logger_.warn("checks_not_settled count={}", batch.slots.size());
            continue;
        }
        Flight& flight = new_flight();
        flight.batch.sender = batch.sender;
        flight.batch.tag.number = batch.number;
        flight.batch.is_repeat = true;
        flight.batch.uses.resize(batch.slots.size());
        for (const auto& slot : batch.slots) flight.waiters.push_back({nullptr, 0, {}, slot});
        spawn(fly(flight));
    }
    if (file_.may_exist() && !std::exchange(is_watching_, true)) spawn(watch());
}

std::shared_ptr<CheckList> CheckForwarder::commit(std::vector<UseKey> uses) {
    auto list = std::make_shared<CheckList>(std::move(uses));
    if (!inbox_->add(list)) list->refuse(Unavailable::stopping);
    return list;
}

asio::awaitable<void> CheckForwarder::stop() {
    const Steady::time_point end = Steady::now() + settling_time_max;
    work();
    while (!flights_.empty() && !route_.is_cut_off() && Steady::now() < end)
        co_await sleep(forwarder_tick);
    inbox_->close();
    is_stopped_ = true;
    work();
    for (auto& [lane, flight] : flights_) refuse(flight);
    const UnsettledChecks left = unsettled();
    replies_.send();
    route_.interrupt();
    while (file_.is_writing()) co_await sleep(Duration(1));
    file_.save(left);
    while (file_.is_writing()) co_await sleep(Duration(1));
    if (file_.is_failing()) logger_.warn("checks_not_settled count={}", left.count());
}

asio::awaitable<void> CheckForwarder::join() {
    while (tasks_ > 0) co_await sleep(Duration(1));
}

void CheckForwarder::empty_inbox() {
    std::vector<Inbox::Handed> lists;
    {
        const std::scoped_lock lock(inbox_->mutex);
        lists.swap(inbox_->checks);
        std::ranges::copy(inbox_->withdrawals, std::back_inserter(withdrawals_));
        inbox_->withdrawals.clear();
        inbox_->quiet_for = 0;
        inbox_->is_woken = false;
    }
    for (const auto& [list, time] : lists) {
        for (std::size_t i = 0; i < list->uses.size(); ++i) {
            const UseKey& use = list->uses[i];
            queue_.push_back({list, i, time + (use.has_fallback ? fallback_after : patience_)});
            if (use.idempotency) queue_.back().slot = use.idempotency->slot;
        }
    }
}

void CheckForwarder::work() {
    empty_inbox();
    if (is_stopped_ || route_.is_cut_off()) {
        for (Waiter& waiter : queue_) refuse(waiter);
        queue_.clear();
    }
    replies_.send();
    if (is_stopped_) return;
    launch_withdrawals();
    const std::size_t quiet_for = launch_checks();
    if (flights_.empty()) return;
    if (!std::exchange(is_watching_, true)) spawn(watch());
    if (route_.is_cut_off()) return;  // new checks are refused at once
    const std::scoped_lock lock(inbox_->mutex);
    inbox_->quiet_for = quiet_for;
}

std::size_t CheckForwarder::launch_checks() {
    auto awaited = static_cast<std::size_t>(std::ranges::count_if(flights_, [](const auto& lane) {
        return !lane.second.is_resting && lane.second.is_awaited();
    }));
    // What doesn't fit into one batch follows at once, so that it shares the commit.
    const bool sends_all = awaited < route_.batches_wanted();
    for (; !queue_.empty() && flights_.size() < check_lanes; ++awaited) {
        if (awaited >= awaited_batches_max || (!sends_all && queue_.size() < batch_checks_max))
            break;
        Flight& flight = new_flight();
        const std::size_t count = std::min(queue_.size(), batch_checks_max);
        flight.batch.uses.reserve(count);
        flight.waiters.reserve(count);
        for (std::size_t bytes = 0; flight.waiters.size() < count; queue_.pop_front()) {
            Waiter& waiter = queue_.front();
            UseKey& use = waiter.list->uses[waiter.position];
            bytes += stored_bytes_max(use) + use.origin.size();
            if (bytes > use_rows_bytes_max && !flight.waiters.empty()) break;
            flight.batch.uses.emplace_back(std::move(use));
            flight.waiters.push_back(std::move(waiter));
        }
        spawn(fly(flight));
    }
    if (awaited < route_.batches_wanted()) return 0;
    return batch_checks_max - std::min(queue_.size(), batch_checks_max);
}

// They travel apart from checks, since their sender may be an earlier run.
void CheckForwarder::launch_withdrawals() {
    if (withdrawals_.empty() || is_withdrawing_ || flights_.size() == check_lanes) return;
    is_withdrawing_ = true;
    Flight& flight = new_flight();
    std::vector<Withdrawal>& taken = flight.batch.withdrawals;
    flight.batch.sender = withdrawals_.front().sender;
    for (; !withdrawals_.empty() && taken.size() < batch_checks_max; withdrawals_.pop_front()) {
        if (withdrawals_.front().sender != flight.batch.sender) break;
        taken.push_back(withdrawals_.front().check);
    }
    spawn(fly(flight));
}

CheckForwarder::Flight& CheckForwarder::new_flight() {
    std::uint8_t lane = 0;
    while (flights_.contains(lane)) ++lane;
    Flight& flight = flights_[lane];
    flight.batch = {.sender = sender_, .tag = {lane, ++batches_}};
    return flight;
}

// A batch that may have arrived keeps its lane until a leader has said what became of it.
asio::awaitable<void> CheckForwarder::fly(Flight& flight) {
    CheckBatch& batch = flight.batch;
    while (!is_stopped_ && (flight.is_awaited() || batch.is_repeat || batch.uses.empty())) {
        for (std::size_t i = 0; i < batch.uses.size(); ++i)
            if (!flight.waiters[i].list) batch.uses[i].reset();
        Submitted result = Unavailable::not_leading;
        if (flight.is_awaited() || !route_.is_cut_off())
            result = co_await route_.send(batch, flight.is_sent);
        flight.is_sent = false;
        auto* receipt = std::get_if<Receipt>(&result);
        if (receipt && receipt->checks.verdicts.size() == batch.uses.size()) {
            if (settle(flight, *receipt)) break;
            flight.is_resting = true;
            work();
            // The first retry needs no pause: these checks may only not have fitted into the event.
            // Most next plans start within milliseconds, so the pauses after it are short.
            const int tries =
                std::ranges::max_element(flight.waiters, {}, &Waiter::undecided)->undecided;
            const auto pause = std::min(2 * forwarder_tick, (tries - 1) * first_undecided_pause);
            // Resting batches must leave lanes for the other checks.
            if (flights_.size() < check_lanes / 2) co_await sleep(pause);
            break;
        }
        const auto* why = std::get_if<Unavailable>(&result);
        if (!why || *why == Unavailable::outcome_unknown)
            batch.is_repeat = true;
        else if (*why != Unavailable::not_leading || route_.is_cut_off())
            refuse(flight);
        replies_.send();
        if (is_stopped_) break;
        // Batches that no leader settles must not take the last lanes from new checks.
        if (batch.is_repeat && !batch.uses.empty() && !flight.is_awaited() &&
            flights_.size() > check_lanes - awaited_batches_max) {
            logger_.warn("checks_not_settled count={}", batch.uses.size());
            break;
        }
        co_await sleep(flight.is_awaited() ? forwarder_tick : unawaited_batch_pause);
    }
    for (std::size_t i = batch.uses.size(); i-- > 0;) {
        Waiter& waiter = flight.waiters[i];
        if (!waiter.list) continue;
        waiter.list->uses[waiter.position] = std::move(*batch.uses[i]);
        queue_.push_front(std::move(waiter));
    }
    if (batch.uses.empty()) is_withdrawing_ = false;
    const std::uint8_t lane = batch.tag.lane;
    flights_.erase(lane);
    work();
}

PendingCharge CheckForwarder::charge_of(const Flight& flight, std::size_t position,
                                        const BatchVerdicts& all) {
    const EdgeVerdict& verdict = all.verdicts[position];
    const std::optional<Digest>& slot = flight.waiters[position].slot;
    // An earlier copy may have claimed a charge, which the verdict doesn't tell.
    const bool may_claim =
        slot && (flight.batch.is_repeat || verdict.kind == VerdictKind::replayed);
    if (!verdict.is_charged() && !may_claim) return {};
    const Withdrawal check{flight.batch.tag, all.event, static_cast<std::uint8_t>(position), slot};
    const OwedRefund refund{flight.batch.sender, check};
    return PendingCharge([inbox = inbox_, refund] { inbox->add(refund); });
}

// Returns false if some checks must go into another batch.
bool CheckForwarder::settle(Flight& flight, Receipt& receipt) {
    for (std::size_t i = 0; i < flight.waiters.size(); ++i) {
        EdgeVerdict& verdict = receipt.checks.verdicts[i];
        Waiter& waiter = flight.waiters[i];
        PendingCharge charge = charge_of(flight, i, receipt.checks);
        if (verdict.kind == VerdictKind::undecided) {
            // The leader may be starting the customer's next plan, so only the deadline counts.
            waiter.may_be_charged |= static_cast<bool>(charge);
            ++waiter.undecided;
            continue;
        }
        answer(waiter, {std::move(verdict), receipt.seq, std::move(charge)});
    }
    flight.batch.is_repeat = false;
    replies_.send();
    return !flight.is_awaited();
}

// A charge that nobody waits for any more is withdrawn here.
void CheckForwarder::answer(Waiter& waiter, CommittedUse committed) {
    committed.position = waiter.position;
    if (waiter.list) waiter.list->add(std::move(committed), replies_);
    waiter.list.reset();
}

void CheckForwarder::refuse(Waiter& waiter) {
    answer(waiter,
           {waiter.may_be_charged ? Unavailable::outcome_unknown : Unavailable::not_leading});
}

void CheckForwarder::refuse(Flight& flight) {
    for (Waiter& waiter : flight.waiters) {
        waiter.may_be_charged |= flight.is_sent || flight.batch.is_repeat;
        refuse(waiter);
    }
}

void CheckForwarder::refuse_hopeless() {
    const auto is_over = [now = Steady::now()](const Waiter& waiter) {
        return waiter.list && (now >= waiter.deadline || waiter.list->is_abandoned());
    };
    for (Waiter& waiter : queue_)
        if (is_over(waiter)) refuse(waiter);
    std::erase_if(queue_, [](const Waiter& waiter) { return !waiter.list; });
    for (auto& [lane, flight] : flights_) {
        const bool may_have_arrived = flight.is_sent || flight.batch.is_repeat;
        if (!may_have_arrived && route_.is_cut_off()) refuse(flight);
        for (Waiter& waiter : flight.waiters) {
            if (!is_over(waiter)) continue;
            waiter.may_be_charged |= may_have_arrived;
            refuse(waiter);
        }
    }
}

UnsettledChecks CheckForwarder::unsettled() const {
    UnsettledChecks checks;
    checks.refunds.assign(withdrawals_.begin(), withdrawals_.end());
    for (const auto& [lane, flight] : flights_) {
        const CheckBatch& batch = flight.batch;
        for (const Withdrawal& check : batch.withdrawals)
            checks.refunds.push_back({batch.sender, check});
        const bool may_have_arrived = flight.is_sent || batch.is_repeat;
        if (batch.uses.empty() || !may_have_arrived || flight.is_awaited()) continue;
        checks.batches.push_back({batch.sender, batch.tag.number});
        for (const Waiter& one : flight.waiters) checks.batches.back().slots.push_back(one.slot);
    }
    return checks;
}

asio::awaitable<void> CheckForwarder::watch() {
    Steady::time_point saved_at = Steady::now();
    while (!is_stopped_ && (!flights_.empty() || file_.may_exist())) {
        co_await sleep(forwarder_tick);
        refuse_hopeless();
        work();
        if (is_stopped_ || Steady::now() < saved_at + unsettled_saved_every) continue;
        file_.save(unsettled());
        saved_at = Steady::now();
    }
    is_watching_ = false;
}

// The task begins later, so that it can't change what its caller is working on.
void CheckForwarder::spawn(asio::awaitable<void> task) {
    ++tasks_;
    asio::post(executor_, [this, task = std::move(task)]() mutable {
        asio::co_spawn(executor_, std::move(task), [this](const std::exception_ptr& thrown) {
            rethrow(thrown);
            --tasks_;
        });
    });
}

asio::awaitable<void> CheckForwarder::sleep(Duration time) {
    asio::steady_timer timer(executor_, time);
    co_await timer.async_wait(as_tuple);
}

}}  // namespace keyledger::http
