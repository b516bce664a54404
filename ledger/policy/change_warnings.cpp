#include "ledger/policy/change_warnings.hpp"

#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/quota.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr const char* unnamed_quota_name = "quota";  // no named limit can have it

void add_warning(ChangeWarnings& warnings, ChangeWarning warning) {
    if (std::ranges::count(warnings, warning) == 0) warnings.push_back(std::move(warning));
}

// The quotas of a customer with these terms and settings, and the calendar of their statements.
// The unnamed quota gets a name and its meter here, so that the rules treat all alike.
struct SoldQuotas {
    explicit SoldQuotas(const PlanTerms& terms, const KeySettings& own = {}) {
        KeyState customer;
        customer.settings = own;
        customer.settings.customer_since = Timestamp{};  // some terms hold only for customers
        customer.plan.quota = quota_under(terms, customer.settings);
        customer.plan.named_limits = SharedList(named_limits_under(terms, customer.settings));
        calendar = billing_calendar(customer);
        each_quota(customer, [this](NamedLimit quota) {
            if (!quota.is_named()) {
                quota.name = unnamed_quota_name;
                quota.meter = cost_meter;
            }
            all.push_back(std::move(quota));
        });
    }

    std::uint64_t unnamed_overage() const {
        const auto found = std::ranges::find(all, unnamed_quota_name, &NamedLimit::name);
        return found == all.end() ? 0 : found->overage;
    }

    std::vector<NamedLimit> all;
    QuotaLimit calendar;
};

// How many of the windows of `inner` one window of `outer` can need: 31 days for a month.
std::uint64_t windows_within(const QuotaLimit& outer, const QuotaLimit& inner) {
    if (has_same_windows(outer, inner)) return 1;
    if (outer.unit == CalendarUnit::year && inner.unit == CalendarUnit::month) return 12;
    const Duration leap = std::chrono::days(outer.unit >= CalendarUnit::month ? 1 : 0);
    const Duration length = window_length(inner);
    return static_cast<std::uint64_t>((window_length(outer) + leap + length - Duration(1)) /
                                      length);
}

// Whether `other` is used up before `quota` has reached its overage. A check is taken to cost at
// least 1, so a quota on `cost` also bounds the meter `checks`.
bool denies_before_overage(const NamedLimit& other, const NamedLimit& quota) {
    const bool is_bound =
        other.meter == quota.meter || (quota.meter == checks_meter && other.meter == cost_meter);
    return is_bound && &other != &quota &&
           other.allowance.limit + other.overage <=
               quota.allowance.limit / windows_within(quota.allowance, other.allowance);
}

// What is amiss with the quotas themselves, whichever change has led to them.
ChangeWarnings flaws_of(const SoldQuotas& quotas) {
    ChangeWarnings flaws;
    for (const NamedLimit& quota : quotas.all) {
        if (quota.allowance.unit == CalendarUnit::month &&
            !has_same_windows(quota.allowance, quotas.calendar))
            flaws.push_back({WarningKind::period_differs, {quota.name}});
        for (const NamedLimit& other : quotas.all)
            if (quota.overage > 0 && denies_before_overage(other, quota))
                flaws.push_back({WarningKind::overage_unreachable, {quota.name, other.name}});
    }
    return flaws;
}

void warn_of_new_flaws(ChangeWarnings& warnings, const SoldQuotas& after,
                       std::initializer_list<SoldQuotas> known) {
    ChangeWarnings flaws = flaws_of(after);
    for (const SoldQuotas& quotas : known)
        for (const ChangeWarning& old : flaws_of(quotas)) std::erase(flaws, old);
    for (ChangeWarning& flaw : flaws) add_warning(warnings, std::move(flaw));
}

// Overage belongs to the meter, so its next main quota pays it under any name.
void warn_of_raised_limits(ChangeWarnings& warnings, const SoldQuotas& before,
                           const SoldQuotas& after) {
    for (const NamedLimit& old : before.all) {
        for (const NamedLimit& quota : after.all) {
            const std::uint64_t from = old.allowance.limit, to = quota.allowance.limit;
            if (old.overage > 0 && quota.is_main && quota.meter == old.meter && to > from)
                add_warning(warnings, {WarningKind::limit_raised,
                                       {quota.name, std::to_string(from), std::to_string(to)}});
        }
    }
}

void warn_of_removed_limits(ChangeWarnings& warnings, const PlanTerms& before,
                            const PlanTerms& after) {
    const auto note = [&](std::string name) {
        warnings.push_back({WarningKind::limit_removed, {std::move(name)}});
    };
    if (before.rate_limit && !after.rate_limit) note("rateLimit");
    if (before.key_rate_limit && !after.key_rate_limit) note("keyRateLimit");
    if (before.quota && !after.quota) note(unnamed_quota_name);
    for (const NamedLimit& old : before.named_limits) {
        const auto is_same = [&](const NamedLimit& limit) {
            return limit.name == old.name && limit.kind == old.kind && limit.meter == old.meter;
        };
        if (std::ranges::none_of(after.named_limits, is_same)) note(old.name);
    }
}

// An exception that the same change sets or edits is deliberate.
void warn_of_kept_exceptions(ChangeWarnings& warnings, const PlanTerms& plan,
                             const KeySettings& before, const KeySettings& after) {
    if (before.quota_override == after.quota_override &&
        SoldQuotas(plan, after).unnamed_overage() != SoldQuotas(plan).unnamed_overage())
        add_warning(warnings, {WarningKind::exception_kept, {unnamed_quota_name}});
    for (const OwnLimit& own : after.named_limits)
        if (std::ranges::count(before.named_limits, own) > 0)
            add_warning(warnings, {WarningKind::exception_kept, {own.values.name}});
}

void warn_of_customer(ChangeWarnings& warnings, const Plans& plans, const KeySettings& before,
                      const KeySettings& after) {
    // An import has thousands of these, whose terms are just those of their plan.
    if (!before.customer_since && !after.quota_override && after.named_limits.empty()) return;
    const auto terms_of = [&](const std::string& slug) {
        const Plan* plan = plans.find(slug);
        return plan ? plan->terms : PlanTerms{};
    };
    const PlanTerms terms = terms_of(after.plan);
    const SoldQuotas had(terms_of(before.plan), before), has(terms, after);
    warn_of_raised_limits(warnings, had, has);
    // An exception that was a hard limit, or even a block, stops being one.
    if (after.plan != before.plan && after.quota_override &&
        after.quota_override == before.quota_override && had.unnamed_overage() == 0 &&
        has.unnamed_overage() > 0)
        add_warning(warnings, {WarningKind::exception_kept, {unnamed_quota_name}});
    if (after.plan != before.plan) warn_of_kept_exceptions(warnings, terms, before, after);
    if (after.next_plan != before.next_plan && !after.next_plan.empty())
        warn_of_kept_exceptions(warnings, terms_of(after.next_plan), before, after);
    warn_of_new_flaws(warnings, has, {had, SoldQuotas(terms)});
}

// `before` is empty for a new key, and `changed` are the settings to take from `stated`.
void warn_of_key(ChangeWarnings& warnings, const WorkspaceState& workspace, const KeyState& before,
                 const StatedSettings& stated, std::uint32_t changed) {
    if (!before.is_account()) return;
    KeySettings after = before.settings;
    assign_settings(after, stated, changed);
    if (after.customer_since) warn_of_customer(warnings, workspace.plans, before.settings, after);
}

// `events` are those of the rotation. A second one has renewed the expiry.
ChangeWarnings warnings_of_rotation(const Circumstances& given, const RotateKey& command,
                                    std::span<const Draft> events) {
    ChangeWarnings warnings;
    const KeyState& key = *given.state.key(command.key);
    const std::optional<Timestamp>& expiry = key.settings.expires_at;
    if (command.grace > Duration{} && expiry && *expiry < given.now + command.grace)
        warnings.push_back({WarningKind::grace_cut_short, {to_rfc3339(*expiry)}});
    const auto& maximum = given.state.workspace(key.workspace)->document.max_key_lifetime;
    if (maximum && events.size() == 1 && (!expiry || *expiry > given.now + *maximum))
        warnings.push_back(
            {WarningKind::outlives_maximum, {to_text(*maximum), to_rfc3339(given.now + *maximum)}});
    return warnings;
}

}  // namespace

ChangeWarnings warnings_of_events(const Circumstances& given, std::span<const Draft> events) {
    ChangeWarnings warnings;
    if (given.customer()) return warnings;
    if (const auto* rotate = get_if<RotateKey>(&given.submission.command))
        return warnings_of_rotation(given, *rotate, events);
    for (const Draft& event : events) {
        const WorkspaceState* workspace = given.state.workspace(event.workspace);
        if (!workspace) continue;
        if (const auto* created = get_if<KeyCreated>(&event.body)) {
            KeyState blank;
            blank.origin = created->origin;
            warn_of_key(warnings, *workspace, blank, created->settings, all_settings);
        } else if (const auto* changed = get_if<KeyChanged>(&event.body)) {
            if (const KeyState* key = given.state.key(changed->key))
                warn_of_key(warnings, *workspace, *key, changed->after, changed->changed);
        } else if (const auto* set = get_if<PlanSet>(&event.body)) {
            if (set->action == PlanAction::deleted) continue;
            const PlanTerms before = set->action == PlanAction::created ? PlanTerms{} : set->before;
            const PlanUsers users = given.state.plan_users(event.workspace, set->slug);
            warnings =
                warnings_of_plan(before, set->after, static_cast<std::uint64_t>(users.accounts));
        } else if (const auto* edited = get_if<WorkspaceChanged>(&event.body)) {
            warnings = warnings_of_workspace(edited->before, edited->after);
        }
    }
    return warnings;
}

ChangeWarnings warnings_of_plan(const PlanTerms& before, const PlanTerms& after,
                                std::uint64_t accounts) {
    ChangeWarnings warnings;
    const SoldQuotas had(before), has(after);
    if (accounts > 0) {
        warn_of_raised_limits(warnings, had, has);
        warn_of_removed_limits(warnings, before, after);
    }
    warn_of_new_flaws(warnings, has, {had});
    return warnings;
}

ChangeWarnings warnings_of_workspace(const WorkspaceDocument& before,
                                     const WorkspaceDocument& after) {
    ChangeWarnings warnings;
    for (const Meter& meter : before.meters)
        if (!find_meter(after, meter.name))
            warnings.push_back({WarningKind::meter_removed, {meter.name}});
    return warnings;
}

}}  // namespace keyledger::ledger
