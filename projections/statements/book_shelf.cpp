#include "projections/statements/book_shelf.hpp"

#include "ledger/base/prefetch.hpp"
#include "projections/statements/customer_book.hpp"
#include "projections/statements/period_lines.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t posting_bytes_max = std::size_t{60} * 1024;

// Upper bounds for the structs of event.capnp, with their pointers and padding.
std::size_t posted_bytes(const StatementTerms& terms) {
    return 40 + terms.plan.size() + terms.time_zone.size();
}

std::size_t posted_bytes(const Statement& statement) {
    std::size_t bytes = 160 + posted_bytes(statement.terms) + posted_line_bytes(statement.sums);
    for (const PlanSpan& span : statement.earlier_plans) bytes += 64 + span.plan.size();
    return bytes;
}

std::size_t posted_bytes(const CustomerBook& book) {
    std::size_t bytes = 96 + posted_bytes(book.terms.stated);
    for (const Statement& statement : book.open) bytes += posted_bytes(statement);
    return bytes;
}

}  // namespace

StatementEnd BookShelf::first_end_of(const CustomerBook& book) {
    return {book.open.empty() ? Timestamp::max() : book.open.front().until, book.customer};
}

// Goes in stages, since each needs what the one before it has asked for.
void BookShelf::expect(std::span<const UseRow> rows) const {
    std::vector<const Kept*> books;
    books.reserve(rows.size());
    for (const UseRow& row : rows) {
        const auto place = row.billed ? places_.find(row.key) : places_.end();
        if (place != places_.end()) books.push_back(&books_[place->second]);
    }
    for (const Kept* kept : books) prefetch_object(*kept);
    std::erase_if(books, [](const Kept* kept) { return kept->book.open.empty(); });
    for (const Kept* kept : books) prefetch_object(kept->book.open.back());
    for (const Kept* kept : books)
        for (const StatementLine& line : kept->book.open.back().sums.lines) prefetch_object(line);
}

void BookShelf::add(SavedBook saved, std::uint64_t seq) {
    if (!places_.emplace(saved.book.customer, books_.size()).second) return;
    first_ends_.insert(first_end_of(saved.book));
    books_.push_back({std::move(saved.book), saved.as_of, seq, seq});
}

void BookShelf::note_saved(const KeyId& customer, std::uint64_t as_of) {
    const auto place = places_.find(customer);
    if (place == places_.end()) return;
    std::uint64_t& saved = books_[place->second].saved_as_of;
    saved = std::max(saved, as_of);
}

const CustomerBook* BookShelf::find(const KeyId& customer) const {
    const auto place = places_.find(customer);
    return place == places_.end() ? nullptr : &books_[place->second].book;
}

Timestamp BookShelf::first_end() const {
    return first_ends_.empty() ? Timestamp::max() : first_ends_.begin()->until;
}

void BookShelf::add_ended(StatementsPosted& posted, Timestamp ended_by) const {
    std::size_t bytes = 0;
    for (const auto& [until, customer] : first_ends_) {
        if (until > ended_by) return;
        CustomerBook book = *find(customer);
        open_periods(book, ended_by);
        for (Statement& statement : book.open) {
            if (statement.until > ended_by) break;
            bytes += posted_bytes(statement);
            if (bytes > posting_bytes_max) return;
            const std::uint64_t previous = std::exchange(book.final_as_of, posted.as_of);
            posted.statements.push_back({customer, previous, std::move(statement)});
        }
    }
}

// A book with too many periods for one event fits once they are final, a minute later.
bool BookShelf::add_unsaved(StatementsPosted& posted, std::uint64_t until) {
    if (std::exchange(saving_until_, until) != until) saved_count_ = 0;
    const auto is_saved = [until](const Kept& kept) {
        return std::max(kept.saved_as_of, kept.created_seq) >= until ||
               kept.saved_as_of > kept.changed_seq;
    };
    while (saved_count_ < books_.size() && is_saved(books_[saved_count_])) ++saved_count_;
    std::size_t bytes = 0;
    for (std::size_t place = saved_count_; place < books_.size(); ++place) {
        if (is_saved(books_[place])) continue;
        bytes += posted_bytes(books_[place].book);
        if (bytes > posting_bytes_max) break;
        posted.books.push_back(books_[place].book);
    }
    return saved_count_ == books_.size();
}

}}  // namespace keyledger::projections
