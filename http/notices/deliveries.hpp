#pragma once
// Which messages of one webhook are sent when, and how far it has come. Pure: time is an argument.
//
// In each lane, new messages go out in the order of their seq. One that fails is set aside, and the
// next one goes. Those aside are retried in rounds, on slots of their own. Once no more fit aside,
// the lane waits, and the ledger is the queue. The cursor is that of the slowest lane.
//
// After a 410 the endpoint is gone until it accepts something. Meanwhile one request goes at a
// time, and nothing is given up. Each lane but the most urgent one backs off.

#include "http/notices/attempt.hpp"
#include "ledger/base/time.hpp"
#include "projections/notices/notice_lane.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

inline constexpr std::size_t messages_under_way_max = 8;
inline constexpr std::size_t retries_under_way_max = 4;  // of those
inline constexpr std::size_t messages_aside_max = 250;   // in each lane
inline constexpr Duration receiver_pause_max = std::chrono::hours(1);
inline constexpr Duration message_retried_for = std::chrono::days(3);

class Deliveries {
public:
    using Time = std::chrono::steady_clock::time_point;

    // Not delivered yet.
    struct Message {
        // `held`: it failed, and there was no room aside.
        enum class Place : std::uint8_t { first_attempt, held, aside };
        Place place = Place::first_attempt;
        NoticeLane lane = NoticeLane::routine;
        Timestamp happened_at{};
        bool is_under_way = false;
        std::uint32_t attempts = 0;  // by this leader
        std::optional<Attempt> last{};
        Time tried_at{}, failing_since{};
    };

    using Messages = std::map<std::uint64_t, Message>;
    // Returns a random time between zero and its argument.
    using Jitter = std::function<Duration(Duration)>;

    // Continues behind `cursor`. The messages in `aside` need only a lane and `happened_at`; they
    // are retried at once.
    Deliveries(std::uint64_t cursor, Messages aside, Time now, Jitter jitter);

    // All events up to this one were looked at.
    std::uint64_t read(NoticeLane lane) const { return lanes_[lane].read; }
    // No event up to `seq` is a new message of the lane.
    void pass(NoticeLane lane, std::uint64_t seq);
    // Whose turn it is, of the lanes that have a message `waiting` right behind `read`. Nothing if
    // none may begin now.
    std::optional<NoticeLane> next_lane(const PerLane<bool>& waiting, Time now) const;
    // The lane's next message is under way.
    void begin(NoticeLane lane, std::uint64_t seq, Timestamp happened_at);
    // Retries usually get a free slot first. After every second pause new messages do, or else one
    // message that always causes a pause would stop all others.
    bool prefers_new() const { return pauses_ > 0 && pauses_ % 2 == 0; }

    // What else is to be sent now; it counts as under way. A ping tells a broken endpoint from bad
    // messages.
    struct Retry {
        bool is_ping = false;
        std::uint64_t seq = 0;
    };
    std::optional<Retry> take_retry(Time now);

    void end(std::uint64_t seq, const Attempt& attempt, Time now);
    void end_ping(const Attempt& attempt, Time now);
    // A retry whose event no longer exists.
    void give_up(std::uint64_t seq);
    // A retry whose message can't be read now. It waits for the next round.
    void put_off(std::uint64_t seq, Time now);
    // The endpoint may work again: a pause ends, it is no longer gone, and a round begins now.
    void retry_now(Time now);
    void set_gone(Time now);
    bool is_gone() const { return gone_.has_value(); }
    Time paused_until() const { return paused_until_; }

    // Every message up to this event was delivered, set aside or given up.
    std::uint64_t cursor() const;
    std::vector<std::uint64_t> aside() const;
    const Messages& undelivered() const { return messages_; }
    // New messages of some lane wait, because so many are aside.
    bool is_blocked() const;
    std::size_t under_way() const { return under_way_from(NoticeLane::status); }
    // Since the last call.
    std::vector<std::uint64_t> take_given_up();

private:
    struct Round {
        std::deque<std::uint64_t> waiting;
        std::size_t failures = 0;
        bool has_reached = false;  // something got through: the endpoint works
        bool has_pinged = false;
    };
    struct Lane {
        std::uint64_t read = 0;
        std::size_t under_way = 0;  // first attempts
        std::size_t aside = 0, held = 0;
    };
    struct BackOff {
        std::size_t tries = 0;
        Time until{};
    };
    struct Gone {
        Time since{}, retried_at{};
        std::size_t retries = 0;
        PerLane<BackOff> lanes{};  // of first attempts
    };

    // Counts retries, and first attempts in this lane and the less urgent ones.
    std::size_t under_way_from(NoticeLane first) const;
    bool has_slot(NoticeLane lane, Time now) const;
    bool has_failed_messages() const;
    std::uint64_t take_waiting(Round& round);
    bool may_retry(Time now) const;
    void count_retry(Time now);
    void back_off(NoticeLane lane, Time now);
    void end_gone(Time now);
    void heed(const Attempt& attempt, Time now);
    Duration with_jitter(Duration delay) const;
    void begin_round();
    void end_round(Time now);
    void set_aside(Message& message, Time now);
    void forget(Messages::iterator message);
    void move_held_aside(NoticeLane lane);

    Jitter jitter_;
    PerLane<Lane> lanes_;
    Messages messages_;
    std::size_t retries_under_way_ = 0;
    std::size_t begun_ = 0, retried_ = 0;
    Time paused_until_{};
    std::size_t pauses_ = 0;  // in a row
    bool is_probing_;         // one request goes alone, since it may be answered with a pause
    std::optional<Gone> gone_;
    std::optional<Round> round_;
    std::optional<Time> next_round_;
    std::size_t rounds_ = 0;  // since a message last failed for the first time
    std::vector<std::uint64_t> given_up_;
};

}}  // namespace keyledger::http
