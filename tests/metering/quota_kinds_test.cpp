// The same history must give the same answers, balances and statements under `quota`, under a named
// quota on `cost`, and on a meter. The customer has one calendar, and a quota throughout.

#include "tests/metering/metered_ledger.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <random>
#include <string>
#include <utility>

namespace keyledger::metering::quota_kinds_test {
namespace {

using namespace std::chrono_literals;

enum class Kind : std::uint8_t { quota, named, meter };

Steps common_steps(std::uint64_t seed) {
    std::mt19937_64 engine(seed);
    const auto any = [&](const auto& list) { return list.at(engine() % list.size()); };
    constexpr std::array acts{Act::check,    Act::check,         Act::take_back, Act::take_back,
                              Act::charge,   Act::report,        Act::credit,    Act::refund,
                              Act::set_plan, Act::set_next_plan, Act::edit_plan, Act::post};
    const Time chosen = opening + 1h;
    Steps steps;
    for (Time now = opening; steps.size() < 120;) {
        const std::size_t done = steps.size();
        Step step{any(acts), ann_live, draw<std::int64_t>(engine, 1, 30), any(plan_slugs)};
        if (done < plan_slugs.size()) step = {Act::edit_plan, ann, 0, plan_slugs.at(done)};
        if (done == plan_slugs.size()) step.act = Act::set_plan;
        if (step.act == Act::credit || step.act >= Act::set_plan) step.who = ann;
        if (step.act == Act::edit_plan)
            step.quota = {any(std::array{0, 20, 50, 100, 200}), {}, true, any(std::array{0, 40})};
        const int seconds_max = done > plan_slugs.size() && engine() % 8 == 0 ? 600'000 : 90;
        now += std::chrono::seconds(draw(engine, 1, seconds_max));
        if (done == plan_slugs.size()) now = chosen;
        step.at = now;
        if (step.act == Act::report) {
            step.time = std::max(chosen + 1ms, now - draw(engine, 1, 20'000) * 1001ms);
            step.is_overdrawn = true;
        }
        steps.push_back(std::move(step));
    }
    return steps;
}

Step step_of_kind(Step step, Kind kind) {
    step.is_metered = kind == Kind::meter;
    if (step.quota && kind != Kind::quota)
        step.named_quotas["main"] = *std::exchange(step.quota, {});
    return step;
}

// What the kinds have in common, under the same names.
Facts common_facts(const Facts& all, Kind kind, std::int64_t overage) {
    const auto number = [&](const char* name) -> std::int64_t {
        return all.contains(name) ? std::stoll(all.at(name)) : 0;
    };
    Facts facts;
    note(facts, "room",
         kind == Kind::quota ? number("ann.remaining") + overage : number("ann.named.main.room"));
    note(facts, "credits",
         std::max<std::int64_t>(number(kind == Kind::meter ? "ann.named.credits" : "ann.credits"),
                                0));
    const std::string lines = kind == Kind::meter ? ".meterLines." : ".lines.";
    const std::string subject = kind == Kind::meter ? ".emails." : ".live.";
    for (const auto& [name, value] : all) {
        if (value == "0" || name.find(lines) == std::string::npos) continue;
        std::string line = name;
        line.replace(line.find(lines), lines.size(), ".");
        facts[line.replace(line.find(subject), subject.size(), ".")] = value;
    }
    return facts;
}

std::string listed(const Facts& facts) {
    std::string text;
    for (const auto& [name, value] : facts) text.append(name).append("=").append(value) += '\n';
    return text;
}

}  // namespace

TEST_CASE("quota, a named quota on cost and a meter bill the same history alike", "[kinds]") {
    const std::uint64_t first = test_seed();
    for (std::uint64_t seed = first; seed < first + budget(6U, 200U); ++seed) {
        std::array<MeteredLedger, 3> ledgers;
        std::map<std::string, std::int64_t> overages;  // by plan
        Step receipt;
        std::string trace = "KEYLEDGER_TEST_SEED=" + std::to_string(seed);
        for (Step step : common_steps(seed)) {
            if (step.act == Act::edit_plan) overages[step.plan] = step.quota->overage;
            if (step.act == Act::take_back && step.at < receipt.at + 10min) {
                step.units = receipt.units;
                step.time = receipt.at;
            }
            trace += '\n' + spelled(step);
            INFO(trace);
            Facts wanted;
            for (const Kind kind : {Kind::quota, Kind::named, Kind::meter}) {
                MeteredLedger& ledger = ledgers.at(static_cast<std::size_t>(kind));
                Facts found = ledger.take(step_of_kind(step, kind));
                const Facts all = ledger.facts(step.act == Act::post);
                found.merge(common_facts(all, kind, overages[all.at("ann.0.plan")]));
                if (kind == Kind::quota) wanted = found;
                CAPTURE(kind);
                REQUIRE(listed(found) == listed(wanted));
            }
            // A refund by hand may have taken the check's units.
            if (step.act == Act::take_back || step.act == Act::refund) receipt = {};
            if (step.act == Act::check && wanted.at("verdict") == "valid") receipt = step;
        }
        for (MeteredLedger& ledger : ledgers) ledger.verify();
    }
}

}  // namespace keyledger::metering::quota_kinds_test
