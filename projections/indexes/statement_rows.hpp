#pragma once
// Finds customers, final statements and saved books. The rows are in the family `access`, beside
// those of reviews. Numbers and times in keys are u64be.
//
//   "#c" seq                             ->  customer         the event that made the customer
//   "#s" customer, until                 ->  PostedStatement
//   "#u" workspace, "/", until, customer ->  nothing          for each final statement
//   "#b" customer, seq                   ->  SavedBook
//   "#k" seq                             ->  saved_until      where that is set
//   "#p" seq                             ->  nothing          for each StatementsPosted
//   "#f" seq                             ->  nothing          it can move the ledger to format 6

#include "ledger/log/event_log.hpp"
#include "ledger/rules/event.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

void append_statement_rows(std::vector<Row>& rows, const Event& event);

// According to the events before `end`.
BookMarks stored_book_marks(const EventLog& log, std::uint64_t end);

// The event that has moved the ledger to split_format, or else no_end.
std::uint64_t split_format_seq(const EventLog& log);

struct NewCustomer {
    std::uint64_t seq = 0;
    KeyId id{};
};
std::vector<NewCustomer> new_customers(const EventLog& log, SeqRange range, std::size_t limit);

struct SavedBook {
    std::uint64_t as_of = 0;
    CustomerBook book{};
};
// The newest one before the event `end`; its `as_of` is 0 if there is none. Nothing if it is
// damaged.
std::optional<SavedBook> saved_book(const EventLog& log, const KeyId& customer, std::uint64_t end);

struct PostedStatement {
    std::uint64_t previous_as_of = 0, as_of = 0;
    Statement statement{};
};
struct StatementEnd {
    Timestamp until{};
    KeyId customer{};
    friend auto operator<=>(const StatementEnd&, const StatementEnd&) = default;
};
// These three return nothing if there is no such statement, or if its row is damaged.
std::optional<PostedStatement> statement_ending_at(const EventLog& log, const StatementEnd& end);
std::optional<PostedStatement> statement_ending_after(const EventLog& log, const StatementEnd& end);
std::optional<PostedStatement> statement_ending_by(const EventLog& log, const StatementEnd& end);

// The workspace's final statements from `first` on that end by `last`, in order.
std::vector<StatementEnd> statement_ends(const EventLog& log, std::string_view workspace,
                                         const StatementEnd& first, Timestamp last,
                                         std::size_t limit);

}}  // namespace keyledger::projections
