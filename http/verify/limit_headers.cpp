#include "http/verify/limit_headers.hpp"

#include "ledger/base/text.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/values/limits.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// Integers of structured fields have at most 15 digits (RFC 9651, section 3.3.1).
constexpr std::uint64_t header_integer_max = 999'999'999'999'999;

std::uint64_t whole_seconds(Duration time) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(time).count();
    return static_cast<std::uint64_t>(std::max<std::int64_t>(seconds, 1));
}

struct LimitState {
    Limit name = Limit::none;
    std::uint64_t limit = 0;
    std::uint64_t remaining = 0;
    std::optional<Duration> window;  // if its length is fixed
    std::optional<Timestamp> end;    // without one it never refills
};

LimitState rate_of(Limit name, const RateLimit& rate, std::uint32_t left, Timestamp now) {
    return {name, rate.limit, left, rate.window, window_end(now, rate.window)};
}

LimitState quota_of(Limit name, const QuotaLimit& quota, const KeyUse& use,
                    std::optional<std::int64_t> left, Timestamp now) {
    const auto remaining = static_cast<std::uint64_t>(
        std::max<std::int64_t>(left.value_or(quota_remaining(quota, use, now)), 0));
    return {.name = name,
            .limit = std::min(quota.limit, header_integer_max),
            .remaining = std::min(remaining, header_integer_max),
            .window = quota.window,
            .end = quota_resets_at(quota, use.quota_window, now)};
}

// The limits that apply to a check, in the order of Limit.
class AppliedLimits {
public:
    explicit AppliedLimits(const Check& check) {
        const Timestamp now = check.now;
        if (check.rate) add(rate_of(Limit::rate, *check.rate, check.rate_remaining, now));
        if (const QuotaLimit* quota = check.terms.quota; quota && !check.lacks_balances)
            add(quota_of(Limit::quota, *quota, check.use, check.quota_remaining, now));
        const CheckedAccount* account = check.account;
        if (!account) return;
        if (const RateLimit* rate = check.terms.account_rate)
            add(rate_of(Limit::account_rate, *rate, account->rate_remaining, now));
        if (const QuotaLimit* quota = check.terms.account_quota; quota && !check.lacks_balances)
            add(quota_of(Limit::account_quota, *quota, account->use, account->quota_remaining,
                         now));
    }

    const LimitState* begin() const { return limits_.data(); }
    const LimitState* end() const { return limits_.data() + size_; }
    const LimitState* find(Limit name) const {
        const LimitState* found = std::ranges::find(*this, name, &LimitState::name);
        return found == end() ? nullptr : found;
    }

private:
    void add(const LimitState& limit) { limits_.at(size_++) = limit; }

    std::array<LimitState, 4> limits_;
    std::size_t size_ = 0;
};

// The rate limit that will deny a check first.
Limit tighter_rate(const Check& check) {
    const bool is_shared = check.terms.account_rate &&
                           (!check.rate || check.account->rate_remaining < check.rate_remaining);
    return is_shared ? Limit::account_rate : Limit::rate;
}

void append_policy(std::string& out, const LimitState& state) {
    append_all(out, "\"", to_text(state.name), "\";q=", Digits(state.limit));
    if (state.window) append_all(out, ";w=", Digits(whole_seconds(*state.window)));
}

void append_state(std::string& out, const LimitState& state, Timestamp now) {
    append_all(out, "\"", to_text(state.name), "\";r=", Digits(state.remaining));
    if (state.end) append_all(out, ";t=", Digits(whole_seconds(*state.end - now)));
}

void append_single(std::string& out, const LimitState& state) {
    append_all(out, "X-RateLimit-Limit: ", Digits(state.limit),
               "\r\nX-RateLimit-Remaining: ", Digits(state.remaining), "\r\n");
    if (!state.end) return;
    const auto end = std::chrono::floor<std::chrono::seconds>(*state.end);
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
constexpr Timestamp never_allowed = Timestamp::max();

// When the rate limit has room for the check.
Timestamp rate_allows_at(const Check& check, Limit name, const RateLimit& rate,
                         std::uint32_t left) {
    if (left > 0 && name != exceeded_limit(check)) return check.now;
    if (check.lacks_places && name == exceeded_limit(check)) return check.now;
    return rate.limit > 0 ? window_end(check.now, rate.window) : never_allowed;
}

// When the quota has units for the check. `left` is what the leader or this node's lease had.
Timestamp quota_allows_at(const Check& check, const QuotaLimit& quota, const KeyUse& use,
                          std::optional<std::int64_t> left) {
    const auto cost = static_cast<std::int64_t>(check.cost);
    const std::int64_t in_tables = quota_remaining(quota, use, check.now);
    if (left.value_or(in_tables) >= cost) return check.now;
    if (next_window_balance(quota, use).remaining < cost) return never_allowed;
    // The window may have ended while the leader decided: nobody should wait out the next one.
    // At any other time, tables that have more than the leader said are only behind.
    if (in_tables >= cost &&
        quota_resets_at(quota, 0, check.now - verdict_age_max).value_or(never_allowed) <= check.now)
        return check.now;
    return quota_resets_at(quota, use.quota_window, check.now).value_or(never_allowed);
}

}  // namespace

void append_limit_headers(std::string& headers, const Check& check) {
    if (!check.terms.quota && !check.account) {
        if (check.rate) append_rate_alone(headers, *check.rate, check.rate_remaining, check.now);
        return;
    }
    const AppliedLimits limits(check);
    if (limits.begin() == limits.end()) return;
    const LimitState* shown = limits.find(exceeded_limit(check));
    if (!shown) shown = limits.find(tighter_rate(check));
    if (shown) append_single(headers, *shown);
    std::string_view before = "RateLimit-Policy: ";
    for (const LimitState& limit : limits) {
        headers += std::exchange(before, ", ");
        append_policy(headers, limit);
    }
    before = "\r\nRateLimit: ";
    for (const LimitState& limit : limits) {
        headers += std::exchange(before, ", ");
        append_state(headers, limit, check.now);
    }
    headers += "\r\n";
}

std::optional<std::uint64_t> retry_after_seconds(const Check& check) {
    if (!check.state || exceeded_limit(check) == Limit::none) return 1;
    Timestamp latest = check.now;
    const auto wait_for = [&latest](Timestamp time) { latest = std::max(latest, time); };
    if (check.rate) wait_for(rate_allows_at(check, Limit::rate, *check.rate, check.rate_remaining));
    if (const QuotaLimit* quota = check.terms.quota)
        wait_for(quota_allows_at(check, *quota, check.use, check.quota_remaining));
    if (const CheckedAccount* account = check.account) {
        if (const RateLimit* rate = check.terms.account_rate)
            wait_for(rate_allows_at(check, Limit::account_rate, *rate, account->rate_remaining));
        if (const QuotaLimit* quota = check.terms.account_quota)
            wait_for(quota_allows_at(check, *quota, account->use, account->quota_remaining));
    }
    if (latest == never_allowed) return {};
    return whole_seconds(latest - check.now);
}

}}  // namespace keyledger::http
