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
    struct Window {
        KeyId id;
        RateCell& cell;
        const RateLimit& limit;
        RateShares* shares;  // null: this node counts alone
    };
    Window own() const;
    Window burst() const;
    Window shared() const;
    bool take_burst();
    RatePlace take_one(const Window& window, Limit name);

    Check& check_;
    RateShares* shares_;
    RatePlace own_, burst_, shared_;
};

// Pays from this node's lease, if exactly one of the two has a quota and that is leased. False if
// the leader must decide.
bool pay_from_lease(QuotaPurses& purses, RateShares* shares, Check& check);

// Whether each quota that applies has an overdraft. There is at least one quota.
bool has_overdrafts(const Check& check);

// Pays for a check that has them, and counts it as `use` if it is allowed. False if the leader must
// decide. `watch` is as in Overdrafts::pay.
bool pay_from_overdrafts(UseBatcher& uses, std::size_t thread, CountedUse use, RateShares* shares,
                         const BalanceWatch* watch, Check& check);

// Takes the units that this node has not reported yet from the check's `remaining`.
void subtract_overdrawn_units(const Overdrafts& overdrafts, Check& check);

// Makes the check wait for a light edge's leader, unless it has done so or can't.
void wait_for_balances(Check& check);

// The ledger counts leased units as used. This adds those that this node still holds to the
// check's `remaining`.
void add_held_units(const QuotaPurses& purses, Check& check);

}}  // namespace keyledger::http
