#include "http/verify/account_limits.hpp"

#include "http/verify/upstream_limits.hpp"
#include "http/wire/message.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/quota.hpp"

#include <algorithm>
#include <array>
#include <cassert>

namespace keyledger { inline namespace http {
namespace {

// The units that no node holds. Call this after reading the purse: `use` may be older than the
// purse's lease, and then still includes its units.
std::int64_t unleased_units(const KeyEntry& entry, const QuotaLimit& quota, const KeyUse& use,
                            Timestamp now) {
    return std::min(quota_remaining(quota, use, now), quota_remaining(quota, entry.use(), now));
}

// If both are used up, the client must wait for the longer window.
void show_burst_if_tighter(Check& check, std::uint32_t left) {
    if (left >= check.rate_remaining) return;
    check.rate = check.terms.burst;
    check.rate_remaining = left;
}

}  // namespace

void look_up_account(const Tables& tables, Check& check) {
    thread_local CheckedAccount account;
    account.entry = tables.find_key(*check.state->settings.account);
    if (!account.entry) return;
    account.entry->read(account.state);
    account.use = account.entry->use();
    AccountStanding::of(&account.state).impose_on(*check.state);
    account.rate_remaining = 0;
    account.quota_remaining.reset();
    check.account = &account;
}

void follow_next_plan(const Tables& tables, Check& check) {
    CheckedAccount& account = *check.account;
    if (!is_next_plan_due(account.state, check.now)) return;
    const Plans& plans = account.entry->workspace.state.load()->plans;
    anticipate_next_plan(account.state, account.use, plans, check.now, tables.known_format());
}

CheckRates::Window CheckRates::own() const {
    return {check_.key->id, check_.key->rate, *check_.terms.rate, shares_};
}

CheckRates::Window CheckRates::burst() const {
    return {burst_id(check_.key->id), check_.key->burst(), *check_.terms.burst,
            check_.draws_bursts ? shares_ : nullptr};
}

CheckRates::Window CheckRates::shared() const {
    const KeyEntry& account = *check_.account->entry;
    return {account.id, account.rate, *check_.terms.account_rate, shares_};
}

void CheckRates::read() {
    const auto remaining = [this](const Window& window) {
        const auto& [id, cell, limit, shares] = window;
        return shares ? shares->remaining({id, cell, limit}, check_.now)
                      : cell.remaining(limit, check_.now);
    };
    const KeyTerms& terms = check_.terms;
    check_.rate = terms.rate;
    if (terms.rate) check_.rate_remaining = remaining(own());
    if (terms.burst) show_burst_if_tighter(check_, remaining(burst()));
    if (terms.account_rate) check_.account->rate_remaining = remaining(shared());
}

bool CheckRates::take() {
    if (check_.skips_rate) [[unlikely]] {
        read();
        return true;
    }
    const KeyTerms& terms = check_.terms;
    if (terms.rate) {
        own_ = take_one(own(), Limit::rate);
        if (!own_.is_taken() && terms.account_rate) read();
        check_.rate_remaining = own_.left;
        if (!own_.is_taken() || (terms.burst && !take_burst())) return false;
    }
    if (!terms.account_rate) return true;
    shared_ = take_one(shared(), Limit::account_rate);
    if (!shared_.is_taken()) {
        give_back();
        read();
    }
    check_.account->rate_remaining = shared_.left;
    return shared_.is_taken();
}

[[gnu::noinline]] bool CheckRates::take_burst() {
    burst_ = take_one(burst(), Limit::rate);
    if (!burst_.is_taken()) {
        give_back();
        read();
    }
    show_burst_if_tighter(check_, burst_.left);
    return burst_.is_taken();
}

RatePlace CheckRates::take_one(const Window& window, Limit name) {
    const auto& [id, cell, limit, shares] = window;
    RatePlace place;
    if (shares)
        place = shares->take({id, cell, limit}, check_.now, check_.freshness != Freshness::current);
    else if (const auto left = cell.take(limit, check_.now))
        place = {RatePlace::Kind::own, *left};
    if (place.is_taken()) return place;

    check_.outcome = Outcome::rate_limited;
    check_.exceeded = name;
    check_.lacks_places = place.kind == RatePlace::Kind::must_draw;
    if (check_.lacks_places && check_.wait) {
        check_.wait->need = LimitWait::Need::rate_places;
        check_.wait->key = id;
    }
    return place;
}

void CheckRates::give_back() {
    const auto undo = [this](const Window& window, RatePlace place) {
        const auto& [id, cell, limit, shares] = window;
        if (shares)
            shares->give_back({id, cell, limit}, place, check_.now);
        else
            cell.give_back(limit, check_.now);
    };
    assert(check_.terms.rate || !own_.is_taken());
    if (own_.is_taken()) undo(own(), own_);
    if (burst_.is_taken()) undo(burst(), burst_);
    if (shared_.is_taken()) undo(shared(), shared_);
}

bool pay_from_lease(QuotaPurses& purses, RateShares* shares, Check& check) {
    CheckedAccount* account = check.account;
    const bool is_shared = check.terms.account_quota != nullptr;
    if (is_shared == (check.terms.quota != nullptr)) return false;
    const KeyState& payer = is_shared ? account->state : *check.state;
    const QuotaLimit& quota = *payer.quota();
    if (!quota.lease) return false;
    const KeyUse& use = is_shared ? account->use : check.use;
    if (quota_remaining(quota, use, check.now) < 0) return false;  // a charge has left a debt

    CheckRates rates(check, shares);
    if (!rates.take()) {
        add_held_units(purses, check);
        // A light edge starts without counts. It asks once, and not for each check of a flood.
        if (shares && check.use.total == 0 && use.total == 0) wait_for_balances(check);
        return true;
    }
    const KeyEntry& entry = is_shared ? *account->entry : *check.key;
    const auto held = purses.pay(entry, payer, check.cost, check.now);
    if (!held) {
        rates.give_back();
        return false;
    }
    (is_shared ? account->quota_remaining : check.quota_remaining) =
        unleased_units(entry, quota, use, check.now) + static_cast<std::int64_t>(*held);
    return true;
}

bool has_overdrafts(const Check& check) {
    const auto is_exact = [](const QuotaLimit* quota) { return quota && quota->overdraft == 0; };
    return !is_exact(check.terms.quota) && !is_exact(check.terms.account_quota);
}

bool pay_from_overdrafts(UseBatcher& uses, std::size_t thread, CountedUse use, RateShares* shares,
                         const BalanceWatch* watch, Check& check) {
    CheckRates rates(check, shares);
    if (!rates.take()) {
        subtract_overdrawn_units(uses.overdrafts(), check);
        return true;
    }
    std::array<Payer, 2> both;
    std::size_t count = 0;
    CheckedAccount* account = check.account;
    if (const QuotaLimit* quota = check.terms.quota)
        both.at(count++) = {*check.key, *quota, check.use, check.now};
    if (const QuotaLimit* quota = check.terms.account_quota)
        both.at(count++) = {*account->entry, *quota, account->use, check.now};
    const std::span payers(both.data(), count);
    if (use.cost > 0) use.terms = overdraft_terms(payers, use.terms);

    const Payment payment = uses.count_if_paid(thread, use, payers, watch);
    if (payment.kind == Payment::Kind::paid) {
        for (const Payer& payer : payers) {
            const bool is_account = account && payer.entry != check.key;
            (is_account ? account->quota_remaining : check.quota_remaining) = payer.remaining;
        }
        check.is_counted = true;
        return true;
    }
    rates.give_back();
    check.is_running_out = payment.kind == Payment::Kind::running_out;
    if (payment.kind != Payment::Kind::used_up) return false;
    rates.read();
    check.outcome = Outcome::quota_exceeded;
    check.exceeded = payment.refused_by->entry == check.key ? Limit::quota : Limit::account_quota;
    subtract_overdrawn_units(uses.overdrafts(), check);
    return true;
}

void subtract_overdrawn_units(const Overdrafts& overdrafts, Check& check) {
    const auto subtract = [&](const KeyEntry& entry, const QuotaLimit* quota, const KeyUse& use,
                              std::optional<std::int64_t>& left) {
        if (quota && quota->overdraft > 0)
            left = overdrafts.remaining({entry, *quota, use, check.now}, left, check.now);
    };
    subtract(*check.key, check.terms.quota, check.use, check.quota_remaining);
    if (CheckedAccount* account = check.account)
        subtract(*account->entry, check.terms.account_quota, account->use,
                 account->quota_remaining);
}

void wait_for_balances(Check& check) {
    LimitWait* wait = check.wait;
    if (!wait || wait->has_balances || wait->must_wait() || check.freshness != Freshness::current)
        return;
    wait->need = LimitWait::Need::balances;
    wait->key = check.key->id;
}

void add_held_units(const QuotaPurses& purses, Check& check) {
    const auto add = [&](const KeyEntry& entry, const KeyState& key, const KeyUse& use,
                         std::optional<std::int64_t>& left) {
        const auto& quota = key.quota();
        if (!quota->lease) return;
        const auto held = static_cast<std::int64_t>(purses.held(key, check.now));
        if (held == 0) return;
        // The leader's verdict may be older than the lease too.
        const std::int64_t in_tables = unleased_units(entry, *quota, use, check.now);
        left = std::min(left.value_or(in_tables), in_tables) + held;
    };
    if (check.terms.quota) add(*check.key, *check.state, check.use, check.quota_remaining);
    if (CheckedAccount* account = check.account; check.terms.account_quota)
        add(*account->entry, account->state, account->use, account->quota_remaining);
}

}}  // namespace keyledger::http
