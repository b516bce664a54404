#include "ledger/policy/named_terms.hpp"

#include "ledger/policy/adopted_limits.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/rules/quota.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

std::string pointer_to_limit(const NamedLimit& limit, std::string_view field = {}) {
    return ("/namedLimits/" + limit.name + (field.empty() ? "" : "/")).append(field);
}

// What these take in a leaf (ledger/stored/event.capnp), with the reference to them.
std::size_t bytes_in_terms(const std::string& text) {
    return 8 * (text.size() / 8 + 2);
}

std::size_t bytes_in_terms(const NamedLimit& limit) {
    std::size_t bytes = 48 + bytes_in_terms(limit.name) + bytes_in_terms(limit.meter) +
                        bytes_in_terms(limit.allowance.time_zone);
    for (const std::string& meter : limit.except) bytes += bytes_in_terms(meter);
    return bytes;
}

// A leaf must hold the terms before and after a change, and PlanSet::ends.
Result<void> require_room_for_terms(std::size_t limits, std::size_t bytes) {
    constexpr std::size_t bytes_max = 28'000;
    if (limits > named_limits_max) return Rejection{Refusal::too_many_limits, "/namedLimits"};
    if (bytes <= bytes_max) return {};
    return Rejection{Refusal::document_too_large,
                     "/namedLimits",
                     {std::to_string(bytes) + " > " + std::to_string(bytes_max)}};
}

// Built-in meters pass too.
Result<void> require_meter(const WorkspaceDocument& workspace, const std::string& name,
                           std::string pointer) {
    if (is_built_in_meter(name) || find_meter(workspace, name)) return {};
    return Rejection{Refusal::unknown_meter, std::move(pointer), {name}};
}

// Empty if all fields suit the limit's kind.
std::string_view unsuited_field(const NamedLimit& limit) {
    if (limit.is_quota() && limit.is_per_key) return "per";
    if (limit.is_quota()) return limit.except.empty() ? "" : "except";
    const QuotaLimit& allowance = limit.allowance;
    if (!allowance.window) return "window";
    if (allowance.limit == 0 || allowance.limit > rate_limit_max) return "limit";
    if (!allowance.time_zone.empty()) return "timeZone";
    if (allowance.overdraft != 0) return "overdraft";
    return limit.overage == 0 ? "" : "overage";
}

Result<void> require_valid_limit(const WorkspaceDocument& workspace, const NamedLimit& limit) {
    // The unnamed limits go by these in documents and headers.
    constexpr auto reserved = std::to_array<std::string_view>(
        {"rateLimit", "keyRateLimit", "quota", "default", "account", "account-quota"});
    if (std::ranges::count(reserved, limit.name) > 0)
        return Rejection{Refusal::name_reserved, pointer_to_limit(limit), {limit.name}};
    TRY(require_meter(workspace, limit.meter, pointer_to_limit(limit, "meter")));
    if (const std::string_view field = unsuited_field(limit); !field.empty())
        return Rejection{Refusal::wrong_limit_kind, pointer_to_limit(limit, field)};
    const std::string pointer = pointer_to_limit(limit, "except");
    if (limit.except.size() > meters_of_check_max)
        return Rejection{Refusal::too_many_limits, pointer};
    for (const std::string& meter : limit.except) {
        TRY(require_meter(workspace, meter, pointer));
        if (is_built_in_meter(meter) || meter == limit.meter)
            return Rejection{Refusal::limit_never_applies, pointer, {meter}};
    }
    return {};
}

// The customer's limit, with the parts that it needs from the plan's.
Result<NamedLimit> completed_limit(const OwnLimit& own, const PlanTerms& terms) {
    NamedLimit limit = own.values;
    const auto planned = std::ranges::find(terms.named_limits, limit.name, &NamedLimit::name);
    if (planned == terms.named_limits.end()) {
        if (own.missing_part().empty()) return limit;
        return Rejection{
            Refusal::limit_incomplete, pointer_to_limit(limit, own.missing_part()), {limit.name}};
    }
    if (!own.has(LimitPart::kind)) limit.kind = planned->kind;
    if (!own.has(LimitPart::meter)) limit.meter = planned->meter;
    if (!own.has(LimitPart::limit)) limit.allowance.limit = planned->allowance.limit;
    if (!own.has(LimitPart::window)) limit.allowance.window = planned->allowance.window;
    return limit;
}

Result<void> require_valid_own_limits(const WorkspaceDocument& workspace, const PlanTerms& terms,
                                      const KeySettings& before, const KeySettings& after) {
    const auto had = named_limits_under(terms, before), has = named_limits_under(terms, after);
    if (has.size() > std::max(had.size(), named_limits_max))
        return Rejection{Refusal::too_many_limits, "/namedLimits"};
    for (const OwnLimit& own : after.named_limits) {
        if (std::ranges::count(before.named_limits, own) > 0) continue;
        const NamedLimit limit = TRY(completed_limit(own, terms));
        TRY(require_valid_limit(workspace, limit));
        // Dormant ones count too, so that no plan leaves a meter with over twice the maximum.
        const auto owned = std::ranges::count_if(after.named_limits, [&](const OwnLimit& one) {
            return one.values.meter == limit.meter;
        });
        const std::size_t room = std::max(limits_on(had, limit.meter).size(), limits_of_meter_max);
        if (limits_on(has, limit.meter).size() > room ||
            std::cmp_greater(owned, limits_of_meter_max))
            return Rejection{Refusal::too_many_limits, pointer_to_limit(limit, "meter")};
    }
    return {};
}

// Overage on any other quota would silently have no effect.
Result<void> require_overage_on_main(std::span<const NamedLimit> limits,
                                     const KeyId* customer = nullptr) {
    for (const NamedLimit& limit : limits) {
        if (limit.overage == 0 || limit.is_main) continue;
        std::string other = "quota";
        for (const NamedLimit& one : limits_on(limits, limit.meter))
            if (one.is_main) other = one.name;
        if (customer) other.append(" (").append(to_text(*customer)).append(")");
        return Rejection{Refusal::overage_misplaced, pointer_to_limit(limit, "overage"), {other}};
    }
    return {};
}

bool may_displace_overage(const KeySettings& own) {
    return !own.closed_at && (own.quota_override || !own.named_limits.empty());
}

// A quota from an adoption displaces nothing, because it ends when their first plan starts.
KeySettings at_start_of_next_plan(const Circumstances& given, const std::string& workspace,
                                  const KeySettings& before, KeySettings after) {
    if (!before.customer_since || !after.plan.empty()) return after;
    const std::uint32_t named = difference(before, after).changed;
    after.plan = after.next_plan;
    if (const KeyState* customer = given.state.customer(workspace, before.owner))
        yield_to_first_plan(given, *customer, named, after);
    return after;
}

Result<void> require_overage_of_customers(const Circumstances& given, const std::string& workspace,
                                          const Plan& before, const PlanTerms& after) {
    // A change of sizes alone must stay quick.
    const auto is_alike = [](const NamedLimit& one, const NamedLimit& other) {
        return one.name == other.name && one.kind == other.kind && one.meter == other.meter &&
               has_same_windows(one.allowance, other.allowance) &&
               (one.overage > 0) == (other.overage > 0);
    };
    if (before.terms.quota.has_value() == after.quota.has_value() &&
        std::ranges::equal(before.terms.named_limits, after.named_limits, is_alike))
        return {};
    std::vector<std::pair<KeyId, KeySettings>> displacing;
    given.state.each_key(workspace, [&](const KeyState& key) {
        const KeySettings& own = key.settings;
        if (may_displace_overage(own) && !own.owner.empty() && names_plan(own, before.slug) &&
            !require_overage_on_main(named_limits_under(after, own)))
            displacing.emplace_back(key.id, own);
    });
    for (const auto& [id, own] : displacing) {
        const KeySettings then = at_start_of_next_plan(given, workspace, own, own);
        TRY(require_overage_on_main(named_limits_under(after, then), &id));
    }
    return {};
}

// PlanUsers doesn't count these accounts.
bool has_shared_account_in_use(const Circumstances& given, std::string_view workspace,
                               std::string_view plan) {
    return given.state.any_key_on_plan(workspace, plan, [&](const KeyState& account) {
        return is_shared_account(account) && !account.is_closed() &&
               given.state.any_key_in(account, [](const KeyState& key) { return !key.revoked_at; });
    });
}

}  // namespace

Result<void> require_used_meters(const Circumstances& given, const WorkspaceState& before,
                                 const WorkspaceDocument& after) {
    const auto is_removed = [&](const std::string& meter) {
        return find_meter(before.document, meter) && !find_meter(after, meter);
    };
    if (std::ranges::none_of(before.document.meters, is_removed, &Meter::name)) return {};
    Result<void> result;
    const auto note = [&](const std::string& meter, const std::string& user) {
        if (is_removed(meter))
            result = Rejection{Refusal::meter_in_use, "/meters/" + meter, {meter, user}};
    };
    const auto note_limit = [&](const NamedLimit& limit, const std::string& user) {
        note(limit.meter, user);
        for (const std::string& meter : limit.except) note(meter, user);
    };
    for (const Plan& plan : before.plans.all())
        for (const NamedLimit& limit : plan.terms.named_limits)
            if (!plan.is_deleted) note_limit(limit, plan.slug);
    if (!result) return result;
    given.state.each_key(after.slug, [&](const KeyState& key) {
        // Nobody could change a customer who is closed or erased.
        if (!key.is_customer() || key.is_closed() || key.settings.owner.empty()) return;
        for (const OwnLimit& own : key.settings.named_limits)
            note_limit(own.values, to_text(key.id));
        const KeyUse use = given.state.use(key.id);
        for (const MeterBalance& balance : use.meters.all())
            if (balance.credits > 0) note(balance.meter, to_text(key.id));
    });
    return result;
}

Result<void> require_valid_plan(const WorkspaceDocument& workspace, const PlanTerms& after,
                                std::span<const std::string> old_scopes) {
    std::size_t bytes = 0;
    if (after.scopes) {
        for (const std::string& scope : *after.scopes) {
            bytes += bytes_in_terms(scope);
            if (!in_catalogue(workspace, scope) && std::ranges::count(old_scopes, scope) == 0)
                return Rejection{Refusal::scope_not_in_catalogue, "/scopes", {scope}};
        }
    }
    for (const NamedLimit& limit : after.named_limits) bytes += bytes_in_terms(limit);
    TRY(require_room_for_terms(after.named_limits.size(), bytes));
    for (const NamedLimit& limit : after.named_limits) TRY(require_valid_limit(workspace, limit));
    const std::vector<NamedLimit> limits = named_limits_under(after, {});
    for (const NamedLimit& limit : limits) {
        if (limits_on(limits, limit.meter).size() > limits_of_meter_max)
            return Rejection{Refusal::too_many_limits, pointer_to_limit(limit, "meter")};
    }
    return require_overage_on_main(limits);
}

Result<void> require_valid_plan(const Circumstances& given, const WorkspaceDocument& workspace,
                                const Plan& before, const PlanTerms& after) {
    TRY(require_valid_plan(workspace, after, before.scopes.all()));
    const auto [keys, accounts, customers] = given.state.plan_users(workspace.slug, before.slug);
    if (accounts > 0) TRY(require_overage_of_customers(given, workspace.slug, before, after));
    if (!after.is_for_customers()) return {};
    const bool has_overage = after.has_quota_overage();
    const char* const pointer = has_overage ? "/quota/overage" : "/namedLimits";
    std::int64_t plain = accounts - customers;
    if (plain == 0 && keys == 0 && !before.terms.is_for_customers() &&
        has_shared_account_in_use(given, workspace.slug, before.slug))
        plain = 1;
    if (keys > 0 || plain > 0) {
        return Rejection{
            Refusal::plan_has_keys, pointer, {std::to_string(keys), std::to_string(plain)}};
    }
    if (!has_overage) return {};
    return require_format(given, quota_overage_format, pointer);
}

Result<void> require_plan_for_keys(const Plans& plans, const std::string& slug) {
    const Plan* plan = plans.find(slug);
    if (!plan || !plan->terms.is_for_customers()) return {};
    return Rejection{Refusal::plan_for_customers, "/plan", {slug}};
}

Result<void> require_valid_own_terms(const Circumstances& given, const WorkspaceState& workspace,
                                     const KeySettings& before, const KeySettings& after) {
    // No other edit, such as an expiry or a cap, may fail because of overage.
    const bool may_displace =
        may_displace_overage(after) &&
        (after.named_limits != before.named_limits ||
         after.quota_override != before.quota_override || after.plan != before.plan ||
         after.next_plan != before.next_plan || before.closed_at);
    if (after.named_limits == before.named_limits && after.overage_caps == before.overage_caps &&
        !may_displace)
        return {};
    std::size_t bytes = 0;
    for (const OwnLimit& own : after.named_limits) bytes += bytes_in_terms(own.values);
    for (const MeterAmount& cap : after.overage_caps) bytes += 8 + bytes_in_terms(cap.meter);
    TRY(require_room_for_terms(after.named_limits.size(), bytes));
    const Plan* plan = workspace.plans.find(after.plan);
    const PlanTerms terms = plan ? plan->terms : PlanTerms{};
    TRY(require_valid_own_limits(workspace.document, terms, before, after));
    const std::vector<NamedLimit> limits = named_limits_under(terms, after);
    if (may_displace) TRY(require_overage_on_main(limits));
    if (const Plan* next = may_displace ? workspace.plans.find_live(after.next_plan) : nullptr) {
        const auto then = at_start_of_next_plan(given, workspace.document.slug, before, after);
        TRY(require_overage_on_main(named_limits_under(next->terms, then)));
    }
    for (const MeterAmount& cap : after.overage_caps) {
        if (std::ranges::count(before.overage_caps, cap) > 0) continue;
        const std::string pointer = "/overageCaps/" + cap.meter;
        std::optional<std::uint64_t> most;
        for (const NamedLimit& limit : limits_on(limits, cap.meter))
            if (limit.is_main) most = limit.overage;
        const auto quota = cap.meter == cost_meter ? quota_under(terms, after) : std::nullopt;
        if (quota && quota->overage > 0) most = quota->overage;
        // A portal session must not learn of other meters.
        if (given.customer() && !most)
            return Rejection{Refusal::unknown_meter, pointer, {cap.meter}};
        if (given.customer() && cap.units > *most)
            return Rejection{Refusal::cap_too_high, pointer, {std::to_string(*most)}};
        TRY(require_meter(workspace.document, cap.meter, pointer));
    }
    return {};
}

}}  // namespace keyledger::ledger
