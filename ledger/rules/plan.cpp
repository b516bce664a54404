#include "ledger/rules/plan.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/rules/quota.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <cstring>
#include <tuple>
#include <unordered_map>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// A key's ID begins with the time of its creation, and these bytes would mean early 1970.
constexpr std::array<std::uint8_t, 2> plan_id_prefix{0, 1};

// The length and both ends of a slug, which identify it if it has at most 16 bytes. Every check of
// a key with a plan hashes and compares these, without a loop or a call.
struct SlugEnds {
    static constexpr std::size_t whole_bytes_max = 2 * sizeof(std::uint64_t);
    std::uint64_t first = 0, last = 0;
    std::size_t size = 0;

    // It needs no secret: colliding slugs would slow down only the keys of the administrator who
    // chose them, and by plans_max comparisons at most.
    std::size_t hash() const { return (first + 3 * last) * 0x9e37'79b9'7f4a'7c15 >> 51; }
    friend bool operator==(const SlugEnds&, const SlugEnds&) = default;
};

template <class Word>
SlugEnds ends_as(std::string_view slug) {
    Word first = 0, last = 0;
    std::memcpy(&first, slug.data(), sizeof(Word));
    std::memcpy(&last, slug.data() + slug.size() - sizeof(Word), sizeof(Word));
    return {first, last, slug.size()};
}

SlugEnds ends_of_slug(std::string_view slug) {
    if (slug.size() >= 8) return ends_as<std::uint64_t>(slug);
    if (slug.size() >= 4) return ends_as<std::uint32_t>(slug);
    if (slug.size() >= 2) return ends_as<std::uint16_t>(slug);
    return slug.empty() ? SlugEnds{} : ends_as<std::uint8_t>(slug);
}

// A thread reads key after key into one KeyState, and mostly finds the same time zone there.
// Comparing that costs less than assigning it.
void assign_quota(std::optional<QuotaLimit>& to, const std::optional<QuotaLimit>& from) {
    if (!to || !from || to->time_zone != from->time_zone) {
        to = from;
        return;
    }
    const auto& [limit, window, lease, unit, time_zone, anchor, overdraft, overage] = *from;
    std::tie(to->limit, to->window, to->lease, to->unit, to->anchor, to->overdraft, to->overage) =
        std::tie(limit, window, lease, unit, anchor, overdraft, overage);
}

void adapt_plan_quota(std::optional<QuotaLimit>& quota, const KeySettings& settings) {
    if (settings.quota_override) apply_override(quota, *settings.quota_override);
    if (!quota) return;
    apply_billing_anchor(*quota, settings.billing_anchor);
    // Revoked keys and shared accounts don't keep a plan from getting overage.
    if (!settings.customer_since) quota->overage = 0;
}

bool needs_recount(const std::optional<QuotaLimit>& before,
                   const std::optional<QuotaLimit>& after) {
    return before && !(after && has_same_windows(*before, *after));
}

std::optional<std::chrono::year_month_day> stored_billing_day(std::string_view date) {
    if (date.size() != billing_anchor_bytes) return {};
    const auto pair = [date](std::size_t at) { return (date[at] - '0') * 10 + date[at + 1] - '0'; };
    return std::chrono::year(pair(0) * 100 + pair(2)) / pair(5) / pair(8);
}

std::uint32_t calendar_bit(CalendarUnit unit) {
    return 1U << static_cast<unsigned>(unit);
}

void derive_shared_lists(Plan& plan) {
    const PlanTerms& terms = plan.terms;
    plan.scopes = terms.scopes ? SharedList(*terms.scopes) : SharedList<std::string>();
    plan.named_limits = terms.named_limits.empty() ? SharedList<NamedLimit>()
                                                   : SharedList(named_limits_under(terms, {}));
    plan.calendar_units = 0;
    for (const NamedLimit& limit : terms.named_limits)
        plan.calendar_units |= calendar_bit(limit.allowance.unit);
}

// Equal for billing days that give equal windows, and 0 if the day has no effect.
std::uint64_t packed_anchors(std::uint32_t units, const KeySettings& settings) {
    const auto day = stored_billing_day(settings.billing_anchor);
    if (!day) return 0;
    for (const OwnLimit& own : settings.named_limits)
        units |= calendar_bit(own.values.allowance.unit);
    std::uint64_t anchors = 0;
    for (const auto unit : {CalendarUnit::week, CalendarUnit::month, CalendarUnit::year})
        if ((units & calendar_bit(unit)) != 0)
            anchors = anchors << 16U | (anchor_on(unit, *day) + 1U);
    return anchors;
}

// One thread's lists for customers whose limits differ from their plan's.
class OwnLimitsMemo {
public:
    // `variant` stands for all that matters in the settings, apart from own limits and caps.
    const SharedList<NamedLimit>& find(const Plan& plan, const KeySettings& settings,
                                       std::uint64_t variant) {
        if (held_ > held_max) *this = {};
        Entry& entry = entries_[hash_of(plan, settings, variant)];
        if (entry.limits && entry.planned.get() == plan.named_limits.get() &&
            entry.variant == variant && entry.own == settings.named_limits &&
            entry.caps == settings.overage_caps)
            return entry.limits;
        held_ -= entry.size();
        entry = {plan.named_limits, variant, settings.named_limits, settings.overage_caps,
                 SharedList(named_limits_under(plan.terms, settings))};
        held_ += entry.size();
        return entry.limits;
    }

private:
    struct Entry {
        SharedList<NamedLimit> planned;  // held, so that no other list gets its address
        std::uint64_t variant = 0;
        std::vector<OwnLimit> own;
        MeterAmounts caps;
        SharedList<NamedLimit> limits;
        std::size_t size() const { return own.size() + limits.all().size(); }
    };

    static std::uint64_t hash_of(const Plan& plan, const KeySettings& settings,
                                 std::uint64_t hash) {
        const auto mix = [&](auto... values) {
            ((hash = hash * 0x9e37'79b9'7f4a'7c15 + values), ...);
        };
        const std::hash<std::string> of_text;
        mix(std::hash<const void*>()(plan.named_limits.get()));
        for (const auto& [parts, values] : settings.named_limits)
            mix(parts, of_text(values.name), values.allowance.limit, values.overage);
        for (const auto& [meter, units] : settings.overage_caps) mix(of_text(meter), units);
        return hash;
    }

    static constexpr std::size_t held_max = 16'384;  // limits, which take about 4 MB
    std::unordered_map<std::uint64_t, Entry> entries_;
    std::size_t held_ = 0;
};

// Its unnamed quota is resolved by now.
[[gnu::noinline]] void apply_named_limits(KeyState& customer, const Plan& plan) {
    const KeySettings& settings = customer.settings;
    const std::uint64_t anchors = packed_anchors(plan.calendar_units, settings);
    const bool has_quota = customer.quota().has_value();
    if (anchors == 0 && has_quota == plan.terms.quota.has_value() &&
        settings.named_limits.empty() && settings.overage_caps.empty()) {
        customer.plan.named_limits.share(plan.named_limits);
        return;
    }
    thread_local OwnLimitsMemo memo;
    customer.plan.named_limits = memo.find(plan, settings, 2 * anchors + (has_quota ? 1 : 0));
}

}  // namespace

std::string_view to_text(PlanAction action) {
    constexpr std::array names{"created", "changed", "deleted"};
    return names.at(static_cast<std::size_t>(action));
}

bool PlanSet::recounts() const {
    return needs_recount(before.quota, after.quota) || recounts_overrides;
}

void evolve(Plan& plan, const PlanSet& set, std::uint64_t seq, Timestamp time) {
    plan.slug = set.slug;
    plan.terms = set.after;
    plan.is_deleted = set.action == PlanAction::deleted;
    plan.revision = set.revision;
    plan.seq = seq;
    if (set.recounts()) plan.recounted_seq = seq;
    if (set.action == PlanAction::created) plan.created_at = time;
    plan.changed_at = time;
    derive_shared_lists(plan);
}

struct Plans::Table {
    std::vector<Plan> plans;
    std::vector<std::pair<SlugEnds, const Plan*>> slots;  // open addressing; most are null
    std::size_t mask = 0;
};

Plans::Plans(std::vector<Plan> plans) {
    auto table = std::make_shared<Table>();
    table->plans = std::move(plans);
    std::ranges::sort(table->plans, {}, &Plan::slug);
    table->slots.resize(std::bit_ceil(8 * table->plans.size()));
    table->mask = table->slots.size() - 1;
    for (Plan& plan : table->plans) {
        derive_shared_lists(plan);
        const SlugEnds ends = ends_of_slug(plan.slug);
        std::size_t slot = ends.hash();
        while (table->slots[slot & table->mask].second) ++slot;
        table->slots[slot & table->mask] = {ends, &plan};
    }
    table_ = std::move(table);
}

std::span<const Plan> Plans::all() const {
    return table_ ? table_->plans : std::span<const Plan>();
}

const Plan* Plans::find(std::string_view slug) const {
    if (!table_) return nullptr;
    const SlugEnds wanted = ends_of_slug(slug);
    for (std::size_t slot = wanted.hash();; ++slot) {
        const auto& [ends, plan] = table_->slots[slot & table_->mask];
        if (ends == wanted && (ends.size <= SlugEnds::whole_bytes_max || plan->slug == slug))
            return plan;
        if (!plan) return nullptr;
    }
}

const Plan* Plans::find_live(std::string_view slug) const {
    const Plan* plan = find(slug);
    return plan && !plan->is_deleted ? plan : nullptr;
}

bool operator==(const Plans& one, const Plans& other) {
    return std::ranges::equal(one.all(), other.all());
}

void evolve(Plans& plans, const PlanSet& set, std::uint64_t seq, Timestamp time) {
    std::vector<Plan> all(plans.all().begin(), plans.all().end());
    const auto found = std::ranges::find(all, set.slug, &Plan::slug);
    evolve(found == all.end() ? all.emplace_back() : *found, set, seq, time);
    plans = Plans(std::move(all));
}

void apply_billing_anchor(QuotaLimit& quota, std::string_view date) {
    const auto day = stored_billing_day(date);
    if (day && quota.is_calendar()) quota.anchor = anchor_on(quota.unit, *day);
}

std::optional<QuotaLimit> quota_under(const PlanTerms& terms, const KeySettings& settings) {
    std::optional<QuotaLimit> quota = terms.quota;
    adapt_plan_quota(quota, settings);
    return quota;
}

std::vector<NamedLimit> named_limits_under(const PlanTerms& terms, const KeySettings& settings) {
    return limits_in_force(terms.named_limits,
                           {.limits = settings.named_limits,
                            .caps = settings.overage_caps,
                            .billing_day = stored_billing_day(settings.billing_anchor),
                            .has_quota = settings.quota || quota_under(terms, settings)});
}

void apply_plan(KeyState& key, const Plan* plan) {
    PlanLimits& limits = key.plan;
    if (!plan) {
        limits = {};
        adapt_plan_quota(limits.quota, key.settings);
        if (!key.settings.named_limits.empty()) apply_named_limits(key, Plan{});
        limits.is_filled = limits.quota || limits.named_limits;
        return;
    }
    limits.rate_limit = plan->terms.rate_limit;
    limits.key_rate_limit = plan->terms.key_rate_limit;
    assign_quota(limits.quota, plan->terms.quota);
    limits.revision = plan->revision;
    limits.seq = plan->seq;
    limits.recounted_seq = plan->recounted_seq;
    adapt_plan_quota(limits.quota, key.settings);
    if (key.settings.customer_since && (plan->named_limits || !key.settings.named_limits.empty()))
        apply_named_limits(key, *plan);
    else if (limits.named_limits)
        limits.named_limits = {};
    limits.scopes.share(plan->scopes);
    // It has the plan of one of its keys, whose scopes must not bind the others.
    if (limits.scopes && is_shared_account(key)) limits.scopes = {};
    if (limits.account_scopes) limits.account_scopes = {};
    limits.is_filled = limits.revision != 0 || limits.quota || limits.named_limits || limits.scopes;
}

[[gnu::flatten]] void resolve_plan(KeyState& key, const Plans& plans) {
    apply_plan(key, plans.find(key.settings.plan));
}

KeySettings with_plan_limits(KeySettings settings, const Plans& plans) {
    KeyState key;
    key.settings = settings;
    resolve_plan(key, plans);
    settings.rate_limit = key.rate_limit();
    settings.quota = key.quota();
    return settings;
}

bool is_recounted(const KeyState& key, const PlanSet& set) {
    return set.recounts() && !key.settings.quota && key.settings.plan == set.slug &&
           needs_recount(quota_under(set.before, key.settings),
                         quota_under(set.after, key.settings));
}

void evolve(KeyUse& use, const KeyState& key, const PlanSet& set, Timestamp time) {
    const bool has_counts = use.total != 0 || use.quota_window != 0 || use.quota_spent != 0;
    if (!has_counts || !is_recounted(key, set)) return;
    const auto before = quota_under(set.before, key.settings),
               after = quota_under(set.after, key.settings);
    // The event has no end for a window or time zone of the customer's own. The leader's recount
    // opens that window.
    const auto& planned = set.after.quota;
    const bool has_end =
        after && planned && after->unit == planned->unit && after->time_zone == planned->time_zone;
    const auto end =
        has_end ? std::ranges::lower_bound(set.ends, after->anchor, {}, &AnchoredEnd::anchor)
                : set.ends.end();
    carry_counts(use, before, after, time, end == set.ends.end() ? 0 : end->window);
}

void PlanUsers::count(const KeyState& key, std::int64_t sign) {
    if (key.revoked_at || key.is_closed()) return;
    // An account has a name, and a customer an owner, until it is erased.
    const bool is_erased = key.settings.name.empty() && key.settings.owner.empty();
    if (key.is_account() && (key.settings.resource || is_erased)) return;
    (key.is_account() ? accounts : keys) += sign;
    if (key.is_customer()) customers += sign;
}

KeyId plan_id(std::string_view workspace, std::string_view slug) {
    const Digest hash = sha256({workspace, "/", slug});
    KeyId id;
    std::copy_n(hash.begin(), id.uuid.size(), id.uuid.begin());
    std::ranges::copy(plan_id_prefix, id.uuid.begin());
    return id;
}

bool is_plan_id(const KeyId& id) {
    return std::equal(plan_id_prefix.begin(), plan_id_prefix.end(), id.uuid.begin());
}

}}  // namespace keyledger::ledger
