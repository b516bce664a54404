// Free environments, a plan's limit for each key, and the next plan.

#include "ledger/rules/key_terms.hpp"

#include "projections/tables/record_codec.hpp"
#include "tests/support/limit_commands.hpp"

#include <catch2/catch.hpp>

namespace keyledger::key_terms_test {
namespace {

using namespace std::chrono_literals;

WorkspaceDocument with_free_tests() {
    WorkspaceDocument acme = document("acme");
    acme.environments.back().is_free = true;
    acme.environments.back().rate_limit = RateLimit{60, 1min};
    return acme;
}

// Customer 9 is on `pro`, and has the live key 1 and the free key 2.
struct Shop : Given {
    explicit Shop(const PlanTerms& pro = {}, std::optional<RateLimit> own_rate = {})
        : Given({started_newest(), made(with_free_tests())}) {
        for (const char* slug : {"pro", "free", "ent"}) {
            Draft plan = made(document("acme"));
            plan.body = PlanSet{.slug = slug, .revision = 1, .after = pro};
            and_given(dawn, plan);
        }
        CreateKey customer = account_with(9, {});
        customer.environment = "test";
        customer.settings.owner = "ada";
        customer.settings.plan = "pro";
        customer.settings.customer_since = dawn;
        CreateKey live = key_with(1, {}, key_id(9));
        live.settings.rate_limit = own_rate;
        CreateKey test = key_with(2, QuotaLimit{3, {}}, key_id(9));
        test.environment = "test";
        for (const CreateKey& key : {customer, live, test}) and_given(dawn, made(key));
    }

    void apply(const Command& command) { REQUIRE(when(command).result()); }
    const KeyState& customer() { return *ledger().view.key(key_id(9)); }
    std::int64_t remaining() {
        return quota_remaining(*customer().quota(), ledger().view.use(key_id(9)), noon);
    }
    int allowed(std::uint32_t key, int checks, Timestamp now = noon) {
        int count = 0;
        for (int i = 0; i < checks; ++i)
            if (when(check_of(key, 1), now).result()->use.outcome == Outcome::valid) ++count;
        return count;
    }
    // An empty slug is left out of the request.
    void change_plans(const std::string& plan, const std::string& next) {
        ChangeKey change{.key = key_id(9), .settings = {.plan = plan, .next_plan = next}};
        if (!plan.empty()) change.changed |= bit_of(Setting::plan);
        if (!next.empty()) change.changed |= bit_of(Setting::next_plan);
        apply(change);
    }
};

PlanTerms twenty_a_month() {
    return {.quota = calendar_quota(20, CalendarUnit::month)};
}

}  // namespace

TEST_CASE("free checks and charges leave the whole quota to production") {
    Shop shop(twenty_a_month());
    CHECK(shop.allowed(2, 20) == 20);
    shop.apply(ChargeKey{key_id(2), 500});
    CHECK(shop.ledger().view.use(key_id(2)).quota_spent == 0);
    CHECK(shop.allowed(1, 21) == 20);
}

TEST_CASE("a free key passes a debt but not a rate limit or a suspension") {
    Shop shop(twenty_a_month());
    shop.apply(ChargeKey{key_id(9), 25});
    CHECK(shop.allowed(2, 70) == 60);
    CHECK(shop.remaining() == -5);
    shop.and_given(noon, of_key(9, KeySuspended{key_id(9)}));
    CHECK(shop.allowed(2, 1, noon + 1min) == 0);
}

TEST_CASE("quotas apply again when an environment is no longer free") {
    Shop shop(twenty_a_month());
    CHECK(shop.allowed(2, 10) == 10);
    shop.apply(ChangeWorkspace{document("acme"), 1});
    CHECK(shop.allowed(2, 10) == 3);
    CHECK(shop.remaining() == 17);
}

TEST_CASE("a workspace's record keeps its free environments") {
    const WorkspaceState workspace{.document = with_free_tests()};
    std::string bytes;
    FieldWriter{bytes}(workspace);
    WorkspaceState read;
    FieldReader{bytes}(read);
    CHECK((read == workspace));
}

TEST_CASE("a plan's limit for each key holds beside a slower limit with a longer window") {
    Shop shop({.key_rate_limit = RateLimit{5, 1min}}, RateLimit{12, 24h});
    CHECK(shop.allowed(1, 40) == 5);
    CHECK(shop.allowed(1, 40, noon + 1min) == 5);
    CHECK(shop.allowed(1, 40, noon + 2min) == 2);
}

TEST_CASE("a key has a second rate window only if it could exceed its plan's") {
    const auto has_burst = [](RateLimit own) {
        KeyState key;
        key.plan.key_rate_limit = RateLimit{5, 1min};
        key.settings.rate_limit = own;
        return KeyTerms(key, document("acme")).rate(Limit::rate, true) != nullptr;
    };
    CHECK(has_burst({1000, 24h}));
    CHECK_FALSE(has_burst({5, 24h}));
    CHECK_FALSE(has_burst({4, 1min}));
    CHECK_FALSE(has_burst({1000, 1min}));
}

TEST_CASE("another plan cancels the next plan unless the request repeats it") {
    Shop shop;
    shop.change_plans("", "free");
    shop.change_plans("pro", "");
    CHECK(shop.customer().settings.next_plan == "free");
    shop.change_plans("ent", "free");
    CHECK(shop.customer().settings.next_plan == "free");
    shop.change_plans("pro", "");
    CHECK(shop.customer().settings.next_plan.empty());
    CHECK_FALSE(shop.customer().settings.next_plan_at);
}

}  // namespace keyledger::key_terms_test
