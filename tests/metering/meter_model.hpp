#pragma once
// The rules of docs/build/meters.md and docs/reference/billing-rules.md for one meter of the
// customer `ann`, on a plain list of every unit. It includes nothing of the server.

#include "tests/metering/steps.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger::metering {

// It is used like UnitModel.
class MeterModel {
public:
    Facts take(Step& step);
    void round_before(Time midnight);
    Facts facts(bool with_past);
    // Whether the model has something to say about this fact of the ledger.
    bool knows(const std::string& fact) const;

private:
    using Count = std::int64_t;
    enum Payment : std::uint8_t { from_plan, from_credits, as_overage };
    struct MeteredUnit {
        Time time{};
        Payment paid = from_plan;
    };
    struct Terms {
        Time from{};
        std::optional<Allowance> main{};
        Calendar billing{};
    };
    struct Bill {
        Interval time{};
        bool is_final = false;
        // By plan, and whether it is an adjustment.
        std::map<std::pair<std::string, bool>, std::array<Count, 3>> lines{};
    };

    void pass_time(Time until);
    void change(const Step& step);
    void follow_terms();
    Count units_in(Interval window, std::optional<Payment> paid = {}) const;
    Count room_in_limit(Time time) const;
    Count remaining(const std::string& name) const;
    std::string check(const Step& step);
    void spend(Who user, Count units, Time time);
    Payment pay_one(Count& room);
    void pay_overage();
    Count refund(Who user, Count units, Time until);
    Count take_back(Step& step);
    void return_credits(Count freed, Time since);
    void book(const MeteredUnit& unit, Count sign, bool is_refund = false);
    void sort_units();

    Time now_ = opening, removed_before_{};
    std::map<std::string, std::map<std::string, Allowance>> plans_;
    std::map<Time, std::string> plan_since_{{Time{}, ""}};
    std::set<Time> edited_at_;  // the plan that the customer had then
    std::vector<Terms> past_terms_{{}};
    std::string next_plan_;
    std::optional<Time> billing_day_;
    std::optional<Count> cap_;
    bool is_dev_free_ = false;

    std::map<std::string, Allowance> quotas_;  // in force, by name
    std::optional<Allowance> main_;
    Calendar billing_;
    std::vector<MeteredUnit> units_;  // oldest first
    Count credits_ = 0, open_overage_ = 0;
    std::map<Who, Count> used_by_;
    std::map<Who, std::pair<Time, Count>> receipts_;
    std::vector<Bill> bills_{{billing_.around(opening)}};
};

}  // namespace keyledger::metering
