#pragma once
// Compares final statements and saved books with the customers' rows. It doesn't replay the books,
// which depend on time zone data and on the version that kept them. docs/contributing/metering.md
// has the rule, which tools/verify_export.py follows too.

#include "ledger/base/result.hpp"
#include "ledger/stored/leaf_counts.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "projections/integrity/compared_sums.hpp"
#include "projections/integrity/packed_amounts.hpp"
#include "projections/integrity/statement_figures.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <array>
#include <span>

namespace keyledger { inline namespace projections {

// Takes all events of a ledger, in order. Lives on one thread.
class StatementCheck {
public:
    // Each event goes to the first, and those of the ledger's own stream then to the second.
    Result<void, std::string> add(std::string_view leaf, const LeafLinks& links,
                                  std::span<const RowCounts> rows);
    Result<void, std::string> add(const Event& event);

    const ComparedSums& found() const { return found_; }

private:
    struct Span {
        Timestamp from{}, until = Timestamp::max();
        bool has(Timestamp time) const { return from <= time && time <= until; }
    };
    // Units, those from credits, and overage: of all environments, and then of all meters.
    using Billable = std::array<std::int64_t, std::size_t{2} * StatementFigures::moved>;
    struct Customer {
        std::string workspace{};
        PackedAmounts pending{};
        std::vector<Span> closed{};
        std::vector<Span> switches{};  // from when a next plan was due until it was recorded
        std::uint64_t basis = 0;       // `pending` needs no event before this one
        std::uint64_t final_as_of = 0;
        Timestamp final_until{};
        std::optional<Timestamp> trusted_until{};  // the last start of a period taken on trust
        bool is_lost = false;                      // until its book is saved again
        bool was_restored_without_rows = false;
        Billable billable{};  // all positive amounts, less those of the final statements
        FoldedNames folded{};
        std::optional<std::string> plan{};  // unknown if an account had it before it was adopted
        Timestamp plan_after = Timestamp::min();

        bool is_closed() const {
            return !closed.empty() && closed.back().until == Timestamp::max();
        }
        bool was_closed(Timestamp time) const;
    };
    // What a row adds to one line of a statement.
    struct Booking {
        StatementFigures::Subject subject{};
        std::string_view name{};
        Timestamp time{};
        bool names_plan = false;  // as new units do since format 6
        std::array<std::int64_t, StatementFigures::parts> amounts{};
    };

    void add_booking(Customer& customer, std::uint64_t seq, Timestamp now, const Booking& booking);
    void add_row(const LeafLinks& links, const RowCounts& row);
    void add_meters(const Envelope& envelope, const UseRow& row);
    void add_change(const Event& event);
    Result<void, std::string> add_posting(const Envelope& envelope, const StatementsPosted& posted);
    Result<void, std::string> add_final(Customer& customer, const FinalStatement& stated,
                                        std::uint64_t as_of);
    Result<void, std::string> add_book(Customer& customer, const CustomerBook& book,
                                       std::uint64_t as_of);
    Result<void, std::string> take_billable(Customer& customer, const StatementSums& sums) const;
    bool lacks_rows(const Customer& customer) const;
    // Both remove the period's amounts from the pending ones if they match.
    Result<void, std::string> take_period(Customer& customer, const Statement& period,
                                          std::uint64_t as_of);
    Result<void, std::string> take_until(Customer& customer, const Statement& period, Timestamp end,
                                         std::uint64_t as_of);
    void tolerate(std::string_view reason);

    boost::unordered_flat_map<KeyId, Customer, KeyIdHash> customers_;
    StatementFigures figures_;
    std::uint64_t needed_from_ = 0, posted_seq_ = 0;  // as in BookMarks
    std::uint64_t removed_end_ = 0;                   // behind the last removed event of uses
    std::uint64_t unsaved_until_ = 0;  // of a removal since the last start that no books replace
    std::optional<Event> decoded_;     // keeps its memory
    ComparedSums found_;
};

}}  // namespace keyledger::projections
