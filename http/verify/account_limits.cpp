#include "http/verify/account_limits.hpp"

#include "http/verify/upstream_limits.hpp"
#include "http/wire/message.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/quota.hpp"

#include <algorithm>
#include <array>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

// The units that no node holds. Call this after reading the purse: `use` may be older than the
// purse's lease, and then still includes its units.
std::int64_t unleased_units(const KeyEntry& entry, const QuotaLimit& quota, const KeyUse& use,
                            Timestamp now) {
    return std::min(quota_remaining(quota, use, now), quota_remaining(quota, entry.use(), now));
}

// The window of `quota` is the check's, which may anticipate a change of plan.
Payer payer_of_limit(const Check& check, const CheckedLimit& limit) {
    return {&check.entry_of(limit),
            limit.quota,
            limit.named,
            static_cast<std::int64_t>(limit.units),
            limit.named ? Timestamp{} : check.end_of(limit),
            limit.overage()};
}

void subtract_overdrawn(const Overdrafts& overdrafts, const Check& check, CheckedLimit& limit) {
    if (limit.quota->overdraft > 0 || limit.is_unlimited())
        limit.standing =
            overdrafts.standing(payer_of_limit(check, limit), limit.standing, check.now);
    else if (limit.named && !limit.standing)
        limit.standing = standing_of(*limit.named, check.use_of(limit), check.now);
}

}  // namespace

void look_up_account(const Tables& tables, Check& check) {
    thread_local CheckedAccount account;
    account.entry = tables.find_key(*check.state->settings.account);
    if (!account.entry) return;
    // Named limits need memory in several places, which arrives while the check does other work.
    const RateCells& rates = account.entry->workspace.rates;
    const std::array holders{check.key, account.entry};
    for (const KeyEntry* holder : holders) rates.fetch_slot_ahead(*holder);
    account.entry->fetch_meters_ahead();
    account.entry->read(account.state);
    if (!account.state.named_limits().empty())
        for (const KeyEntry* holder : holders) rates.fetch_cells_ahead(*holder);
    account.use = account.entry->use();
    AccountStanding::of(&account.state).impose_on(*check.state);
    check.account = &account;
}

void follow_next_plan(const Tables& tables, Check& check) {
    CheckedAccount& account = *check.account;
    if (!is_next_plan_due(account.state, check.now)) return;
    const Plans& plans = account.entry->workspace.state.load()->plans;
    anticipate_next_plan(account.state, account.use, plans, check.now, tables.known_format());
    AccountStanding::of(&account.state).limit_scopes_of(*check.state);
}

inline RateMeter CheckRates::meter_of(const AppliedLimit& limit) const {
    const KeyEntry& entry = check_.entry_of(limit);
    const std::uint64_t counter = limit.counter();
    return {{entry.id, counter}, entry.rate_cell(counter), *limit.rate, limit.weight()};
}

void CheckRates::read() {
    for (CheckedLimit& limit : check_.limits)
        if (limit.rate) read(limit);
}

void CheckRates::read(CheckedLimit& limit) {
    const RateMeter meter = meter_of(limit);
    limit.place.left = shares_ ? shares_->remaining(meter, check_.now)
                               : meter.cell.remaining(meter.limit, check_.now);
}

bool CheckRates::take() {
    for (CheckedLimit& limit : check_.limits) {
        if (!limit.rate) continue;
        if (limit.units == 0) [[unlikely]] {
            read(limit);
            continue;
        }
        const RateMeter meter = meter_of(limit);
        if (shares_)
            limit.place = shares_->take(meter, check_.now, check_.freshness != Freshness::current);
        else if (const auto left = meter.cell.take(meter.limit, check_.now, meter.weight))
            limit.place = {RatePlace::Kind::own, *left};
        if (limit.place.is_taken()) continue;
        refuse(limit);
        return false;
    }
    return true;
}

[[gnu::noinline]] void CheckRates::refuse(const CheckedLimit& full) {
    check_.deny(full);
    check_.lacks_places = full.place.kind == RatePlace::Kind::must_draw;
    if (LimitWait* wait = check_.lacks_places ? check_.wait : nullptr) {
        wait->need = LimitWait::Need::rate_places;
        wait->key = check_.entry_of(full).id;
        wait->counter = full.counter();
        wait->weight = full.weight();
    }
    give_back();
    // The window that is too full for this check may have room for a lighter one.
    for (CheckedLimit& limit : check_.limits)
        if (limit.rate && (&limit != &full || limit.units > 1)) read(limit);
}

void CheckRates::give_back() {
    for (CheckedLimit& limit : check_.limits) {
        if (!limit.place.is_taken()) continue;
        const RateMeter meter = meter_of(limit);
        if (shares_)
            shares_->give_back(meter, limit.place, check_.now);
        else
            meter.cell.give_back(meter.limit, check_.now, meter.weight);
        limit.place = {};
    }
}

bool LocalPayment::take_leased_units(Check& check) const {
    const KeyEntry& entry = check.entry_of(*leased);
    const auto held = purses.pay(entry, check.terms.holder(*leased), check.cost, check.now);
    if (!held) return false;
    const std::int64_t rest =
        unleased_units(entry, *leased->quota, check.use_of(*leased), check.now);
    leased->standing = QuotaStanding{.balance = rest + static_cast<std::int64_t>(*held)};
    return true;
}

Payment LocalPayment::take_overdrawn_units(Check& check, const CountedUse& use) const {
    const auto is_due = [this](const CheckedLimit& limit) {
        return limit.quota && !limit.is_paid && &limit != leased;
    };
    thread_local std::vector<Payer> buffer;
    std::vector<Payer>& payers = buffer;
    payers.clear();
    for (const CheckedLimit& limit : check.limits)
        if (is_due(limit)) payers.push_back(payer_of_limit(check, limit));
    if (payers.empty()) return {};
    const Payment payment = uses.count_if_paid(thread, use, payers, watch);
    if (payment.kind != Payment::Kind::paid) return payment;
    check.is_counted = true;
    auto next = payers.begin();
    for (CheckedLimit& limit : check.limits) {
        if (!is_due(limit)) continue;
        const Payer& payer = *next++;
        limit.end = payer.window_end;
        limit.standing = payer.standing;
    }
    return payment;
}

bool LocalPayment::pay(Check& check, CountedUse use) const {
    if (leased && quota_remaining(*leased->quota, check.use_of(*leased), check.now) < 0)
        return false;  // a charge has left a debt
    CheckRates rates(check, shares);
    if (rates.take()) {
        use.is_leased = leased != nullptr;
        const Payment payment = leased && !take_leased_units(check)
                                    ? Payment{Payment::Kind::ask_leader}
                                    : take_overdrawn_units(check, use);
        if (payment.kind == Payment::Kind::paid) {
            if (!check.skips_rate) return true;
            if (!leased) add_held_units(purses, check);
            for (CheckedLimit& limit : check.limits)
                if (limit.quota && limit.is_paid)
                    subtract_overdrawn(uses.overdrafts(), check, limit);
            return true;
        }
        rates.give_back();
        check.is_running_out = payment.kind == Payment::Kind::running_out;
        if (payment.kind != Payment::Kind::used_up) return false;
        rates.read();
        check.deny(
            *std::ranges::find(check.limits, payment.refused_by->quota, &CheckedLimit::quota));
    } else if (leased && shares && check.use.total == 0 && check.use_of(*leased).total == 0) {
        // A light edge starts without counts. It asks once, and not for each check of a flood.
        wait_for_balances(check);
    }
    add_held_units(purses, check);
    subtract_overdrawn_units(uses.overdrafts(), check);
    return true;
}

void subtract_overdrawn_units(const Overdrafts& overdrafts, Check& check) {
    for (CheckedLimit& limit : check.limits)
        if (limit.quota) subtract_overdrawn(overdrafts, check, limit);
}

void wait_for_balances(Check& check) {
    LimitWait* wait = check.wait;
    if (!wait || wait->has_balances || wait->must_wait() || check.freshness != Freshness::current)
        return;
    wait->need = LimitWait::Need::balances;
    wait->key = check.key->id;
}

void add_held_units(const QuotaPurses& purses, Check& check) {
    for (CheckedLimit& limit : check.limits) {
        if (!limit.quota || !limit.quota->lease) continue;
        const auto held =
            static_cast<std::int64_t>(purses.held(check.terms.holder(limit), check.now));
        if (held == 0) continue;
        // The leader's verdict may be older than the lease too.
        const std::int64_t in_tables =
            unleased_units(check.entry_of(limit), *limit.quota, check.use_of(limit), check.now);
        const std::int64_t said = limit.standing ? limit.standing->balance : in_tables;
        limit.standing = QuotaStanding{.balance = std::min(said, in_tables) + held};
    }
}

}}  // namespace keyledger::http
