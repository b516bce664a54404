#pragma once
// Builds the customers' books from their saved copies and the events since.

#include "projections/history/history.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/statements/book_shelf.hpp"
#include "projections/statements/statement_gaps.hpp"
#include "projections/tables/tables.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace keyledger { inline namespace projections {

// One thread at a time. The arguments outlive it. Functions that return a bool return false if the
// ledger is damaged.
class BookFeed {
public:
    // `needed_from` is that of BookMarks.
    BookFeed(const EventLog& log, const Tables& tables, std::uint64_t needed_from);

    // Reads some more of the events before `until`, which the tables have applied.
    bool read_on(std::uint64_t until);

    struct Position {
        std::uint64_t end = 0;  // the first unread event
        Timestamp time{};       // no unread event is earlier
        std::uint64_t needed_from = 0;
        std::uint64_t unsaved_work = 0;  // what a start would read again, in rows
        std::uint64_t customers = 0;
    };
    const Position& position() const { return position_; }
    using Shelves = std::map<std::string, BookShelf, std::less<>>;  // by workspace
    Shelves& shelves() { return shelves_; }
    const StatementGaps& gaps() const { return gaps_; }

private:
    bool take_customer(const NewCustomer& customer, std::uint64_t until);
    bool take_event(const Event& event);
    bool take_removal(const Envelope& envelope, const DetailsRemoved& removed);
    bool take_split_format(const Envelope& envelope);
    bool take_use(const Envelope& envelope, const UseRow& row, CustomerBook& book);
    bool take(const Envelope& envelope, const KeysUsed& used);
    bool take(const Envelope& envelope, const KeyCredited& credited);
    bool take(const Envelope& envelope, const KeyChanged& changed);
    bool take(const Envelope& envelope, const PlanSet& set);
    bool take(const Envelope& envelope, const StatementsPosted& posted);
    bool take_terms(const Envelope& envelope, const KeyId& customer,
                    std::optional<Timestamp> effective_at);
    // With the plan that it had then.
    std::optional<KeyState> customer_after(const KeyId& id, std::uint64_t seq);
    bool rewind_customer(KeyState& state, std::uint64_t seq);

    const Tables& tables_;
    const History history_;
    IndexCursor events_;
    Position position_;
    Shelves shelves_;
    StatementGaps gaps_;
    std::map<KeyId, Plan> past_plans_;  // by plan_id(), as of the event that is being read
    // Of customers with many changes still to be read, so that each doesn't replay all before it.
    std::map<KeyId, KeyState> past_customers_;
    std::uint64_t split_seq_ = no_end;  // see split_format_seq()
};

}}  // namespace keyledger::projections
