#pragma once
// What a row of KeysUsed means. All rows are stored as a UseRow, whose meaning follows from which
// members are zero, and typed_row() works that out for readers. Its result holds what depends on
// the meaning, such as `used_at`. It allocates nothing, and the row must outlive it.
//
// For example, a customer's key makes a check of 5 units at 10:00, and hands in its receipt at
// 10:03. The first event has a CheckRow for the key, and a ChargeRow for the customer. The second
// has a RefundRow for each, with `units` 5 and `until` 10:00.

#include "ledger/rules/units.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>

namespace keyledger { inline namespace ledger {

// Checks of one key, allowed or denied.
struct CheckRow {};
// Usage without checks of its own: a charge, or an account's part in the checks of its keys.
struct ChargeRow {};
// Bills a new customer for units that their keys had used before. No quota counts them again.
struct OpeningBillRow {};
// Checks of a day that retention has removed, or a plain account's part in them. No summary states
// that day again, so the buckets of `reported_at` keep the units.
struct LateReportRow {
    Timestamp checked_at, reported_at;
};
// A customer's part in such checks.
struct LateBillRow {
    Timestamp checked_at;
};
// Takes back the newest units up to `until`, or else the newest of all. `units` is 0 if it refunds
// only meters. A customer's refund takes several rows if its units differ in environment, plan or
// period. The first has the whole amount in UseRow::refunded, and each has its own part here.
struct RefundRow {
    std::uint64_t units;
    std::optional<Timestamp> until;
    bool is_further_part;
};
// Changes how a customer's newest units up to `until` are paid, and not how many there are.
struct PaymentRow {
    Timestamp until;
};
// A key's refund may have to take units of another environment, because only those are in the
// current window or period. In return, the newest units of `from` up to `until` pass to that one.
struct TradeRow {
    const std::string& from;
    Timestamp until;
};
// Lessens the debt of a `never` quota, which has rested since another quota replaced it.
struct DebtRefundRow {
    std::int64_t units;
    Timestamp rests_since;
};
// Changes no `cost`. It states balances, spent credits, or payments on meters.
struct NoteRow {};

using TypedRow = std::variant<CheckRow, ChargeRow, OpeningBillRow, LateReportRow, LateBillRow,
                              RefundRow, PaymentRow, TradeRow, DebtRefundRow, NoteRow>;

inline bool is_trade(const BilledUse& bill) {
    return bill.units > 0 && !bill.refunded_to.empty();
}

inline TypedRow typed_row(const UseRow& row) {
    if (row.is_of_removed_day()) return LateReportRow{row.first, row.used_at};
    if (row.count > 0) return CheckRow{};
    const auto& bill = row.billed;
    if (bill && is_trade(*bill)) return TradeRow{bill->refunded_to, row.used_at};
    if (bill && bill->units > row.cost) return OpeningBillRow{};
    const auto date = row.used_at == Timestamp{} ? std::nullopt : std::optional(row.used_at);
    const auto has_meter = [&](auto is) { return std::ranges::any_of(row.meters->uses, is); };
    const std::uint64_t refunded =
        bill ? std::uint64_t{bill->refunded} + bill->refunded_late : row.refunded;
    const bool is_first = row.refunded > 0 || has_meter([](auto& use) { return use.units < 0; });
    if (is_first || refunded > 0) return RefundRow{refunded, date, !is_first};
    if (row.cost > 0 || (bill && bill->checks > 0) ||
        has_meter([](auto& use) { return use.units > 0; }))
        return date ? TypedRow(LateBillRow{*date}) : ChargeRow{};
    if (row.debt_refunded != 0) return DebtRefundRow{row.debt_refunded, row.used_at};
    return bill && date ? TypedRow(PaymentRow{*date}) : NoteRow{};
}

template <class Meaning>
std::optional<Meaning> row_as(const UseRow& row) {
    const TypedRow typed = typed_row(row);
    const Meaning* found = std::get_if<Meaning>(&typed);
    return found ? std::optional(*found) : std::nullopt;
}

// The time of the units that the row bills or changes, unless that is the row's own time.
inline std::optional<Timestamp> earlier_time(const TypedRow& row) {
    if (const auto* bill = std::get_if<LateBillRow>(&row)) return bill->checked_at;
    if (const auto* refund = std::get_if<RefundRow>(&row)) return refund->until;
    if (const auto* payment = std::get_if<PaymentRow>(&row)) return payment->until;
    if (const auto* trade = std::get_if<TradeRow>(&row)) return trade->until;
    return {};
}

// The buckets that contain this time keep the row's units.
inline Timestamp bucket_time(const UseRow& row) {
    return row.is_of_removed_day() ? row.used_at : row.last;
}

// What the environment of a TradeRow gains.
inline PaidUnits traded_units(const UseRow& row) {
    PaidUnits units = paid_units_of(row);
    units.is_opening = false;
    units.add({.from_plan = std::int64_t{row.billed->refunded_late}});
    return units;
}

// Empty unless the event is a KeysUsed.
inline std::span<const UseRow> rows_of(const Event& event) {
    const auto* used = get_if<KeysUsed>(&event.body);
    return used ? used->rows : std::span<const UseRow>();
}

// The row of the key or account that the event charges or refunds. Null for any other event.
inline const UseRow* charged_row(const Event& event) {
    const auto* used = get_if<KeysUsed>(&event.body);
    // Later in a command, a charge opens a new account with what its keys had used already.
    const bool is_charge = used && used->is_charge() && event.envelope.command_events > 0;
    return is_charge ? &used->rows.front() : nullptr;
}

}}  // namespace keyledger::ledger
