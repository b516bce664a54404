#include "http/notices/deliveries.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

using MessagePlace = Deliveries::Message::Place;

// The last one repeats.
constexpr std::array<Duration, 4> round_delays{std::chrono::seconds(5), std::chrono::minutes(1),
                                               std::chrono::minutes(10), std::chrono::minutes(15)};
constexpr std::size_t failures_before_ping = 8;
// Every so many messages, the one that has waited longest goes first, so that no lane starves.
constexpr std::size_t fair_turn_every = 4;
constexpr Duration receiver_pause_min = std::chrono::seconds(1);

constexpr Duration gone_delay_min = std::chrono::seconds(1);

Duration doubled_delay(Duration first, std::size_t times) {
    const int factor = 1 << std::min<std::size_t>(times, 10);
    return std::min(first * factor, round_delays.back());
}

}  // namespace

Deliveries::Deliveries(std::uint64_t cursor, Messages aside, Time now, Jitter jitter)
    : jitter_(std::move(jitter)), messages_(std::move(aside)), is_probing_(!messages_.empty()) {
    for (Lane& lane : lanes_.all) lane.read = cursor;
    for (auto& [seq, message] : messages_) {
        message.place = MessagePlace::aside;
        message.failing_since = now;
        ++lanes_[message.lane].aside;
    }
    if (!messages_.empty()) next_round_ = now;
}

void Deliveries::pass(NoticeLane lane, std::uint64_t seq) {
    lanes_[lane].read = std::max(read(lane), seq);
}

std::optional<NoticeLane> Deliveries::next_lane(const PerLane<bool>& waiting, Time now) const {
    const bool is_fair_turn = (begun_ + 1) % fair_turn_every == 0;
    std::optional<NoticeLane> next;
    for (const NoticeLane lane : notice_lanes) {
        if (!waiting[lane] || lanes_[lane].held > 0 || !has_slot(lane, now)) continue;
        if (gone_ && now < gone_->lanes[lane].until) continue;
        if (!next || (is_fair_turn && read(lane) < read(*next))) next = lane;
    }
    return next;
}

// One slot is kept for more urgent lanes, which then needn't wait for a slow response.
bool Deliveries::has_slot(NoticeLane lane, Time now) const {
    if (now < paused_until_) return false;
    if (under_way() >= (is_probing_ || gone_ ? 1 : messages_under_way_max)) return false;
    if (lane == NoticeLane::status) return true;
    if (lane == NoticeLane::access && lanes_[lane].under_way == 0) return true;
    return under_way_from(NoticeLane::access) + 1 < messages_under_way_max;
}

std::size_t Deliveries::under_way_from(NoticeLane first) const {
    std::size_t count = retries_under_way_;
    for (const NoticeLane lane : notice_lanes)
        if (lane >= first) count += lanes_[lane].under_way;
    return count;
}

void Deliveries::begin(NoticeLane lane, std::uint64_t seq, Timestamp happened_at) {
    assert(seq > read(lane) && !messages_.contains(seq));
    lanes_[lane].read = seq;
    messages_[seq] = {.lane = lane, .happened_at = happened_at, .is_under_way = true};
    ++lanes_[lane].under_way;
    ++begun_;
    if (gone_) ++gone_->lanes[lane].tries;
}

// A gone endpoint still gets a rare retry, or its last message would depend on a new one.
// In a blocked lane no new message can try, so the retries take its place.
bool Deliveries::may_retry(Time now) const {
    if (now < paused_until_) return false;
    if (!gone_) return true;
    const Duration delay =
        is_blocked() ? doubled_delay(gone_delay_min, gone_->retries) : round_delays.back();
    return now >= gone_->retried_at + delay;
}

void Deliveries::count_retry(Time now) {
    ++retries_under_way_;
    if (!gone_) return;
    ++gone_->retries;
    gone_->retried_at = now;
}

std::optional<Deliveries::Retry> Deliveries::take_retry(Time now) {
    if (!may_retry(now)) return {};
    if (!round_ && next_round_ && *next_round_ <= now) begin_round();
    if (!round_) return {};
    Round& round = *round_;
    const bool has_room =
        retries_under_way_ < retries_under_way_max && has_slot(NoticeLane::routine, now);
    const bool is_in_doubt =
        !round.has_reached && round.failures + retries_under_way_ >= failures_before_ping;
    if (!round.waiting.empty() && !is_in_doubt) {
        if (!has_room) return {};
        const std::uint64_t seq = take_waiting(round);
        messages_.at(seq).is_under_way = true;
        count_retry(now);
        return Retry{.is_ping = false, .seq = seq};
    }
    if (retries_under_way_ > 0) return {};
    // Not every round ends with a ping: an endpoint that takes every second call would take all
    // the pings, and never the message.
    const bool needs_ping = !round.waiting.empty() || rounds_ % 2 == 0;
    if (round.has_reached || round.has_pinged || round.failures == 0 || !needs_ping) {
        end_round(now);
        return {};
    }
    if (!has_room) return {};
    round.has_pinged = true;
    count_retry(now);
    return Retry{.is_ping = true, .seq = 0};
}

std::uint64_t Deliveries::take_waiting(Round& round) {
    const auto lane_of = [this](std::uint64_t seq) { return messages_.at(seq).lane; };
    const auto next = ++retried_ % fair_turn_every == 0
                          ? round.waiting.begin()
                          : std::ranges::min_element(round.waiting, {}, lane_of);
    const std::uint64_t seq = *next;
    round.waiting.erase(next);
    return seq;
}

// Held messages first, because new ones wait for them; then the longest untried.
void Deliveries::begin_round() {
    next_round_.reset();
    std::deque<std::uint64_t> waiting;
    for (const auto& [seq, message] : messages_)
        if (!message.is_under_way) waiting.push_back(seq);
    std::ranges::stable_sort(waiting, {}, [this](std::uint64_t seq) {
        const Message& message = messages_.at(seq);
        return std::tuple(message.place, message.tried_at);
    });
    round_ = Round{.waiting = std::move(waiting)};
    ++rounds_;
}

void Deliveries::end_round(Time now) {
    const bool has_reached = round_->has_reached && !gone_;
    const bool is_outage = !has_reached && round_->has_pinged;
    round_.reset();
    std::vector<std::uint64_t> hopeless;
    for (auto& [seq, message] : messages_) {
        // An outage doesn't count against a message.
        if (is_outage) message.failing_since = now;
        if (has_reached && message.place == MessagePlace::aside &&
            now - message.failing_since >= message_retried_for)
            hopeless.push_back(seq);
    }
    for (const std::uint64_t seq : hopeless) give_up(seq);
    if (!has_failed_messages()) {
        next_round_.reset();
    } else if (!next_round_) {
        next_round_ = now + with_jitter(round_delays[std::min(rounds_, round_delays.size() - 1)]);
    }
}

void Deliveries::end(std::uint64_t seq, const Attempt& attempt, Time now) {
    const auto found = messages_.find(seq);
    assert(found != messages_.end() && found->second.is_under_way);
    Message& message = found->second;
    const bool is_retry = message.place != MessagePlace::first_attempt;
    if (round_) {
        round_->has_reached |= attempt.is_delivered();
        round_->failures += is_retry && !attempt.is_delivered() ? 1U : 0U;
    }
    --(is_retry ? retries_under_way_ : lanes_[message.lane].under_way);
    message.is_under_way = false;
    // Retries get through: the others needn't wait long.
    if (is_retry && attempt.is_delivered()) rounds_ = 0;
    if (attempt.is_delivered()) {
        forget(found);
    } else {
        // An endpoint that has come back and repeats its 410 refuses only this message.
        if (attempt.says_gone() && !(message.last && message.last->says_gone())) set_gone(now);
        if (!is_retry) back_off(message.lane, now);
        message.attempts += 1;
        message.last = attempt;
        message.tried_at = now;
        if (!is_retry) set_aside(message, now);
    }
    heed(attempt, now);
}

void Deliveries::end_ping(const Attempt& attempt, Time now) {
    assert(retries_under_way_ > 0);
    --retries_under_way_;
    if (round_) round_->has_reached |= attempt.is_delivered();
    if (attempt.says_gone()) set_gone(now);
    heed(attempt, now);
}

void Deliveries::set_gone(Time now) {
    if (!gone_) gone_ = Gone{.since = now, .retried_at = now};
}

// The first message after the 410 goes at once, since the endpoint may have refused just one.
// Revocations never wait: they go one at a time, and stop when no more fit aside.
void Deliveries::back_off(NoticeLane lane, Time now) {
    if (!gone_ || lane == NoticeLane::status) return;
    BackOff& wait = gone_->lanes[lane];
    if (wait.tries == 0) return;
    wait.until = now + with_jitter(doubled_delay(gone_delay_min, wait.tries - 1));
}

// The time without an endpoint doesn't count against a message. The time before it does, or refused
// messages would never be given up, and would block their lane.
void Deliveries::end_gone(Time now) {
    if (!gone_) return;
    const auto lasted = now - gone_->since;
    gone_.reset();
    for (auto& [seq, message] : messages_)
        message.failing_since = std::min(now, message.failing_since + lasted);
    rounds_ = 0;
    if (has_failed_messages()) next_round_ = now;
}

void Deliveries::heed(const Attempt& attempt, Time now) {
    if (attempt.is_delivered()) end_gone(now);
    // A response that arrives during a pause answers a request from before it.
    const bool is_paused = now < paused_until_;
    if (!is_paused) {
        is_probing_ = attempt.asks_for_pause();
        pauses_ = is_probing_ ? pauses_ + 1 : 0;
    }
    if (!attempt.asks_for_pause()) return;
    const Duration asked =
        attempt.retry_after.value_or(doubled_delay(round_delays.front(), pauses_ - 1));
    const Duration pause = with_jitter(std::clamp(asked, receiver_pause_min, receiver_pause_max));
    const Time from = std::max(paused_until_, now);
    paused_until_ = std::max(from, now + std::min(pause, receiver_pause_max));
    // A pause doesn't count against a message, and its round gives none up.
    for (auto& [seq, message] : messages_) message.failing_since += paused_until_ - from;
    round_.reset();
    rounds_ = 0;
    next_round_ = paused_until_;
}

// Senders that failed at the same moment should not all come back at the same moment.
Duration Deliveries::with_jitter(Duration delay) const {
    return delay + jitter_(delay / 5);
}

void Deliveries::set_aside(Message& message, Time now) {
    message.place = MessagePlace::held;
    message.failing_since = now;
    ++lanes_[message.lane].held;
    move_held_aside(message.lane);
    rounds_ = 0;
    next_round_ =
        std::min(next_round_.value_or(Time::max()), now + with_jitter(round_delays.front()));
}

void Deliveries::give_up(std::uint64_t seq) {
    const auto found = messages_.find(seq);
    assert(found != messages_.end() && found->second.place != MessagePlace::first_attempt);
    if (found->second.is_under_way) --retries_under_way_;
    given_up_.push_back(seq);
    forget(found);
}

void Deliveries::put_off(std::uint64_t seq, Time now) {
    Message& message = messages_.at(seq);
    assert(message.is_under_way && message.place != MessagePlace::first_attempt);
    --retries_under_way_;
    message.is_under_way = false;
    // The receiver hasn't refused it, so this time doesn't count against it.
    message.failing_since = now;
}

void Deliveries::forget(Messages::iterator message) {
    const NoticeLane lane = message->second.lane;
    if (message->second.place == MessagePlace::aside) --lanes_[lane].aside;
    if (message->second.place == MessagePlace::held) --lanes_[lane].held;
    messages_.erase(message);
    move_held_aside(lane);
}

void Deliveries::move_held_aside(NoticeLane lane) {
    Lane& counts = lanes_[lane];
    for (auto& [seq, message] : messages_) {
        if (counts.held == 0 || counts.aside >= messages_aside_max) return;
        if (message.lane != lane || message.place != MessagePlace::held) continue;
        message.place = MessagePlace::aside;
        --counts.held;
        ++counts.aside;
    }
}

void Deliveries::retry_now(Time now) {
    if (gone_) round_.reset();
    end_gone(now);
    paused_until_ = {};
    if (has_failed_messages()) next_round_ = now;
}

bool Deliveries::has_failed_messages() const {
    return std::ranges::any_of(lanes_.all, [](const Lane& lane) { return lane.aside > 0; });
}

bool Deliveries::is_blocked() const {
    return std::ranges::any_of(lanes_.all, [](const Lane& lane) { return lane.held > 0; });
}

std::uint64_t Deliveries::cursor() const {
    const std::uint64_t slowest = std::ranges::min(lanes_.all, {}, &Lane::read).read;
    for (const auto& [seq, message] : messages_)
        if (message.place != MessagePlace::aside) return std::min(seq - 1, slowest);
    return slowest;
}

// Those behind the cursor are left out: the next leader reads them again anyway.
std::vector<std::uint64_t> Deliveries::aside() const {
    std::vector<std::uint64_t> seqs;
    const std::uint64_t last = cursor();
    for (const auto& [seq, message] : messages_) {
        if (seq > last) break;
        seqs.push_back(seq);
    }
    return seqs;
}

std::vector<std::uint64_t> Deliveries::take_given_up() {
    return std::exchange(given_up_, {});
}

}}  // namespace keyledger::http
