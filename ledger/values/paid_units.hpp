#pragma once
// How a customer's units were paid, as usage buckets and summaries add it up. Other payers have no
// split, but put into `from_plan` what a row changes on an earlier day.

#include "ledger/base/time.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

struct PaidUnits {
    std::string environment{};
    // Zero for new units. Otherwise the numbers change the newest units up to this time: a refund
    // takes some away, and a payment moves them. Sums round it down to their own width.
    // A late report adds units to a removed day.
    Timestamp used_at{};
    // The units aren't in the bucket's cost. They are of an opening bill, which takes nothing from
    // the quota, or with `used_at`, of a key's late report, whose time isn't rounded.
    bool is_opening = false;
    std::int64_t from_plan = 0, from_credits = 0, overage = 0;

    // A note is no part of the cost. It adds up UseRow::credits_spent, ::debt_refunded or a meter.
    bool is_note() const { return environment.starts_with('#'); }
    bool is_change() const { return used_at != Timestamp{}; }
    std::int64_t total() const {
        return static_cast<std::int64_t>(static_cast<std::uint64_t>(from_plan) +
                                         static_cast<std::uint64_t>(from_credits) +
                                         static_cast<std::uint64_t>(overage));
    }
    // Wraps around, so that the numbers of a forged event can't overflow.
    void add(const PaidUnits& more, int sign = 1) {
        for (const auto part :
             {&PaidUnits::from_plan, &PaidUnits::from_credits, &PaidUnits::overage})
            this->*part = static_cast<std::int64_t>(static_cast<std::uint64_t>(this->*part) +
                                                    static_cast<std::uint64_t>(more.*part) *
                                                        static_cast<std::uint64_t>(sign));
    }
    friend bool operator==(const PaidUnits&, const PaidUnits&) = default;
};

// What notes have in place of an environment.
inline constexpr const char* credits_note = "#credits";
inline constexpr const char* trades_note = "#traded";      // has the units in `from_plan`
inline constexpr std::string_view meter_note = "#meter-";  // and the meter's name
inline std::string debt_note(Timestamp rests_since) {
    return "#debt-" + std::to_string(rests_since.time_since_epoch().count());
}

}}  // namespace keyledger::ledger
