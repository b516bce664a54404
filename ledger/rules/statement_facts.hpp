#pragma once
// The event that states what customers are billed. It has no personal values, and retention never
// removes it.

#include "ledger/base/fields.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/event_kind.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/limits.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// How long after its end a period stays open for the checks that nodes still have to report.
inline constexpr Duration statement_delay = std::chrono::minutes(1);

struct StatementTerms {
    std::string plan{}, time_zone{};
    std::int64_t included = -1;  // negative unless the period is the window of a quota
    friend bool operator==(const StatementTerms&, const StatementTerms&) = default;
};

// Units and how they were paid, or a change of that. The plan has covered the rest.
struct BookedUnits {
    std::int64_t cost = 0, from_credits = 0, overage = 0;
    friend bool operator==(const BookedUnits&, const BookedUnits&) = default;
};

struct StatementLine {
    std::string environment{};  // empty for charges to the customer itself
    std::int64_t cost = 0, adjustments = 0;
    // The rest is empty below format 6.
    std::string plan{};
    std::int64_t cost_credits = 0, cost_overage = 0, adjusted_credits = 0, adjusted_overage = 0;
    // `cost` and `adjustments` have a refund under the environment that it names, which may not be
    // that of its units. used() and adjusted(), which make the statement's `lines`, add these.
    std::int64_t cost_moved = 0, adjusted_moved = 0;
    BookedUnits used() const;
    BookedUnits adjusted() const;
    friend bool operator==(const StatementLine&, const StatementLine&) = default;
};

// What a customer has used of one meter under one plan. `cost` is in StatementLine instead.
struct MeterLine {
    std::string meter{}, plan{};
    BookedUnits used{}, adjusted{};
    friend bool operator==(const MeterLine&, const MeterLine&) = default;
};

void fields(auto& io, MaybeConst<MeterLine> auto& line) {
    auto& [meter, plan, used, adjusted] = line;
    io(meter, plan, used.cost, used.from_credits, used.overage, adjusted.cost,
       adjusted.from_credits, adjusted.overage);
}

struct StatementSums {
    std::int64_t allowed = 0, credits = 0, refunded = 0, excess = 0;
    std::vector<StatementLine> lines{};    // sorted by environment and plan; none is all zero
    std::vector<MeterLine> meter_lines{};  // likewise, by meter and plan; since format 6
    friend bool operator==(const StatementSums&, const StatementSums&) = default;
};

// A part of a period with one plan and one limit.
struct PlanSpan {
    std::string plan{};
    Timestamp from{}, until{};
    std::int64_t included = 0;  // as in StatementTerms
    BookedUnits units{};
    friend bool operator==(const PlanSpan&, const PlanSpan&) = default;
};

struct Statement {
    Timestamp from{}, until{};
    bool is_extra = false;  // it only holds what arrived after a closed customer's last statement
    StatementTerms terms{};
    StatementSums sums{};
    // When `terms` began. Without it, the split isn't known, and the next two are empty.
    std::optional<Timestamp> plan_since{};
    std::vector<PlanSpan> earlier_plans{};  // the units that they lack were used under `terms`
    KeyStatus status = KeyStatus::active;   // in its last millisecond, as in customer_status()
    friend bool operator==(const Statement&, const Statement&) = default;
};

struct FinalStatement {
    KeyId customer{};
    std::uint64_t previous_as_of = 0;  // of the event with the customer's previous one, or 0
    Statement statement{};
    friend bool operator==(const FinalStatement&, const FinalStatement&) = default;
};

// What a customer's next periods will be like.
struct BookTerms {
    CalendarUnit unit = CalendarUnit::month;
    Anchor anchor = 0;
    bool is_closed = false;
    StatementTerms stated{};
    // The rest is empty below format 6.
    bool has_split = false, is_suspended = false;
    std::optional<Timestamp> expires_at{};
    friend bool operator==(const BookTerms&, const BookTerms&) = default;
};

// All of a customer's billing that isn't final yet.
struct CustomerBook {
    KeyId customer{};
    Timestamp final_until{};        // the end of the newest final statement
    std::uint64_t final_as_of = 0;  // of the event that has it; 0 if there is none
    BookTerms terms{};
    std::vector<Statement> open{};  // oldest first; empty only if the customer is closed
    friend bool operator==(const CustomerBook&, const CustomerBook&) = default;
};

// Its customers belong to the envelope's workspace.
struct StatementsPosted {
    static constexpr EventKind event_kind{
        .name = "StatementsPosted", .format = 5, .confined = true};
    std::uint64_t as_of = 0;  // the numbers include the events before this one
    // If set, the books that were saved so far replace all events before this one.
    std::uint64_t saved_until = 0;
    std::vector<FinalStatement> statements{};
    std::vector<CustomerBook> books{};
    friend bool operator==(const StatementsPosted&, const StatementsPosted&) = default;
};

// How far the books of the whole ledger are.
struct BookMarks {
    std::uint64_t posted_seq = 0;  // of the newest StatementsPosted
    // The first event that open statements are computed from; nothing without customers.
    std::optional<std::uint64_t> needed_from{};
};

}}  // namespace keyledger::ledger
