#pragma once
// Which messages of one webhook are sent when, and how far it has come. Pure: time is an argument.
//
// New messages go out in the order of their seq. One that fails is set aside, and the next one
// goes. Those aside are retried in rounds, on slots of their own. Once no more fit aside, the
// cursor waits, and the ledger is the queue.

#include "http/notices/attempt.hpp"
#include "ledger/base/time.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

inline constexpr std::size_t messages_under_way_max = 8;
inline constexpr std::size_t retries_under_way_max = 4;  // of those
inline constexpr std::size_t messages_aside_max = 250;
inline constexpr Duration message_retried_for = std::chrono::days(3);

class Deliveries {
public:
    using Time = std::chrono::steady_clock::time_point;

    // Not delivered yet.
    struct Message {
        // `held`: it failed, and there was no room aside.
        enum class Place : std::uint8_t { first_attempt, held, aside };
        Place place = Place::first_attempt;
        Timestamp happened_at{};
        bool is_under_way = false;
        std::uint32_t attempts = 0;  // by this leader
        std::optional<Attempt> last{};
        Time tried_at{}, failing_since{};
    };

    // Continues behind `cursor`. `aside` has the times of those events, by seq; they are retried at
    // once.
    Deliveries(std::uint64_t cursor, const std::map<std::uint64_t, Timestamp>& aside, Time now);

    // All events up to this one were looked at.
    std::uint64_t read() const { return read_; }
    bool takes_new() const;
    // No event up to `seq` is a new message.
    void pass(std::uint64_t seq);
    // The next new message is under way.
    void begin(std::uint64_t seq, Timestamp happened_at);

    // What else is to be sent now; it counts as under way. A ping tells a broken endpoint from bad
    // messages.
    struct Retry {
        bool is_ping = false;
        std::uint64_t seq = 0;
    };
    std::optional<Retry> take_retry(Time now);

    void end(std::uint64_t seq, const Attempt& attempt, Time now);
    void end_ping(bool is_delivered);
    // A retry whose event no longer exists.
    void give_up(std::uint64_t seq);
    // The endpoint may work again: the next round begins now.
    void retry_now(Time now);

    // Every message up to this event was delivered, set aside or given up.
    std::uint64_t cursor() const;
    std::vector<std::uint64_t> aside() const;
    const std::map<std::uint64_t, Message>& undelivered() const { return messages_; }
    // New messages wait, because so many are aside.
    bool is_blocked() const { return held_ > 0; }
    std::size_t under_way() const { return new_under_way_ + retries_under_way_; }
    // Since the last call.
    std::vector<std::uint64_t> take_given_up();

private:
    struct Round {
        std::deque<std::uint64_t> waiting;
        std::size_t failures = 0;
        bool has_reached = false;  // something got through: the endpoint works
        bool has_pinged = false;
    };
    using Messages = std::map<std::uint64_t, Message>;

    void begin_round();
    void end_round(Time now);
    void set_aside(Message& message, Time now);
    void forget(Messages::iterator message);
    void move_held_aside();

    std::uint64_t read_;
    Messages messages_;
    std::size_t new_under_way_ = 0, retries_under_way_ = 0;
    std::size_t aside_ = 0, held_ = 0;
    std::optional<Round> round_;
    std::optional<Time> next_round_;
    std::size_t rounds_ = 0;  // since a message last failed for the first time
    std::vector<std::uint64_t> given_up_;
};

}}  // namespace keyledger::http
