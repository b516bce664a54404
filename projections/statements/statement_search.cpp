#include "projections/statements/statement_search.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/values/calendar.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/statements/customer_book.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t statements_per_step = 256;

// Moves it out of the book.
PostedStatement open_statement(CustomerBook& book, std::size_t place) {
    return {place == 0 ? book.final_as_of : 0, no_end, std::move(book.open[place])};
}

// As midnight in UTC.
Timestamp statement_date(const Statement& statement, Timestamp time) {
    const auto date = date_in_zone(statement.terms.time_zone, time);
    return date ? std::chrono::sys_days(*date) : std::chrono::floor<std::chrono::days>(time);
}

}  // namespace

bool has_due_statement(const OpenBooks::View& books, const StatementQuestion& question) {
    const Timestamp ended_by = question.now - statement_delay;
    if (!question.customer) return books.shelf.first_end() <= ended_by;
    const CustomerBook* book = books.shelf.find(*question.customer);
    return book && !book->open.empty() && book->open.front().until <= ended_by;
}

StatementSearch::StatementSearch(const EventLog& log, const Tables& tables,
                                 StatementQuestion question, const OpenBooks::View& books)
    : log_(log),
      tables_(tables),
      question_(std::move(question)),
      ended_until_(std::max(question_.time, books.final_until)) {}

bool StatementSearch::go_on(const OpenBooks::View& books) {
    found_.clear();
    if (question_.kind == StatementQuestion::Kind::ended_after) return find_ended(books);
    if (question_.kind == StatementQuestion::Kind::all) return find_all(books);
    if (question_.customer) {
        is_finished_ = true;
        const CustomerBook* book = books.shelf.find(*question_.customer);
        return book && find_period(books, *book);
    }
    const std::size_t end = std::min(books.shelf.size(), next_place_ + statements_per_step);
    is_finished_ = end == books.shelf.size();
    for (; next_place_ < end; ++next_place_)
        if (!find_period(books, books.shelf[next_place_])) return false;
    return true;
}

bool StatementSearch::find_ended(const OpenBooks::View& books) {
    const StatementEnd first = next_end_.value_or(StatementEnd{question_.time + Duration(1), {}});
    std::vector<StatementEnd> ends =
        statement_ends(log_, question_.workspace, first, ended_until_, statements_per_step);
    is_finished_ = ends.size() < statements_per_step;
    if (!is_finished_) {
        next_end_ = ends.back();
        ends.pop_back();
    }
    for (const StatementEnd& end : ends) {
        if (question_.customer && end.customer != *question_.customer) continue;
        std::optional<PostedStatement> posted = statement_ending_at(log_, end);
        if (!posted || !read_customer(end.customer)) return false;
        add(books, *std::move(posted));
    }
    return true;
}

bool StatementSearch::find_all(const OpenBooks::View& books) {
    const CustomerBook* kept = books.shelf.find(*question_.customer);
    if (!kept || !read_customer(kept->customer)) return false;
    if (!next_end_) {
        CustomerBook book = book_now(*kept);
        for (std::size_t place = book.open.size(); place-- > 0;)
            add(books, open_statement(book, place));
        next_end_ = {book.final_until, book.customer};
        is_finished_ = book.final_as_of == 0;
    }
    while (!is_finished_ && found_.size() < statements_per_step) {
        std::optional<PostedStatement> posted = statement_ending_by(log_, *next_end_);
        if (!posted) return false;
        next_end_->until = posted->statement.from;
        is_finished_ = posted->previous_as_of == 0;
        add(books, *std::move(posted));
    }
    return true;
}

bool StatementSearch::find_period(const OpenBooks::View& books, const CustomerBook& kept) {
    if (!read_customer(kept.customer)) return false;
    CustomerBook book = book_now(kept);
    std::optional<PostedStatement> posted;
    if (question_.kind == StatementQuestion::Kind::last) {
        const auto running =
            std::ranges::upper_bound(book.open, question_.now, {}, &Statement::until);
        const auto ended = book.terms.is_closed
                               ? book.open.size()
                               : static_cast<std::size_t>(running - book.open.begin());
        if (ended == 0 && book.final_as_of == 0) return true;
        posted = ended > 0 ? open_statement(book, ended - 1)
                           : statement_ending_at(log_, {book.final_until, book.customer});
        if (!posted) return false;
        add(books, *std::move(posted));
        return true;
    }
    // In no time zone does a date begin a whole day earlier.
    const bool is_date = question_.kind == StatementQuestion::Kind::on_date;
    Timestamp after = question_.time - std::chrono::days(is_date ? 1 : 0);
    for (std::size_t place = 0; !posted || ends_too_early(posted->statement);) {
        if (book.final_as_of != 0 && after < book.final_until)
            posted = statement_ending_after(log_, {after, book.customer});
        else if (place < book.open.size())
            posted = open_statement(book, place++);
        else
            return true;
        if (!posted) return false;
        after = posted->statement.until;
    }
    if (!begins_too_late(posted->statement)) add(books, *std::move(posted));
    return true;
}

bool StatementSearch::ends_too_early(const Statement& statement) const {
    const Timestamp last = statement.until - Duration(1);
    const bool is_date = question_.kind == StatementQuestion::Kind::on_date;
    return (is_date ? statement_date(statement, last) : last) < question_.time;
}

bool StatementSearch::begins_too_late(const Statement& statement) const {
    const bool is_date = question_.kind == StatementQuestion::Kind::on_date;
    return (is_date ? statement_date(statement, statement.from) : statement.from) > question_.time;
}

bool StatementSearch::read_customer(const KeyId& id) {
    give_way();
    const ReadGuard reading = tables_.read();
    const KeyEntry* entry = tables_.find_key(id);
    if (entry) entry->read(customer_);
    return entry && customer_.is_customer();
}

// Includes what only the passing of time has done.
CustomerBook StatementSearch::book_now(const CustomerBook& kept) {
    CustomerBook book = kept;
    const std::optional<Timestamp> due = customer_.settings.next_plan_at;
    if (due && *due <= question_.now) {
        const ReadGuard reading = tables_.read();
        const Plans& plans = tables_.workspace(customer_.workspace).state.load()->plans;
        KeyUse use;
        anticipate_next_plan(customer_, use, plans, question_.now);
        change_book_terms(book, book_terms_of(customer_, book.terms.has_split), question_.now, due);
    }
    open_periods(book, question_.now);
    if (!book.terms.is_closed && book.open.back().plan_since)
        book.open.back().status = status_under(book.terms, question_.now);
    return book;
}

void StatementSearch::add(const OpenBooks::View& books, PostedStatement posted) {
    const KeySettings& settings = customer_.settings;
    std::vector<StatementGap> gaps = books.gaps.of(posted, *settings.customer_since);
    found_.push_back({.customer = customer_.id,
                      .owner = settings.owner,
                      .name = settings.name,
                      .statement = std::move(posted.statement),
                      .gaps = std::move(gaps),
                      .is_final = posted.as_of != no_end});
}

}}  // namespace keyledger::projections
