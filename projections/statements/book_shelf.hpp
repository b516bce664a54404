#pragma once
// The books of one workspace's customers, and what the leader has to post of them.

#include "projections/indexes/statement_rows.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <set>
#include <span>

namespace keyledger { inline namespace projections {

class BookShelf {
public:
    void add(SavedBook saved, std::uint64_t seq);

    // Lets the event `seq` change a book, unless its saved numbers include that event. False if
    // there is no such customer.
    bool change(const KeyId& customer, std::uint64_t seq, const auto& apply) {
        const auto place = places_.find(customer);
        if (place == places_.end()) return false;
        Kept& kept = books_[place->second];
        if (seq < kept.saved_as_of) return true;
        const StatementEnd before = first_end_of(kept.book);
        apply(kept.book);
        kept.changed_seq = seq;
        if (const StatementEnd after = first_end_of(kept.book); after != before) {
            first_ends_.erase(before);
            first_ends_.insert(after);
        }
        return true;
    }
    // Prefetches the books that these rows change.
    void expect(std::span<const UseRow> rows) const;
    void note_saved(const KeyId& customer, std::uint64_t as_of);

    // In the order in which they became customers.
    std::size_t size() const { return books_.size(); }
    const CustomerBook& operator[](std::size_t place) const { return books_[place].book; }
    const CustomerBook* find(const KeyId& customer) const;
    // The earliest end of an open period.
    Timestamp first_end() const;

    // These two fill one event, whose `as_of` is set.
    void add_ended(StatementsPosted& posted, Timestamp ended_by) const;
    // Returns whether all books are already saved up to the event `until`.
    bool add_unsaved(StatementsPosted& posted, std::uint64_t until);

private:
    struct Kept {
        CustomerBook book{};
        std::uint64_t saved_as_of = 0, created_seq = 0, changed_seq = 0;
    };
    static StatementEnd first_end_of(const CustomerBook& book);

    std::deque<Kept> books_;
    boost::unordered_flat_map<KeyId, std::size_t, KeyIdHash> places_;
    std::set<StatementEnd> first_ends_;
    // The first `saved_count_` books are saved up to the event `saving_until_`.
    std::size_t saved_count_ = 0;
    std::uint64_t saving_until_ = 0;
};

}}  // namespace keyledger::projections
