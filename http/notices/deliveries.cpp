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

}  // namespace

Deliveries::Deliveries(std::uint64_t cursor, const std::map<std::uint64_t, Timestamp>& aside,
                       Time now)
    : read_(cursor), aside_(aside.size()) {
    for (const auto& [seq, time] : aside)
        messages_[seq] = {.place = MessagePlace::aside, .happened_at = time, .failing_since = now};
    if (!aside.empty()) next_round_ = now;
}

bool Deliveries::takes_new() const {
    return held_ == 0 && under_way() < messages_under_way_max;
}

void Deliveries::pass(std::uint64_t seq) {
    read_ = std::max(read_, seq);
}

void Deliveries::begin(std::uint64_t seq, Timestamp happened_at) {
    assert(takes_new() && seq > read_ && !messages_.contains(seq));
    read_ = seq;
    messages_[seq] = {.happened_at = happened_at, .is_under_way = true};
    ++new_under_way_;
}

std::optional<Deliveries::Retry> Deliveries::take_retry(Time now) {
    if (!round_ && next_round_ && *next_round_ <= now) begin_round();
    if (!round_) return {};
    Round& round = *round_;
    const bool has_slot =
        retries_under_way_ < retries_under_way_max && under_way() < messages_under_way_max;
    const bool is_in_doubt =
        !round.has_reached && round.failures + retries_under_way_ >= failures_before_ping;
    if (!round.waiting.empty() && !is_in_doubt) {
        if (!has_slot) return {};
        const std::uint64_t seq = round.waiting.front();
        round.waiting.pop_front();
        messages_.at(seq).is_under_way = true;
        ++retries_under_way_;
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
    if (!has_slot) return {};
    round.has_pinged = true;
    ++retries_under_way_;
    return Retry{.is_ping = true, .seq = 0};
}

// Held messages first, because new ones wait for them; then the longest untried.
void Deliveries::begin_round() {
    next_round_.reset();
    std::deque<std::uint64_t> waiting;
    for (const auto& [seq, message] : messages_)
        if (message.place != MessagePlace::first_attempt) waiting.push_back(seq);
    std::ranges::stable_sort(waiting, {}, [this](std::uint64_t seq) {
        const Message& message = messages_.at(seq);
        return std::tuple(message.place, message.tried_at);
    });
    round_ = Round{.waiting = std::move(waiting)};
    ++rounds_;
}

void Deliveries::end_round(Time now) {
    const bool has_reached = round_->has_reached;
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
    if (aside_ + held_ == 0) {
        next_round_.reset();
    } else if (!next_round_) {
        next_round_ = now + round_delays[std::min(rounds_, round_delays.size() - 1)];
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
    --(is_retry ? retries_under_way_ : new_under_way_);
    message.is_under_way = false;
    // Retries get through: the others needn't wait long.
    if (is_retry && attempt.is_delivered()) rounds_ = 0;
    if (attempt.is_delivered()) return forget(found);
    message.attempts += 1;
    message.last = attempt;
    message.tried_at = now;
    if (!is_retry) set_aside(message, now);
}

void Deliveries::end_ping(bool is_delivered) {
    assert(round_ && retries_under_way_ > 0);
    --retries_under_way_;
    if (round_) round_->has_reached |= is_delivered;
}

void Deliveries::set_aside(Message& message, Time now) {
    message.place = MessagePlace::held;
    message.failing_since = now;
    ++held_;
    move_held_aside();
    rounds_ = 0;
    next_round_ = std::min(next_round_.value_or(Time::max()), now + round_delays.front());
}

void Deliveries::give_up(std::uint64_t seq) {
    const auto found = messages_.find(seq);
    assert(found != messages_.end() && found->second.place != MessagePlace::first_attempt);
    if (found->second.is_under_way) --retries_under_way_;
    given_up_.push_back(seq);
    forget(found);
}

void Deliveries::forget(Messages::iterator message) {
    if (message->second.place == MessagePlace::aside) --aside_;
    if (message->second.place == MessagePlace::held) --held_;
    messages_.erase(message);
    move_held_aside();
}

void Deliveries::move_held_aside() {
    for (auto& [seq, message] : messages_) {
        if (held_ == 0 || aside_ >= messages_aside_max) return;
        if (message.place != MessagePlace::held) continue;
        message.place = MessagePlace::aside;
        --held_;
        ++aside_;
    }
}

void Deliveries::retry_now(Time now) {
    if (aside_ + held_ > 0) next_round_ = now;
}

std::uint64_t Deliveries::cursor() const {
    for (const auto& [seq, message] : messages_)
        if (message.place != MessagePlace::aside) return seq - 1;
    return read_;
}

// Those behind the cursor are left out: the next leader reads them again anyway.
std::vector<std::uint64_t> Deliveries::aside() const {
    std::vector<std::uint64_t> seqs;
    for (const auto& [seq, message] : messages_) {
        if (message.place != MessagePlace::aside) break;
        seqs.push_back(seq);
    }
    return seqs;
}

std::vector<std::uint64_t> Deliveries::take_given_up() {
    return std::exchange(given_up_, {});
}

}}  // namespace keyledger::http
