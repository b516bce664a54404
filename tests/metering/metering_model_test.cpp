#include "tests/metering/meter_model.hpp"
#include "tests/metering/metered_ledger.hpp"
#include "tests/metering/unit_model.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <exception>
#include <type_traits>
#include <utility>

namespace keyledger::metering {
namespace {

using namespace std::chrono;

std::string fact_in(const Facts& facts, const std::string& name) {
    const auto found = facts.find(name);
    return found == facts.end() ? "0" : found->second;
}

std::string differences(const Facts& model, const Facts& ledger) {
    std::string text;
    const auto compare = [&](const std::string& name, const std::string& wanted,
                             const std::string& found) {
        if (wanted != found && text.size() < 500)
            text += name + " is " + found + ", not " + wanted + '\n';
    };
    for (const auto& [name, wanted] : model) compare(name, wanted, fact_in(ledger, name));
    for (const auto& [name, found] : ledger)
        if (found != "0" && !model.contains(name)) compare(name, "0", found);
    return text;
}

struct Comparison {
    std::size_t steps = 0;  // up to the first difference
    std::string difference{};
    Facts facts{};  // the ledger's last
};

// A batch is short, and no node has made a check under a change that is not committed.
void end_batches(Steps& steps) {
    Time from{};
    for (Step& step : steps) {
        if (step.act >= Act::post || step.at > from + 1s ||
            (step.act == Act::report && step.time >= from) || step.act == Act::take_back)
            step.joins_batch = false;
        if (!step.joins_batch) from = step.at;
    }
}

template <class Model>
Comparison compared_with(Model model, Steps steps, bool after_each_batch) {
    end_batches(steps);
    MeteredLedger ledger;
    Comparison result;
    try {
        while (result.steps < steps.size() && result.difference.empty()) {
            Step& step = steps[result.steps++];
            const Facts answer = model.take(step);
            result.difference = differences(answer, ledger.take(step));
            model.round_before(ledger.removed_before());
            const bool is_last = result.steps == steps.size();
            if (!is_last && (!after_each_batch || steps[result.steps].joins_batch)) continue;
            const bool with_past = is_last || step.act >= Act::post;
            result.facts = ledger.facts(with_past);
            if constexpr (std::is_same_v<Model, MeterModel>)
                std::erase_if(result.facts, [&](auto& fact) { return !model.knows(fact.first); });
            result.difference += differences(model.facts(with_past), result.facts);
        }
        if (result.difference.empty()) ledger.verify();
    } catch (const std::exception& error) {
        result.difference = error.what();
    }
    return result;
}

Comparison compared(const Steps& steps, bool after_each_batch) {
    if (std::ranges::any_of(steps, &Step::is_metered))
        return compared_with(MeterModel(), steps, after_each_batch);
    return compared_with(UnitModel(), steps, after_each_batch);
}

std::string shrunk_trace(Steps steps, Comparison failure) {
    steps.resize(failure.steps);
    const auto adopt_if_failing = [&](Steps simpler) {
        Comparison result = compared(simpler, false);
        if (result.difference.empty()) return;
        simpler.resize(result.steps);
        steps = std::move(simpler);
        failure = std::move(result);
    };
    const auto leave_out = [&](const auto& is_left_out) {
        Steps fewer = steps;
        if (std::erase_if(fewer, is_left_out) > 0) adopt_if_failing(std::move(fewer));
    };
    // The last step keeps the time of the failure.
    steps.push_back({.act = Act::set_expiry, .who = bob, .at = steps.back().at + 2ms});
    for (int act = static_cast<int>(Act::restart); act >= 0; --act)
        leave_out([act](const Step& step) { return step.act == static_cast<Act>(act); });
    for (const std::ptrdiff_t width : {16, 4, 1, 1}) {
        for (auto first = std::ssize(steps) - 1 - width; first >= 0; first -= width) {
            if (first + width > std::ssize(steps)) continue;
            Steps fewer = steps;
            fewer.erase(fewer.begin() + first, fewer.begin() + first + width);
            adopt_if_failing(std::move(fewer));
        }
    }
    Steps apart = steps;
    for (Step& step : apart) step.joins_batch = false;
    adopt_if_failing(std::move(apart));
    std::string trace;
    for (const Step& step : steps) trace += spelled(step) + '\n';
    return trace + failure.difference;
}

// A history with known figures, which both the ledger and the model must show.
class Story {
public:
    Story& on(month_day day, minutes time = 12h) {
        now_ = Date(2027y / day) + time;
        return *this;
    }
    Story& then(Step step) {
        step.at = now_ += 2ms;
        steps_.push_back(std::move(step));
        return *this;
    }
    Story& then(Act act, Who who = ann, std::int64_t units = 0) { return then({act, who, units}); }
    Story& plan(const char* slug, std::int64_t limit, Every every, const char* zone = "UTC") {
        return then({.act = Act::edit_plan, .plan = slug, .quota = {{limit, {every, zone}}}});
    }
    Story& choose(const char* slug, Who who = ann) { return then({Act::set_plan, who, 0, slug}); }
    Story& choose_next(const char* slug) { return then({Act::set_next_plan, ann, 0, slug}); }
    Story& report(Who who, std::int64_t units, hours age) {
        return then({.act = Act::report, .who = who, .units = units, .time = now_ - age});
    }

    void shows(const Facts& figures) {
        const Comparison result = compared(then(Act::post).steps_, false);
        CHECK(result.difference == std::string());
        for (const auto& [name, figure] : figures) {
            INFO(name);
            CHECK(fact_in(result.facts, name) == figure);
        }
    }

private:
    Steps steps_;
    Time now_ = opening;
};

Story with_credits(std::int64_t limit, Every every) {
    return Story().plan("pro", limit, every).choose("pro").then(Act::credit, ann, 500);
}

void compare_histories(Steps (*draw)(std::uint64_t seed, std::size_t count)) {
    const std::uint64_t first = test_seed();
    for (std::uint64_t seed = first; seed < first + budget(30U, 600U); ++seed) {
        const Steps steps = draw(seed, 200);
        const Comparison result = compared(steps, true);
        if (!result.difference.empty())
            FAIL("KEYLEDGER_TEST_SEED=" << seed << '\n' << shrunk_trace(steps, result));
        CHECK(result.steps == steps.size());
    }
}

}  // namespace

TEST_CASE("verdicts, balances and statements are those of a plain list of units", "[model]") {
    compare_histories(random_steps);
}

TEST_CASE("a meter's quotas and statements are those of a plain list of units", "[meter-model]") {
    compare_histories(random_metered_steps);
}

TEST_CASE("a late report on a meter loses nothing to an earlier refund", "[figures]") {
    Step plan{.act = Act::edit_plan, .plan = "free", .is_metered = true};
    plan.named_quotas["main"] = {50, {Every::day, "Asia/Kolkata"}};  // from 18:30 UTC
    const auto emails = [](Act act, std::int64_t units, std::optional<Time> time = {}) {
        return Step{.act = act, .who = ann_live, .units = units, .time = time, .is_metered = true};
    };
    Story story;
    story.then(plan).on(February / 10, 1h).then(emails(Act::charge, 4));
    story.on(February / 10, 19h + 2min).then(emails(Act::charge, 6));
    story.on(February / 10, 23h).then(emails(Act::refund, 7));
    story.then(emails(Act::report, 11, Date(2027y / February / 10) + 19h + 22min));
    story.on(February / 11, 2h).choose("free").shows({{"ann.named.main.used", "11"}});
}

TEST_CASE("a receipt takes a meter's units off the plan of its check", "[figures]") {
    const auto emails = [](Act act, Who who, std::int64_t units = 0) {
        return Step{.act = act, .who = who, .units = units, .is_metered = true};
    };
    Story story;
    for (const auto& [slug, limit] : {std::pair("free", 10), std::pair("pro", 20)}) {
        Step plan{.act = Act::edit_plan, .plan = slug, .is_metered = true};
        plan.named_quotas["main"] = {limit, {Every::month, "UTC"}};
        story.then(plan);
    }
    story.choose("free").then(emails(Act::check, ann_live, 6)).choose("pro");
    story.then(emails(Act::credit, ann, 7)).then(emails(Act::charge, ann_live, 22));
    story.then(emails(Act::take_back, ann_live));
    story.shows({{"ann.0.meterLines.free.emails.cost", "0"},
                 {"ann.0.meterLines.pro.emails.cost", "22"},
                 {"ann.0.meterLines.pro.emails.fromCredits", "2"},
                 {"ann.named.credits", "5"}});
}

// The same story under `quota`, and on a meter with a named quota.
class EitherKind : public Story {
public:
    explicit EitherKind(bool is_metered) : is_metered_(is_metered) {}

    Story& monthly(const char* slug, std::int64_t limit) {
        Step step{.act = Act::edit_plan, .plan = slug, .is_metered = is_metered_};
        (is_metered_ ? step.named_quotas["main"] : step.quota.emplace()) = {limit, {}, true};
        return then(step);
    }
    Story& units(Act act, std::int64_t units, std::optional<Time> time = {}) {
        const Who who = act == Act::credit ? ann : ann_live;
        return then(
            {.act = act, .who = who, .units = units, .time = time, .is_metered = is_metered_});
    }
    std::string line(int age, const std::string& plan, const std::string& part) const {
        return "ann." + std::to_string(age) +
               (is_metered_ ? ".meterLines." + plan + ".emails." : ".lines." + plan + ".live.") +
               part;
    }
    std::string credits() const { return is_metered_ ? "ann.named.credits" : "ann.credits"; }

private:
    bool is_metered_;
};

TEST_CASE("a late report stays included after a downgrade, or an edit of the plan", "[figures]") {
    EitherKind story(GENERATE(false, true));
    story.monthly("free", 40);
    story.monthly("pro", 8000).choose("pro").on(January / 10);
    GENERATE(false, true) ? story.choose("free") : story.monthly("pro", 40);
    story.units(Act::report, 850, Date(2027y / January / 9));
    story.shows({{story.line(0, "pro", "fromPlan"), "850"}});
}

TEST_CASE("a late report's overage stays after an upgrade into a new period", "[figures]") {
    EitherKind story(GENERATE(false, true));
    story.monthly("pro", 8000);
    story.monthly("free", 700).choose("free").on(January / 10);
    story.then({.act = Act::set_billing_day, .time = Date(2027y / January / 10)}).choose("pro");
    story.units(Act::charge, 1000);
    story.units(Act::report, 850, Date(2027y / January / 9));
    story.shows(
        {{story.line(1, "free", "fromPlan"), "700"}, {story.line(1, "free", "overage"), "150"}});
}

TEST_CASE("a receipt returns no credits that were spent before its check", "[figures]") {
    EitherKind story(GENERATE(false, true));
    story.monthly("pro", 1000);
    story.monthly("free", 10).choose("free");
    story.units(Act::credit, 90);
    story.units(Act::check, 100).choose("pro");
    story.units(Act::check, 75);
    story.units(Act::take_back, 0);
    story.shows({{story.credits(), "0"}, {story.line(0, "free", "fromCredits"), "90"}});
}

TEST_CASE("after a downgrade, a receipt frees only room in the lower limit", "[figures]") {
    const auto [limit, credits, from_plan, overage] =
        GENERATE(table<std::int64_t, std::string, std::string, std::string>(
            {{400, "0", "160", "0"}, {230, "100", "30", "30"}, {150, "100", "0", "60"}}));
    EitherKind story(GENERATE(false, true));
    story.monthly("free", limit);
    story.monthly("pro", 1000).choose("pro");
    story.units(Act::credit, 100);
    story.units(Act::check, 300);
    story.units(Act::charge, 200).choose("free");
    story.units(Act::charge, 160);
    story.units(Act::take_back, 0);
    story.shows({{story.line(0, "free", "fromCredits"), credits},
                 {story.line(0, "pro", "fromPlan"), "200"},
                 {story.line(0, "free", "fromPlan"), from_plan},
                 {story.line(0, "free", "overage"), overage}});
}

TEST_CASE("a statement sets prepaid units apart", "[figures]") {
    Story story = with_credits(100, Every::month);
    story.on(February / 10).then(Act::check, ann_live, 400).on(March / 1);
    story.shows({{"ann.1.cost", "400"}, {"ann.1.fromCredits", "300"}, {"ann.1.overage", "0"}});
}

TEST_CASE("a downgrade on the last day leaves the units with their plan", "[figures]") {
    Story story;
    story.plan("pro", 100'000, Every::month).plan("free", 100, Every::month).choose("pro");
    story.on(February / 10).then(Act::check, ann_live, 90'000).on(February / 28).choose("free");
    story.on(March / 1).shows({{"ann.1.included", "100"},
                               {"ann.1.plans.0.included", "100000"},
                               {"ann.1.plans.0.fromPlan", "90000"},
                               {"ann.1.overage", "0"}});
}

TEST_CASE("a trial's units stay with the trial, and a lapsed one says so", "[figures]") {
    Story story;
    story.plan("free", 100, Every::month).plan("pro", 1000, Every::month);
    story.choose("free").then(Act::check, ann_live, 90).choose("free", bob);
    story.then({.act = Act::set_expiry, .who = bob, .time = opening + days(14)});
    story.on(January / 14).choose("pro").then(Act::check, ann_live, 5).on(February / 1);
    story.shows({{"ann.1.lines.free.live.cost", "90"},
                 {"ann.1.lines.pro.live.cost", "5"},
                 {"ann.1.status", "active"},
                 {"bob.1.status", "expired"}});
}

TEST_CASE("a next plan in another zone makes no period of eight hours", "[figures]") {
    Story story;
    story.plan("free", 100, Every::month).plan("pro", 1000, Every::month, "America/Los_Angeles");
    story.choose("free").choose_next("pro").on(February / 1, 4h).then(Act::check, ann_live, 600);
    story.on(February / 2)
        .shows({{"ann.0.from", "2027-02-01T00:00:00.000Z"},
                {"ann.0.until", "2027-03-01T08:00:00.000Z"},
                {"ann.remaining", "400"}});
}

TEST_CASE("a refund just after the month's end returns its credits", "[figures]") {
    Story story = with_credits(100, Every::month);
    story.on(February / 28, 23h + 58min).then(Act::check, ann_live, 400);
    story.on(March / 1, 2min).then(Act::post);
    story.then(GENERATE(Act::refund, Act::take_back), ann_live, 400);
    story.shows({{"ann.credits", "500"},
                 {"ann.0.adjustments", "-400"},
                 {"ann.0.lines.pro.live.adjustment.fromCredits", "-300"}});
}

TEST_CASE("a refund to the customer comes off the environment that used the units", "[figures]") {
    Story story;
    story.then(Act::check, ann_live, 10).then(Act::check, ann_test, 100);
    story.then(Act::refund, ann, 100);
    story.shows({{"ann.0.cost", "10"},
                 {"ann.0.lines.null.live.cost", "10"},
                 {"ann.0.lines.null.test.cost", "0"}});
}

TEST_CASE("a key's refund undoes the customer's window, whichever key has used it", "[figures]") {
    Story story;
    story.plan("pro", 1000, Every::month).choose("pro").then(Act::check, ann_live, 40);
    story.on(February / 5);
    // So many that they are read from buckets.
    for (int i = 0; i < 100; ++i) story.then(Act::check, ann_test, i < 30 ? 1 : 0);
    story.then(Act::refund, ann_live, 45);
    story.shows({{"ann.remaining", "1000"},
                 {"ann.0.cost", "0"},
                 {"ann.0.environments.live", "-30"},
                 {"ann.0.adjustments", "-10"},
                 {"ann.0.lines.pro.live.adjustment.cost", "-40"}});
}

TEST_CASE("refunds to a key and to its customer leave no line below 0", "[figures]") {
    Story story;
    story.then(Act::check, ann_test, 20).then(Act::check, ann_live, 30);
    story.then(Act::refund, ann_test, 20).shows({{"ann.0.lines.null.live.cost", "30"}});
    story.then(Act::refund, ann, 30);
    story.shows({{"ann.0.cost", "0"}, {"ann.0.lines.null.live.adjustment.cost", "0"}});
}

TEST_CASE("a test key's refund after an upgrade takes the trial's units", "[figures]") {
    Story story;
    story.choose("free").then(Act::check, ann_test, 40);
    story.choose("pro").then(Act::check, ann_live, 50).then(Act::refund, ann_test, 40);
    story.shows({{"ann.0.lines.pro.live.cost", "50"}, {"ann.0.lines.free.test.cost", "0"}});
    story.then(Act::take_back, ann_live);
    story.shows({{"ann.0.cost", "0"}, {"ann.0.lines.pro.live.adjustment.cost", "0"}});
}

TEST_CASE("the room that a live key's refund makes pays a test key's debt", "[figures]") {
    Story story;
    story.plan("pro", 100, Every::month).choose("pro").then(Act::check, ann_live, 100);
    story.then(Act::charge, ann_test, 50).then(Act::refund, ann_live, 50);
    story.shows({{"ann.remaining", "0"},
                 {"ann.0.lines.pro.live.fromPlan", "50"},
                 {"ann.0.lines.pro.test.fromPlan", "50"},
                 {"ann.0.lines.pro.live.adjustment.overage", "0"}});
}

TEST_CASE("one refund can pass a unit first credits, and then room in the limit", "[figures]") {
    Story story;
    story.plan("pro", 5, Every::month).choose("pro").then(Act::credit, ann, 10);
    story.on(February / 5).then(Act::check, ann_live, 8).then(Act::check, ann_dev, 7);
    story.on(February / 7).then(Act::charge, ann_test, 4);
    story.on(February / 8).then(Act::refund, ann_live, 8);
    story.shows({{"ann.0.lines.pro.test.fromPlan", "4"}, {"ann.0.fromCredits", "6"}});
}

TEST_CASE("a key's refund comes off other environments once its own has nothing", "[figures]") {
    Story story;
    story.then(Act::check, ann_live, 30).then(Act::check, ann_test, 20);
    story.then(Act::refund, ann, 20).then(Act::refund, ann_test, 20);
    story.shows({{"ann.0.environments.live", "30"},
                 {"ann.0.lines.null.live.cost", "10"},
                 {"ann.0.lines.null.live.adjustment.cost", "0"}});
}

TEST_CASE("later refunds find traded units in their new environment", "[figures]") {
    Story story;
    story.on(January / 9).then(Act::check, ann_live, 30);
    story.on(February / 2).then(Act::check, ann_test, 20).then(Act::refund, ann_live, 20);
    story.on(February / 9);
    if (GENERATE(false, true)) story.then(Act::prune, ann, 1).then(Act::restart, ann, 1);
    story.then(Act::refund, ann, 30);
    story.shows({{"ann.0.adjustments", "-30"},
                 {"ann.0.lines.null.live.adjustment.cost", "-30"},
                 {"ann.0.lines.null.test.adjustment.cost", "0"}});
}

TEST_CASE("payments that pass to traded units are adjustments", "[figures]") {
    Story story;
    story.plan("free", 20, Every::month, "Pacific/Auckland").plan("prepaid", 5, Every::never);
    story.choose("prepaid").then(Act::charge, ann_test, 10).choose("");
    story.then(Act::charge, ann_test, 16).choose("prepaid").then(Act::credit, ann, 40);
    story.on(January / 12).then(Act::charge, ann_live, 12).then(Act::check, ann_dev, 6);
    story.on(January / 14).choose("free").then(Act::check, ann_live, 9);
    story.then(Act::refund, ann_dev, 10).then(Act::refund, ann_test, 41);
    story.shows({{"ann.1.lines.prepaid.live.fromPlan", "12"},
                 {"ann.1.lines.prepaid.live.overage", "0"},
                 {"ann.1.lines.prepaid.live.adjustment.fromPlan", "5"}});
}

TEST_CASE("a late report in a refund's batch keeps its place among the units", "[figures]") {
    Story story;
    story.plan("prepaid", 5, Every::never).choose("prepaid").then(Act::charge, ann_live, 5);
    story.on(January / 6, 22h + 35min).then(Act::set_expiry, bob).then(Act::charge, ann_dev, 15);
    const Time earlier = Date(2027y / January / 6) + 22h + 35min + 1ms;
    story.on(January / 6, 22h + 39min);
    story.then({.act = Act::report, .who = ann_test, .units = 9, .time = earlier});
    Step refund{Act::refund, ann_live, 5};
    refund.joins_batch = true;
    story.then(refund).shows(
        {{"ann.0.lines.prepaid.test.fromPlan", "5"}, {"ann.0.lines.prepaid.dev.overage", "15"}});
}

TEST_CASE("a debt that a daily plan has ended stays overage, and counts as usage", "[figures]") {
    Story story;
    story.plan("pro", 100, Every::month).plan("free", 20, Every::day);
    story.plan("ent", 1000, Every::month).choose("pro").then(Act::charge, ann_live, 150);
    story.on(January / 3).choose("free").choose("pro").shows({{"ann.remaining", "0"}});
    story.then(Act::credit, ann, 50).shows({{"ann.remaining", "50"}, {"ann.0.overage", "50"}});
    story.choose("ent").shows({{"ann.remaining", "900"}, {"ann.0.overage", "50"}});
}

TEST_CASE("a resting debt is billed until it returns and is paid", "[figures]") {
    Story story = with_credits(0, Every::never).plan("free", 100, Every::month);
    story.then(Act::charge, ann_live, 550).choose("free").on(February / 2);
    story.shows({{"ann.1.overage", "50"}});
    story.choose("pro").then(Act::credit, ann, 50);
    story.shows({{"ann.0.lines.pro.live.adjustment.overage", "-50"}});
}

TEST_CASE("a recount leaves out what credits paid, however many checks came before", "[figures]") {
    Story story = with_credits(10, Every::day).plan("ent", 1000, Every::month);
    for (int i = 0; i < 1100; ++i) story.then(Act::check, ann_live, 0);
    story.on(February / 3).then(Act::check, ann_live, 210).on(February / 4).choose("ent");
    story.shows({{"ann.remaining", "1290"}});
}

TEST_CASE("a recount leaves out what credits paid on a removed day", "[figures]") {
    Story story = with_credits(10, Every::day).plan("ent", 1000, Every::month);
    story.then(Act::check, ann_live, 1).on(February / 3).then(Act::check, ann_live, 210);
    story.on(February / 9).then(Act::prune, ann, 1).then(Act::restart, ann, GENERATE(0, 1));
    story.choose("ent").shows({{"ann.remaining", "1290"}});
}

TEST_CASE("a daily plan in between erases no prepaid debt", "[figures]") {
    Story story = with_credits(0, Every::never).plan("free", 100, Every::day);
    story.then(Act::charge, ann_live, 550).on(January / GENERATE(1, 5));
    story.choose("free").choose("pro").shows({{"ann.remaining", "-50"}});
}

TEST_CASE("a daily plan in between refills no exhausted plain account", "[figures]") {
    Story story;
    story.plan("prepaid", 100, Every::never).plan("free", 10, Every::day).choose("prepaid", team);
    story.then(Act::check, team_live, 100).on(January / 5).choose("free", team);
    story.shows({{"team.remaining", "10"}});
    story.choose("prepaid", team).shows({{"team.remaining", "0"}});
}

TEST_CASE("a daily plan in between adds nothing to a key, or after its day", "[figures]") {
    Story story;
    story.plan("pro", 100, Every::month).plan("free", 10, Every::day);
    for (const Who who : {solo, team}) story.choose("pro", who).then(Act::charge, who, 60);
    story.on(January / 5).choose("free", solo).choose("free", team).choose("pro", solo);
    story.on(January / 6).choose("pro", team);
    story.shows({{"solo.remaining", "100"}, {"team.remaining", "100"}});
}

TEST_CASE("what a refund takes off a resting debt outlasts retention", "[figures]") {
    const Who who = GENERATE(ann, team, solo);
    Story story;
    story.plan("prepaid", 100, Every::never).plan("free", 10, Every::day).choose("prepaid", who);
    story.then(Act::charge, who, 150).choose("free", who).then(Act::refund, who, 5);
    story.choose("prepaid", who).choose("free", who).then(Act::refund, who, 20);
    story.on(January / 9).then(Act::prune, ann, 1).then(Act::restart, ann, 1);
    story.choose("prepaid", who).shows({{std::string(parties.at(who).name) + ".remaining", "-25"}});
}

TEST_CASE("a quota that returns from an equally long one adds nothing to the count", "[figures]") {
    Story story;
    story.plan("pro", 100, Every::month).plan("ent", 100, Every::month, "America/Los_Angeles");
    story.choose("pro", team).on(February / 1, 4h).then(Act::check, team_live, 60);
    story.on(February / 2).choose("ent", team).choose("pro", team);
    story.shows({{"team.remaining", "100"}});
}

TEST_CASE("a key is refunded what it has reported for a removed day", "[figures]") {
    Story story;
    story.on(January / 7).then(Act::prune, ann, 1).report(ann_live, 2, 72h);
    if (GENERATE(false, true))
        story.on(January / 12).then(Act::prune, ann, 1).then(Act::restart, ann, 1);
    story.then(Act::refund, ann_live, 7).then(Act::refund, ann_live, 7);
    story.shows({{"ann.0.refunded", "2"}, {"ann.0.cost", "0"}});
}

TEST_CASE("a key's late report counts as if it had come before a later refund", "[figures]") {
    Story story;
    story.plan("prepaid", 100, Every::never).then(Act::charge, solo, 1);
    story.on(January / 13).choose("prepaid", solo).on(January / 16).then(Act::refund, solo, 1);
    story.report(solo, 2, 9h).on(January / 20);
    if (GENERATE(false, true)) story.then(Act::prune, ann, 1);
    story.choose("", solo).choose("prepaid", solo).shows({{"solo.remaining", "99"}});
}

TEST_CASE("credits that were spent before a removed window start pay nothing in it", "[figures]") {
    Story story;
    story.plan("prepaid", 0, Every::never).plan("free", 5, Every::day);
    story.plan("pro", 40, Every::month).choose("prepaid", team).choose("free", team);
    story.then(Act::charge, team_live, 9).then(Act::credit, team, 25);
    story.on(February / 12).then(Act::prune, ann, 1);
    story.on(February / 20).then(Act::charge, team_live, 7).choose("prepaid", team);
    story.choose("pro", team).shows({{"team.remaining", "54"}});
}

TEST_CASE("an upgrade cancels a planned downgrade", "[figures]") {
    Story story;
    story.choose("pro").choose_next("free").choose("ent").on(February / 1);
    story.shows({{"ann.0.plan", "ent"}});
}

}  // namespace keyledger::metering
