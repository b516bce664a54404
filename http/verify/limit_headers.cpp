#include "http/verify/limit_headers.hpp"

#include "ledger/base/text.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/values/limits.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

// Integers of structured fields have at most 15 digits (RFC 9651, section 3.3.1).
constexpr std::uint64_t header_integer_max = 999'999'999'999'999;
// So many take up to 1.2 kB. nginx fails a request if the check's headers exceed 4 kB.
constexpr std::size_t header_items_max = 8;

std::uint64_t whole_seconds(Duration time) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(time).count();
    return static_cast<std::uint64_t>(std::max<std::int64_t>(seconds, 1));
}

constexpr Timestamp never_allowed = Timestamp::max();

bool is_exceeded(const Check& check, const CheckedLimit& limit) {
    return limit.which == exceeded_limit(check) &&
           (!limit.named || limit.named->name == check.exceeded_name);
}

// Whether the client can be told of it, and may have to wait for it.
bool is_binding(const Check& check, const CheckedLimit& limit) {
    if (limit.is_unlimited()) return false;
    return limit.which != Limit::rate || &limit == check.shown(Limit::rate);
}

std::int64_t room_in_tables(const Check& check, const CheckedLimit& limit) {
    return limit.standing_in(check.use_of(limit), check.now).room(limit.overage());
}

std::int64_t room_after(const Check& check, const CheckedLimit& limit) {
    if (limit.rate) return limit.place.left;
    return limit.standing ? limit.standing->room(limit.overage()) : room_in_tables(check, limit);
}

std::uint64_t size_with_overage(const AppliedLimit& limit) {
    if (limit.rate) return limit.rate->limit;
    return limit.quota->limit + limit.overage();
}

struct LimitState {
    std::string_view name;
    std::uint64_t limit = 0, remaining = 0;
    Duration window{};  // 0 unless its length is fixed
    Timestamp end{};
    const CheckedLimit* checked = nullptr;
};

LimitState header_state(const Check& check, const CheckedLimit& limit) {
    const auto room =
        static_cast<std::uint64_t>(std::max<std::int64_t>(room_after(check, limit), 0));
    return {.name = limit.name(),
            .limit = std::min(size_with_overage(limit), header_integer_max),
            .remaining = std::min(room, header_integer_max),
            .window = limit.rate ? limit.rate->window : limit.quota->window.value_or(Duration{}),
            .end = check.end_of(limit),
            .checked = &limit};
}

// Drops the named limits that have room for the most such checks.
[[gnu::noinline]] void keep_tightest(std::vector<LimitState>& states, const Check& check) {
    const auto slack = [&check](const LimitState& state) -> std::uint64_t {
        if (!state.checked->named || is_exceeded(check, *state.checked)) return 0;
        return 1 + state.remaining / std::max<std::uint64_t>(state.checked->units, 1);
    };
    std::ranges::stable_sort(states, {}, slack);
    states.resize(header_items_max);
    std::ranges::sort(states, {}, &LimitState::checked);
}

// Customers share a few plans.
std::string_view policy_item(const LimitState& state) {
    struct Item {
        std::string name, text;
        std::uint64_t limit = 0;
        Duration window{};
    };
    thread_local std::array<Item, 251> items;
    const std::uint64_t hash = state.limit + static_cast<std::uint64_t>(state.window.count()) +
                               31 * state.name.size() + static_cast<std::uint8_t>(state.name[0]);
    Item& item = items[hash % items.size()];
    if (item.limit == state.limit && item.window == state.window && item.name == state.name)
        return item.text;
    item.name = state.name;
    item.limit = state.limit;
    item.window = state.window;
    item.text.clear();
    append_all(item.text, "\"", state.name, "\";q=", Digits(state.limit));
    if (state.window > Duration{})
        append_all(item.text, ";w=", Digits(whole_seconds(state.window)));
    return item.text;
}

void append_state(std::string& out, std::string_view before, const LimitState& state,
                  Timestamp now) {
    const Digits left(state.remaining);
    if (state.end == never_allowed) return append_all(out, before, "\"", state.name, "\";r=", left);
    append_all(out, before, "\"", state.name, "\";r=", left,
               ";t=", Digits(whole_seconds(state.end - now)));
}

void append_single(std::string& out, const LimitState& state) {
    append_all(out, "X-RateLimit-Limit: ", Digits(state.limit),
               "\r\nX-RateLimit-Remaining: ", Digits(state.remaining), "\r\n");
    if (state.end == never_allowed) return;
    const auto end = std::chrono::floor<std::chrono::seconds>(state.end);
    const auto epoch_seconds = static_cast<std::uint64_t>(end.time_since_epoch().count());
    append_all(out, "X-RateLimit-Reset: ", Digits(epoch_seconds), "\r\n");
}

// The text of a rate limit's headers that stays the same throughout a window.
struct WindowText {
    RateLimit rate{};
    Timestamp end{};
    std::string before_remaining{};
    std::string after_remaining{};

    void format() {
        const auto epoch = std::chrono::floor<std::chrono::seconds>(end).time_since_epoch().count();
        const Digits limit(rate.limit);
        before_remaining.clear();
        after_remaining.clear();
        append_all(before_remaining, "X-RateLimit-Limit: ", limit, "\r\nX-RateLimit-Remaining: ");
        append_all(after_remaining,
                   "\r\nX-RateLimit-Reset: ", Digits(static_cast<std::uint64_t>(epoch)),
                   "\r\nRateLimit-Policy: \"default\";q=", limit,
                   ";w=", Digits(whole_seconds(rate.window)), "\r\nRateLimit: \"default\";r=");
    }
};

// Most keys have only their environment's rate limit, so the last check's text usually fits.
void append_rate_alone(std::string& out, const RateLimit& rate, std::uint32_t left, Timestamp now) {
    thread_local WindowText text;
    const Timestamp end = window_end(now, rate.window);
    if (text.rate != rate || text.end != end) {
        text.rate = rate;
        text.end = end;
        text.format();
    }
    const Digits remaining(left);
    append_all(out, text.before_remaining, remaining, text.after_remaining, remaining,
               ";t=", Digits(whole_seconds(end - now)), "\r\n");
}

// Longer than the leader's verdict can be under way.
constexpr Duration verdict_age_max = std::chrono::seconds(10);

// When the rate limit has room for the check. A request that is repeated has paid nothing.
Timestamp rate_allows_at(const Check& check, const CheckedLimit& limit) {
    const std::uint64_t weight = limit.is_paid ? 1 : limit.units;
    if (weight > limit.rate->limit) return never_allowed;
    if (is_exceeded(check, limit) ? check.lacks_places : limit.place.left >= weight)
        return check.now;
    return check.end_of(limit);
}

// When the quota has units for the check.
Timestamp quota_allows_at(const Check& check, const CheckedLimit& limit) {
    const QuotaLimit& quota = *limit.quota;
    const auto cost = static_cast<std::int64_t>(limit.units);
    if (room_after(check, limit) >= cost) return check.now;
    const std::uint64_t credits =
        limit.named ? limit.standing->credits : credits_of(check.use_of(limit));
    if (size_with_overage(limit) + credits < limit.units) return never_allowed;
    // The window may have ended while the leader decided: nobody should wait out the next one.
    // At any other time, tables that have more than the leader said are only behind.
    if (room_in_tables(check, limit) >= cost &&
        quota_resets_at(quota, 0, check.now - verdict_age_max).value_or(never_allowed) <= check.now)
        return check.now;
    return check.end_of(limit);
}

}  // namespace

void append_limit_headers(std::string& headers, const Check& check) {
    if (!check.has_quota && !check.account) {
        if (const CheckedLimit* limit = check.shown(Limit::rate))
            append_rate_alone(headers, *limit->rate, limit->place.left, check.now);
        return;
    }
    thread_local std::vector<LimitState> buffer;
    std::vector<LimitState>& states = buffer;
    states.clear();
    std::optional<std::size_t> single;
    std::uint32_t fewest_checks = UINT32_MAX;
    for (const CheckedLimit& limit : check.limits) {
        if (!is_binding(check, limit) || (limit.quota && check.lacks_balances)) continue;
        const std::uint32_t checks = limit.place.left / std::max(limit.weight(), 1U);
        const bool has_denied = is_exceeded(check, limit);
        if (has_denied || (limit.rate && checks < fewest_checks)) {
            single = states.size();
            fewest_checks = has_denied ? 0 : checks;
        }
        states.push_back(header_state(check, limit));
    }
    if (states.empty()) return;
    if (single) append_single(headers, states[*single]);
    if (states.size() > header_items_max) keep_tightest(states, check);
    std::string_view before = "RateLimit-Policy: ";
    for (const LimitState& state : states)
        append_all(headers, std::exchange(before, ", "), policy_item(state));
    before = "\r\nRateLimit: ";
    for (const LimitState& state : states)
        append_state(headers, std::exchange(before, ", "), state, check.now);
    headers += "\r\n";
}

bool is_quota_short(const Check& check) {
    return std::ranges::any_of(check.limits, [&](const CheckedLimit& limit) {
        if (!limit.quota || !is_exceeded(check, limit)) return false;
        const std::int64_t room = room_after(check, limit);
        return room > 0 && room < static_cast<std::int64_t>(limit.units);
    });
}

std::optional<std::uint64_t> retry_after_seconds(const Check& check) {
    if (!check.state || exceeded_limit(check) == Limit::none) return 1;
    Timestamp latest = check.now;
    for (const CheckedLimit& limit : check.limits)
        if (is_binding(check, limit))
            latest =
                std::max(latest, (limit.rate ? rate_allows_at : quota_allows_at)(check, limit));
    if (latest == never_allowed) return {};
    return whole_seconds(latest - check.now);
}

}}  // namespace keyledger::http
