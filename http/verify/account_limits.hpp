#pragma once
// Applies the limits of a key together with those of its account.

#include "http/verify/check.hpp"
#include "replication/edges/rate_shares.hpp"
#include "replication/leases/quota_purses.hpp"
#include "replication/sequencer/use_batcher.hpp"

namespace keyledger { inline namespace http {

// Sets `check.account`, and imposes its standing on `check.state`, which names an account.
void look_up_account(const Tables& tables, Check& check);
// For a check with an account, once its time is known.
void follow_next_plan(const Tables& tables, Check& check);

// A check's places in the rate windows of its key and its account.
class CheckRates {
public:
    // Only a light edge has shares.
    CheckRates(Check& check, RateShares* shares) : check_(check), shares_(shares) {}

    // Sets what is left in its windows.
    void read();
    // Takes a place in all windows or in none. False: the check is denied, or must wait.
    bool take();
    void give_back();

private:
    RateMeter meter_of(const AppliedLimit& limit) const;
    void read(CheckedLimit& limit);
    void refuse(const CheckedLimit& full);

    Check& check_;
    RateShares* shares_;
};

// Pays for a check without the leader: from one lease or from overdrafts, and from unlimited
// overage.
struct LocalPayment {
    UseBatcher& uses;
    QuotaPurses& purses;
    RateShares* shares;
    std::size_t thread;
    CheckedLimit* leased = nullptr;       // then no other quota can deny the check
    const BalanceWatch* watch = nullptr;  // as in Overdrafts::pay

    // False if the leader must decide. If it sets `is_counted`, it has counted the check as `use`.
    bool pay(Check& check, CountedUse use) const;

private:
    bool take_leased_units(Check& check) const;
    Payment take_overdrawn_units(Check& check, const CountedUse& use) const;
};

// Takes the units that this node has not reported yet from the check's `remaining`. Each named
// quota then has its `standing`.
void subtract_overdrawn_units(const Overdrafts& overdrafts, Check& check);

// Makes the check wait for a light edge's leader, unless it has done so or can't.
void wait_for_balances(Check& check);

// The ledger counts leased units as used. This adds those that this node still holds to the
// check's `remaining`.
void add_held_units(const QuotaPurses& purses, Check& check);

}}  // namespace keyledger::http
