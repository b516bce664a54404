#include "ledger/values/named_limit.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/values/quota_override.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// FNV-1a. Rows of usage store the result, so it must never change.
std::uint64_t counter_of_limit(const NamedLimit& limit) {
    const QuotaLimit& windows = limit.allowance;
    std::string bytes =
        limit.meter + (limit.is_quota() ? '/' + windows.time_zone : ' ' + limit.name);
    append_u64(bytes, static_cast<std::uint64_t>(windows.window.value_or(Duration{}).count()));
    append_u64(bytes, static_cast<std::uint64_t>(windows.unit) << 16U | windows.anchor);
    std::uint64_t hash = 0xcbf2'9ce4'8422'2325;
    for (const char byte : bytes)
        hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100'0000'01b3;
    return std::max<std::uint64_t>(hash, 1);
}

// The plan may have changed its limit's kind since. Parts that don't suit the kind then rest.
std::optional<NamedLimit> overridden_limit(NamedLimit limit, const OwnLimit& own) {
    const NamedLimit& values = own.values;
    if (own.has(LimitPart::kind)) limit.kind = values.kind;
    if (own.has(LimitPart::meter)) limit.meter = values.meter;
    if (own.has(LimitPart::per)) limit.is_per_key = values.is_per_key;
    if (own.has(LimitPart::except)) limit.except = values.except;
    if (own.has(LimitPart::overage)) limit.overage = values.overage;
    QuotaOverride parts{.values = values.allowance};
    parts.set(QuotaPart::limit, own.has(LimitPart::limit));
    parts.set(QuotaPart::window, own.has(LimitPart::window));
    parts.set(QuotaPart::time_zone, own.has(LimitPart::time_zone));
    parts.set(QuotaPart::anchor, own.has(LimitPart::anchor));
    parts.set(QuotaPart::overdraft, own.has(LimitPart::overdraft));
    std::optional<QuotaLimit> allowance = limit.allowance;
    apply_override(allowance, parts);
    limit.allowance = *allowance;
    if (limit.is_quota()) {
        limit.is_per_key = false;
        limit.except.clear();
        return limit;
    }
    if (!allowance->window) return {};
    limit.allowance = {.limit = std::clamp<std::uint64_t>(allowance->limit, 1, rate_limit_max),
                       .window = allowance->window};
    limit.overage = 0;
    return limit;
}

bool is_longest_quota(const NamedLimit& limit, std::span<const NamedLimit> limits) {
    const auto length = [](const NamedLimit& one) {
        return one.is_quota() ? window_length(one.allowance) : Duration::zero();
    };
    return &*std::ranges::max_element(limits_on(limits, limit.meter), {}, length) == &limit;
}

}  // namespace

std::span<const NamedLimit> limits_on(std::span<const NamedLimit> limits, std::string_view meter) {
    // Most lists are short, and most names differ in their length.
    constexpr std::size_t scanned_max = 16;
    const auto is_before = [meter](const NamedLimit& limit) { return limit.meter < meter; };
    const auto first = limits.size() <= scanned_max
                           ? std::ranges::find(limits, meter, &NamedLimit::meter)
                           : std::ranges::partition_point(limits, is_before);
    auto last = first;
    while (last != limits.end() && last->meter == meter) ++last;
    return {first, last};
}

std::string_view OwnLimit::missing_part() const {
    if (!has(LimitPart::kind)) return "kind";
    if (!has(LimitPart::meter)) return "meter";
    if (!has(LimitPart::limit)) return "limit";
    return has(LimitPart::window) ? "" : "window";
}

std::vector<NamedLimit> limits_in_force(std::vector<NamedLimit> limits, const OwnTerms& own) {
    for (const OwnLimit& one : own.limits) {
        const auto planned = std::ranges::find(limits, one.values.name, &NamedLimit::name);
        if (planned != limits.end()) {
            *planned = overridden_limit(*planned, one).value_or(*planned);
        } else if (one.missing_part().empty()) {
            if (auto whole = overridden_limit(one.values, one)) limits.push_back(*std::move(whole));
        }
    }
    std::ranges::sort(limits, {},
                      [](const NamedLimit& one) { return std::tie(one.meter, one.name); });
    for (NamedLimit& limit : limits) {
        QuotaLimit& allowance = limit.allowance;
        if (own.billing_day) allowance.anchor = anchor_on(allowance.unit, *own.billing_day);
        limit.counter = counter_of_limit(limit);
        if (!limit.is_quota()) {
            limit.rate = {static_cast<std::uint32_t>(allowance.limit), window_length(allowance)};
            continue;
        }
        limit.is_main =
            !(own.has_quota && limit.meter == cost_meter) && is_longest_quota(limit, limits);
        if (limit.is_main)
            limit.overage_in_force = capped_overage(limit.overage, own.caps, limit.meter);
    }
    return limits;
}

}}  // namespace keyledger::ledger
