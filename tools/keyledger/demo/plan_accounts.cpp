// The plans and customers (declared in plan.hpp).

#include "tools/keyledger/demo/plan.hpp"
#include "tools/keyledger/demo/requests.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;

struct DemoTier {
    std::string_view slug, name;
    std::uint32_t per_minute = 0;
    std::uint64_t per_month = 0;
};

// The manual's examples create the plan "pro", so that slug stays free.
constexpr DemoTier starter_tier{"starter", "Starter", 300, 100'000},
    growth_tier{"growth", "Growth", 1200, 500'000},
    agency_tier{"agency", "Agency", 6000, 2'000'000};

constexpr std::array metered_programs{
    DemoProgram{"backend", "live", "leads:read,leads:write", "leads:read", Rhythm::steady, 800},
    DemoProgram{"website", "live", "leads:write", "leads:write", Rhythm::evening, 220},
    DemoProgram{"reports", "live", "campaigns:read", "campaigns:read", Rhythm::office, 120},
};

// Billing days are counted back from today, so that no quota has just been reset on any date.
Timestamp billing_day(const DemoPlanner& planner, std::size_t days_ago) {
    return std::chrono::floor<days>(planner.now) - days(days_ago);
}

// A customer who has used `units` of the quota at the time `at`.
struct MeteredCustomer {
    std::string_view name;
    DemoTier tier;
    std::size_t billed_days_ago = 0;
    std::uint64_t units = 0;
    Timestamp at{};
};

// Returns the digest of their first key.
Digest plan_metered(DemoPlanner& planner, const DemoActor& by, const MeteredCustomer& metered) {
    const DemoCustomer owner{metered.name, metered.tier.slug};
    const Timestamp day = billing_day(planner, metered.billed_days_ago);
    const Digest token = planner.digest();
    std::vector<DemoClient> clients;
    double expected = 0;
    for (const DemoProgram& program : metered_programs) {
        const Timestamp created = planner.moment(day - days(40), day - days(20));
        CreateKey create = key_for(hostreach_product(), owner, program);
        if (clients.empty()) create.digest = token;
        if (program.name == "website")
            create.settings.allowed_origins = {"https://www.example.com"};
        clients.push_back({.key = planner.create(created, by, std::move(create)),
                           .program = &program,
                           .counted = day - days(16),  // the last period stays within its quota
                           .until = planner.now,
                           .address = "203.0.113.40",
                           .is_exact = true});
        expected += expected_requests(clients.back(), day, metered.at);
    }
    for (DemoClient& client : clients) {
        client.size = static_cast<double>(metered.units) / expected;
        planner.add_client(std::move(client));
    }
    planner.sign_up(by, hostreach_product().workspace, owner, day);
    return token;
}

void plan_used_up_quota(DemoPlanner& planner, const DemoActor& by) {
    // The leader decides the last checks of a quota one by one.
    constexpr std::uint64_t last_units = 30;
    const Timestamp morning =
        std::min<Timestamp>(std::chrono::floor<days>(planner.now) + 7h + 12min, planner.now - 2h);
    const Digest token = plan_metered(
        planner, by, {"Globex", growth_tier, 23, growth_tier.per_month - last_units, morning});
    UseKey use;
    use.digest = token;
    use.scopes = {std::string(metered_programs.front().asks)};
    DemoStep step{.time = morning, .key = {}, .submission = {}, .customer = "Globex"};
    step.submission.command = std::move(use);
    // Each program's count may be rounded down by one.
    for (std::uint64_t i = 0; i < last_units + metered_programs.size(); ++i) planner.add_step(step);
}

Command add_token_meter(const LedgerView& state) {
    const WorkspaceState& workspace = *state.workspace(horneross_product().workspace);
    ChangeWorkspace change{workspace.document, workspace.revision};
    change.document.meters = {{.name = "tokens"}};
    return change;
}

NamedLimit token_quota(std::string name, std::uint64_t limit, CalendarUnit unit,
                       std::uint64_t overage) {
    return {.name = std::move(name),
            .kind = LimitKind::quota,
            .meter = "tokens",
            .allowance = {.limit = limit,
                          .window = {},
                          .unit = unit,
                          .time_zone = "UTC",
                          .overdraft = 10'000},
            .overage = overage};
}

// Horneross bills the tokens of its agents each evening. Twenty days make 6,200,000.
void plan_overage(DemoPlanner& planner, const DemoStaff& staff) {
    const std::string_view workspace = horneross_product().workspace;
    const DemoCustomer& owner = horneross_product().customers.back();
    planner.sign_up(staff.horneross_backend, workspace, owner, billing_day(planner, 20));
    CreatePlan create{std::string(workspace), std::string(owner.plan), {}};
    create.terms.name = "Agencia";
    create.terms.named_limits = {
        token_quota("daily", 1'000'000, CalendarUnit::day, 0),
        token_quota("monthly", 5'000'000, CalendarUnit::month, 10'000'000)};
    planner.react(planner.first_sign_up() - 1min, staff.administrator, add_token_meter);
    planner.change(planner.first_sign_up() - 1min, staff.administrator, {}, std::move(create),
                   "nueva lista de precios");
    for (std::size_t ago = 1; ago < 30; ++ago) {
        const auto charge = [=](const LedgerView& state) -> Command {
            return ChargeKey{.key = state.customer(workspace, owner.name)->id,
                             .meters = {{"tokens", 250'000 + ago * 3 % 5 * 30'000}}};
        };
        planner.react(billing_day(planner, ago) + 22h, staff.horneross_backend, charge);
    }
}

}  // namespace

void plan_accounts(DemoPlanner& planner, const DemoStaff& staff) {
    const Timestamp now = planner.now;
    for (const DemoCustomer& owner : hostreach_product().customers)
        planner.sign_up(staff.backend, hostreach_product().workspace, owner,
                        billing_day(planner, 8 + planner.dice.below(15)));

    plan_used_up_quota(planner, staff.backend);
    plan_metered(planner, staff.backend, {"Initech", starter_tier, 19, 93'417, now});
    plan_metered(planner, staff.backend, {"Seaview Lettings", growth_tier, 24, 421'682, now});
    const Timestamp overdue = planner.moment(now - days(3), now - days(2));
    plan_metered(planner, staff.backend, {"Dune Lodges", starter_tier, 21, 6'204, overdue});
    planner.suspend(overdue, staff.support, hostreach_product().workspace, "Dune Lodges",
                    "unpaid invoice, ticket 4911");

    for (const DemoTier& tier : {starter_tier, growth_tier, agency_tier}) {
        CreatePlan create{std::string(hostreach_product().workspace), std::string(tier.slug), {}};
        create.terms.name = tier.name;
        create.terms.rate_limit = RateLimit{.limit = tier.per_minute, .window = 1min};
        create.terms.quota = QuotaLimit{.limit = tier.per_month,
                                        .window = {},
                                        .unit = CalendarUnit::month,
                                        .time_zone = "UTC",
                                        .overdraft = tier.per_month / 100};
        planner.change(planner.first_sign_up() - 1min, staff.administrator, {}, std::move(create),
                       "new price list");
    }
    plan_overage(planner, staff);
}

}}  // namespace keyledger::tools
