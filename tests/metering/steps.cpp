#include "tests/metering/steps.hpp"

#include <algorithm>
#include <random>
#include <utility>

namespace keyledger::metering {
namespace {

using namespace std::chrono;

struct ActEntry {
    const char* name;
    int weight;
};
constexpr std::array<ActEntry, 19> acts{{
    {"check", 14},        {"report", 8},    {"take_back", 4}, {"charge", 14},
    {"credit", 8},        {"refund", 10},   {"move", 3},      {"set_plan", 10},
    {"set_next_plan", 4}, {"set_quota", 4}, {"set_limit", 2}, {"set_billing_day", 1},
    {"set_expiry", 1},    {"suspend", 1},   {"edit_plan", 4}, {"make_dev_free", 1},
    {"post", 4},          {"prune", 3},     {"restart", 1},
}};

// Each history has its own pace, favourite payer and kinds of steps. Even draws from everything
// would seldom put four related steps into one window.
class StepDrawer {
public:
    explicit StepDrawer(std::uint64_t seed) : engine_(seed), has_second_key_(seed % 5 == 0) {
        has_overdrafts_ = !one_in(4);
        days_max_ = any(std::array{3, 20, 60, 200});
        favourite_ = any(std::array{ann, ann, ann, team, solo});
        for (std::size_t i = 0; i < acts.size(); ++i) {
            const auto act = static_cast<Act>(i);
            const bool is_basic = act == Act::charge || act == Act::set_plan || act == Act::post;
            if ((!is_basic && one_in(4)) || (act == Act::report && !has_overdrafts_)) continue;
            acts_.insert(acts_.end(), static_cast<std::size_t>(acts.at(i).weight), act);
        }
    }

    Steps steps(std::size_t count) {
        Steps all;
        for (const char* slug : plan_slugs) {
            now_ += 1s;
            all.push_back({.act = Act::edit_plan, .plan = slug, .quota = quota(slug), .at = now_});
        }
        if (has_second_key_)
            all.push_back({.act = Act::move, .who = bob_live, .account = ann, .at = now_ += 1s});
        while (all.size() < count) {
            Step step{.act = any(acts_), .who = payer(), .joins_batch = one_in(4)};
            if (step.act == Act::take_back) all.push_back(check_before(step));
            step.at = now_ = step.joins_batch             ? now_ + 2ms
                             : step.act == Act::take_back ? now_ + up_to(9min)
                                                          : later();
            fill(step);
            all.push_back(std::move(step));
        }
        return all;
    }

    // Retention keeps only days in UTC, so histories with it have no other boundaries.
    Steps metered_steps(std::size_t count) {
        const bool prunes = one_in(3);
        for (const Act act : {Act::move, Act::set_quota, Act::set_expiry, Act::suspend,
                              prunes ? Act::set_billing_day : Act::prune})
            std::erase(acts_, act);
        has_second_key_ = false;
        is_metered_ = true;
        Steps all = steps(count);
        Act last = Act::post;
        for (Step& step : all) {
            step.is_metered = true;
            // The background pays overage after the batch of a plan's edit.
            if (std::exchange(last, step.act) == Act::edit_plan) step.joins_batch = false;
            // A balance remembers one window before the current one.
            if (step.act == Act::report) step.time = std::max(*step.time, step.at - 5h);
            if (const auto main = std::exchange(step.quota, {})) name_quotas(step, *main, prunes);
        }
        return all;
    }

private:
    void name_quotas(Step& step, Allowance main, bool has_utc_days) {
        Calendar& calendar = main.calendar;
        if (has_utc_days) calendar.zone = "UTC";
        if (has_utc_days && calendar.every == Every::hours) calendar.number = 48;
        if (calendar.every != Every::hours && calendar.every != Every::day && one_in(2))
            step.named_quotas["daily"] = {5 + below(30), {Every::day, calendar.zone}};
        main.overage = any(std::array{0, 10, 50});
        step.named_quotas["main"] = main;
    }

    std::int64_t below(std::int64_t end) { return static_cast<std::int64_t>(engine_() >> 1) % end; }
    bool one_in(int count) { return below(count) == 0; }
    milliseconds up_to(milliseconds most) { return 2ms + milliseconds(below(most.count())); }
    template <class List>
    typename List::value_type any(const List& list) {
        return list.at(engine_() % list.size());
    }

    Who payer() {
        if (is_metered_) return ann;
        return one_in(4) ? any(parties).who : favourite_;
    }
    Who key_of(Who who) {
        if (who == ann && has_second_key_ && one_in(3)) return bob_live;
        if (who == ann) return any(std::array{ann_live, ann_live, ann_test, ann_test, ann_dev});
        if (who == bob) return bob_live;
        return who == team ? team_live : who;
    }

    Date first_day() {
        const int number = any(std::array{0, 1, 16, 29, 30, 59, 89, 300});
        return Date(2024y / 1 / 1) + days(number);
    }

    Allowance quota(const std::string& slug) {
        using enum Every;
        Calendar calendar{any(std::array{never, hours, day, day, week, month, month, month, year})};
        if (slug == "prepaid" && !one_in(3)) calendar.every = never;
        if (calendar.every == hours) calendar.number = any(std::array{6U, 24U, 100U, 720U});
        if (calendar.every >= day && one_in(2)) {
            calendar.zone = any(std::array{"Europe/Madrid", "America/Los_Angeles", "Asia/Kolkata",
                                           "Pacific/Auckland"});
        }
        calendar.start_on(one_in(4) ? first_day() : Date(2024y / 1 / 1));
        if (!slug.empty()) {
            if (!calendars_.contains(slug) || one_in(2)) calendars_[slug] = calendar;
            calendar = calendars_[slug];
        }
        return {any(std::array{0, 5, 10, 20, 40, 100}), calendar, has_overdrafts_};
    }

    Time later() {
        if (one_in(8)) {
            const Time end = calendars_[any(plan_slugs)].around(now_).until;
            if (end - now_ < days(days_max_ + 10))
                return std::max<Time>(now_ + 2ms, end + any(std::array{-120s, -1s, 0s, 1s, 120s}));
        }
        if (one_in(10)) return now_ + up_to(days(days_max_));
        return now_ + up_to(any(std::array<minutes, 4>{1min, 5min, 3h, 30h}));
    }

    Step check_before(Step& taking_back) {
        taking_back.who = key_of(taking_back.who);
        now_ = later();
        return {.who = taking_back.who, .units = 1 + below(8), .at = now_};
    }

    void fill(Step& step) {
        switch (step.act) {
            case Act::report:
                step.time = now_ - up_to(any(std::array<minutes, 4>{1min, 10min, 20h, 100h}));
                step.time = std::max(*step.time, opening + 1ms);
                [[fallthrough]];
            case Act::check:
                step.who = key_of(step.who);
                step.units = below(12);
                break;
            case Act::charge:
            case Act::refund:
                if (!one_in(3)) step.who = key_of(step.who);
                step.units = 1 + below(one_in(5) ? 60 : 15);
                break;
            case Act::credit:
                step.units = (1 + below(40)) * (one_in(8) ? -1 : 1);
                break;
            case Act::move:
                step.who = key_of(step.who);
                step.account = parties.at(step.who).account;
                if (one_in(2)) step.account = any(parties).account;
                break;
            case Act::prune:
                step.units = 1 + below(6);
                break;
            case Act::make_dev_free:
            case Act::restart:
                step.units = one_in(3) ? 0 : 1;
                break;
            default:
                fill_terms(step);
        }
    }

    void fill_terms(Step& step) {
        const Act act = step.act;
        if (act == Act::take_back || act == Act::post) return;
        if (act != Act::set_plan && act != Act::set_quota && !is_customer(step.who)) step.who = bob;
        if (act == Act::set_plan || act == Act::set_next_plan)
            step.plan = one_in(8) ? "" : any(plan_slugs);
        if (act == Act::edit_plan) step.plan = any(plan_slugs);
        if ((act == Act::edit_plan && !one_in(8)) || (act == Act::set_quota && one_in(2)))
            step.quota = quota(step.plan);
        if (act == Act::set_limit) step.units = below(60);
        if (act == Act::set_billing_day && !one_in(3)) step.time = first_day();
        if (act == Act::set_expiry && one_in(2)) step.time = now_ + up_to(days(60));
        if (act == Act::suspend) step.units = one_in(3) ? 1 : 0;
    }

    std::mt19937_64 engine_;
    bool has_second_key_;  // in one environment of a customer
    Time now_ = opening;
    bool has_overdrafts_ = false, is_metered_ = false;
    int days_max_ = 0;
    Who favourite_ = ann;
    std::vector<Act> acts_;
    std::map<std::string, Calendar> calendars_;  // by plan
};

}  // namespace

std::string spelled(const Step& step) {
    constexpr std::array windows{"never", "hours", "day", "week", "month", "year"};
    std::string text = spelled(step.at) + (step.joins_batch ? " + " : " ");
    text += acts.at(static_cast<std::size_t>(step.act)).name;
    const auto add = [&text](const std::string& word) { text += ' ' + word; };
    if (step.act < Act::edit_plan) add(parties.at(step.who).name);
    if (step.units != 0) add(std::to_string(step.units));
    if (!step.plan.empty()) add(step.plan);
    const auto add_quota = [&](const Allowance& quota) {
        const auto& [every, zone, number] = quota.calendar;
        add(std::to_string(quota.limit) + '/' + windows.at(static_cast<std::size_t>(every)));
        if (number != 1) text += '@' + std::to_string(number);
        if (zone != "UTC") add(zone);
        if (!quota.has_overdraft) add("exact");
        if (quota.overage > 0) add('+' + std::to_string(quota.overage));
    };
    if (step.quota) add_quota(*step.quota);
    for (const auto& [name, quota] : step.named_quotas) add_quota(quota);
    if (step.account) add(parties.at(*step.account).name);
    if (step.time) add(spelled(*step.time));
    return text;
}

Steps random_steps(std::uint64_t seed, std::size_t count) {
    return StepDrawer(seed).steps(count);
}

Steps random_metered_steps(std::uint64_t seed, std::size_t count) {
    return StepDrawer(seed).metered_steps(count);
}

}  // namespace keyledger::metering
