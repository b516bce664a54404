#pragma once
// Finds the statements that a request asks for, a few at a time, in constant memory.

#include "projections/statements/open_books.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

struct StatementQuestion {
    // `all` needs a customer, and `ended_after` takes none.
    enum class Kind : std::uint8_t { last, at_time, on_date, ended_after, all };
    std::string workspace{};
    std::optional<KeyId> customer{};
    Kind kind = Kind::last;
    Timestamp time{};  // of a date: its midnight in UTC
    Timestamp now{};
};

struct FoundStatement {
    KeyId customer{};
    std::string owner{}, name{};
    Statement statement{};
    std::vector<StatementGap> gaps{};
    bool is_final = false;
};

// Whether the leader is about to make a statement final that the question may concern.
bool has_due_statement(const OpenBooks::View& books, const StatementQuestion& question);

// The log and the tables outlive it. Functions that return a bool return false if a row is damaged.
class StatementSearch {
public:
    StatementSearch(const EventLog& log, const Tables& tables, StatementQuestion question,
                    const OpenBooks::View& books);

    bool go_on(const OpenBooks::View& books);
    // What the last go_on() has found.
    const std::vector<FoundStatement>& found() const { return found_; }
    bool is_finished() const { return is_finished_; }
    // Where the next question of the kind `ended_after` continues.
    Timestamp ended_until() const { return ended_until_; }

private:
    bool find_ended(const OpenBooks::View& books);
    bool find_all(const OpenBooks::View& books);
    bool find_period(const OpenBooks::View& books, const CustomerBook& kept);
    bool ends_too_early(const Statement& statement) const;
    bool begins_too_late(const Statement& statement) const;
    bool read_customer(const KeyId& id);
    CustomerBook book_now(const CustomerBook& kept);
    void add(const OpenBooks::View& books, PostedStatement posted);

    const EventLog& log_;
    const Tables& tables_;
    const StatementQuestion question_;
    const Timestamp ended_until_;
    std::size_t next_place_ = 0;
    std::optional<StatementEnd> next_end_;
    bool is_finished_ = false;
    KeyState customer_;
    std::vector<FoundStatement> found_;
};

}}  // namespace keyledger::projections
