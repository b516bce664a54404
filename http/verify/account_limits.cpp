#include "http/verify/account_limits.hpp"

#include "ledger/rules/quota.hpp"

namespace keyledger { inline namespace http {

namespace {

bool deny_by_rate(Check& check, Limit limit) {
    check.outcome = Outcome::rate_limited;
    check.exceeded = limit;
    read_rates(check);
    return false;
}

void give_back_rates(const Check& check) {
    const auto& shared = check.account->state.settings.rate_limit;
    if (check.rate) check.key->rate.give_back(*check.rate, check.now);
    if (shared) check.account->entry->rate.give_back(*shared, check.now);
}

}  // namespace

void look_up_account(const Tables& tables, Check& check) {
    thread_local CheckedAccount account;
    account.entry = tables.find_key(*check.state->settings.account);
    if (!account.entry) return;
    account.entry->read(account.state);
    account.use = account.entry->use();
    account.rate_remaining = 0;
    account.quota_remaining.reset();
    check.account = &account;
}

void read_rates(Check& check) {
    CheckedAccount& account = *check.account;
    if (check.rate) check.rate_remaining = check.key->rate.remaining(*check.rate, check.now);
    if (const auto& shared = account.state.settings.rate_limit)
        account.rate_remaining = account.entry->rate.remaining(*shared, check.now);
}

bool take_rates(Check& check) {
    CheckedAccount& account = *check.account;
    RateCell& own = check.key->rate;
    const auto& shared = account.state.settings.rate_limit;
    if (check.rate && !own.open(*check.rate, check.now)) return deny_by_rate(check, Limit::rate);
    if (shared && !account.entry->rate.open(*shared, check.now))
        return deny_by_rate(check, Limit::account_rate);
    // Other threads count in the same windows, so the room may be gone by now.
    if (check.rate) {
        const auto left = own.take(*check.rate, check.now);
        if (!left) return deny_by_rate(check, Limit::rate);
        check.rate_remaining = *left;
    }
    if (!shared) return true;
    const auto left = account.entry->rate.take(*shared, check.now);
    account.rate_remaining = left.value_or(0);
    if (left) return true;
    if (check.rate) own.give_back(*check.rate, check.now);
    return deny_by_rate(check, Limit::account_rate);
}

bool pay_with_account(QuotaPurses& purses, Check& check) {
    CheckedAccount& account = *check.account;
    const bool is_shared = account.state.settings.quota.has_value();
    if (is_shared == check.state->settings.quota.has_value()) return false;
    const KeyState& payer = is_shared ? account.state : *check.state;
    const QuotaLimit& quota = *payer.settings.quota;
    if (!quota.lease) return false;
    if (!take_rates(check)) return true;
    const QuotaPayment payment = purses.pay(is_shared ? *account.entry : *check.key, payer, nullptr,
                                            check.asked.cost, check.now);
    if (payment.kind != QuotaPayment::Kind::paid) {
        give_back_rates(check);
        return false;
    }
    (is_shared ? account.quota_remaining : check.quota_remaining) =
        quota_remaining(quota, is_shared ? account.use : check.use, check.now) +
        static_cast<std::int64_t>(payment.left);
    return true;
}

}}  // namespace keyledger::http
