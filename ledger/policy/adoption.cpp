#include "ledger/policy/adoption.hpp"

#include "ledger/policy/adopted_limits.hpp"
#include "ledger/policy/billing.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/membership.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/policy/terms.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/key_terms.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

// The overdraft and the lease only say where units are counted.
bool gives_same_units(const std::optional<QuotaLimit>& one,
                      const std::optional<QuotaLimit>& other) {
    if (!one || !other) return one == other;
    return one->limit == other->limit && one->window == other->window && one->unit == other->unit;
}

bool has_allowance(const KeyState& key) {
    return key.quota() || !key.settings.plan.empty();
}

Rejection about_both(Refusal refusal, const KeyState& one, const KeyState& other) {
    return {refusal, "", {to_text(one.id), to_text(other.id)}};
}

class OwnerAdoption {
public:
    OwnerAdoption(const Circumstances& given, const SetCustomer& command, const Holdings& held,
                  bool merges_limits, Decision& decision)
        : given_(given),
          command_(command),
          held_(held),
          decision_(decision),
          workspace_(*given.state.workspace(command.workspace)),
          current_(held.current_keys(given.now)),
          states_limits_((command.changed & limit_settings & ~bit_of(Setting::billing_anchor)) !=
                         0),
          merges_(merges_limits || names(Setting::plan)) {}

    Result<AdoptionResult> run() {
        if (held_.account) terms_ = *held_.account;
        if (const Result<void> taken = take_terms_of_keys(); !taken && !states_limits_)
            return taken.error();
        TRY(draft_customer());
        for (const KeyState& key : held_.keys) TRY(plan_move(key));
        KeyUse use = held_.account ? given_.state.use(customer_.id) : KeyUse{};
        const std::size_t first = decision_.events.size();
        write_customer(use);
        carry_balances(use);
        if (early_.size() > items_per_command_max) {
            decision_.events.resize(first);
            gather_keys();
        } else {
            write_moves(early_);
            write_moves(late_);
            // Somebody who signs up isn't billed for earlier, free use.
            if (held_.account || is_from_keys_ ||
                holds_alternative<AdoptCustomers>(given_.submission.command))
                opening_bill(given_, customer_, with_spent_credits(use), held_.keys,
                             decision_.events);
        }
        const auto& quota = customer_.quota();
        return AdoptionResult{
            .keys = held_.unrevoked,
            .plan = customer_.settings.plan,
            .rate_limit = customer_.rate_limit(),
            .quota = quota,
            .balance = quota ? quota_balance(*quota, use, given_.now) : QuotaBalance{},
            .is_suspended = customer_.suspended_at.has_value(),
            .warnings = {.key_limits = leaves_limits_}};
    }

private:
    struct Move {
        const KeyState* key;
        KeySettings settings;
    };

    bool names(Setting setting) const { return (command_.changed & bit_of(setting)) != 0; }
    bool is_shared() const { return terms_.settings.resource.has_value(); }
    bool is_current(const KeyState& key) const {
        return !has_ended(key, given_.now) || &key == current_.front();
    }

    // If no account has the owner's terms, their keys must agree on them.
    Result<void> take_terms_of_keys() {
        const auto limited = std::ranges::find_if(current_, [&](const KeyState* key) {
            if (states_limits_) return !key->settings.plan.empty();
            return has_allowance(*key) || (key->rate_limit() && !terms_.rate_limit());
        });
        if (has_allowance(terms_) || limited == current_.end()) return {};
        const KeyState& model = **limited;
        for (const KeyState* key : current_) {
            if (key->settings.plan != model.settings.plan ||
                key->rate_limit() != model.rate_limit() ||
                !gives_same_units(key->quota(), model.quota()))
                return about_both(Refusal::limits_differ, model, *key);
        }
        if (current_.size() > 1 && !merges_)
            return about_both(Refusal::limits_separate, model, *current_.back());
        if (current_.size() > items_per_command_max) return Rejection{Refusal::too_many_items};
        std::uint32_t taken = states_limits_ ? plan_settings : limit_settings;
        if (terms_.rate_limit()) taken &= ~bit_of(Setting::rate_limit);
        assign_settings(terms_.settings, ledger::stated(model.settings),
                        taken & present_settings(model.settings));
        resolve_plan(terms_, workspace_.plans);
        is_from_keys_ = true;
        return {};
    }

    Result<void> draft_customer() {
        customer_ = terms_;
        customer_.workspace = command_.workspace;
        customer_.origin = Origin::account;
        KeySettings& settings = customer_.settings;
        if (is_shared()) settings.name.clear();
        settings.resource.reset();
        // Copies would hide the limits of every later plan.
        const bool is_replaced =
            is_shared() && names(Setting::plan) && !command_.settings.plan.empty();
        if (is_replaced || settings.quota == terms_.plan.quota) settings.quota.reset();
        if (is_replaced || settings.rate_limit == terms_.plan.rate_limit)
            settings.rate_limit.reset();
        if (!held_.account && held_.unrevoked == 0 && !is_from_keys_)
            settings.plan = workspace_.document.default_plan;
        assign_settings(settings, ledger::stated(command_.settings), command_.changed);
        if (terms_.settings.plan.empty())
            yield_to_plan(workspace_.plans, command_.changed, settings);
        if (names(Setting::quota_override)) override_own_quota(settings);
        settings.owner = command_.owner;
        settings.customer_since = given_.now;
        if (!settings.plan.empty() && !workspace_.plans.find_live(settings.plan))
            return Rejection{Refusal::unknown_plan, "/plan", {settings.plan}};
        TRY(settle_terms(given_, command_.workspace, terms_.settings, settings));
        resolve_plan(customer_, workspace_.plans);
        return {};
    }

    // A new limit keeps the window that the account has.
    static void override_own_quota(KeySettings& settings) {
        if (settings.quota && settings.quota_override) {
            apply_override(settings.quota, *settings.quota_override);
            settings.quota_override = override_of(*settings.quota);
        }
        settings.quota.reset();
    }

    // The key without the limits that the customer takes over.
    KeyState without_copies(const KeyState& key) const {
        KeyState bare = key;
        KeySettings& own = bare.settings;
        const bool same_quota = gives_same_units(key.quota(), terms_.quota());
        const bool same_rate = !key.rate_limit() || key.rate_limit() == terms_.rate_limit();
        const bool same_plan = own.plan == terms_.settings.plan && (own.quota || same_quota) &&
                               (own.rate_limit || same_rate);
        if (!own.plan.empty() && !same_plan &&
            !(names(Setting::plan) && own.plan == command_.settings.plan))
            return bare;
        own.plan.clear();
        if (same_quota) own.quota.reset();
        if (same_rate) own.rate_limit.reset();
        if (!own.quota) own.billing_anchor.clear();
        resolve_plan(bare, workspace_.plans);
        // The rate limit of its environment must not take the place of a higher one.
        const RateLimit* rest = KeyTerms(bare, workspace_.document, &customer_).rate();
        if (rest && key.rate_limit() && !customer_.plan.key_rate_limit &&
            !is_within(key.rate_limit(), std::optional(*rest)))
            own.rate_limit =
                same_rate && customer_.rate_limit() ? customer_.rate_limit() : key.rate_limit();
        return bare;
    }

    Result<void> plan_move(const KeyState& key) {
        const bool is_member = held_.account && key.settings.account == held_.account->id;
        const bool is_counted = is_member && !is_from_keys_;
        const bool has_room = is_counted || late_.size() < items_per_command_max;
        KeyState bare = has_room ? without_copies(key) : key;
        const bool gives_balance = key.quota() && !bare.quota() && !(is_counted && terms_.quota());
        if (gives_balance && (!key.revoked_at || (is_from_keys_ && is_current(key))))
            donors_.push_back(&key);
        if (key.revoked_at) return {};
        leaves_limits_ = leaves_limits_ || has_allowance(bare) || bare.settings.rate_limit;
        if (!states_limits_ && is_current(key) && held_.account) {
            // Outside the account, a key's quota came on top of the account's.
            const bool differs =
                is_shared() ? bare.quota() || (!is_member && terms_.quota() && !key.quota())
                            : !is_member && bare.quota();
            if (differs || !bare.settings.plan.empty())
                return about_both(Refusal::limits_differ, terms_, key);
            if (gives_balance && !is_from_keys_ && !merges_)
                return about_both(Refusal::limits_separate, terms_, key);
        }
        const bool is_late = gives_balance || (!is_counted && bare.settings != key.settings);
        if (bare.settings.owner.empty()) bare.settings.owner = command_.owner;
        if (!is_member || bare.settings != key.settings)
            (is_late ? late_ : early_).push_back({&key, std::move(bare.settings)});
        return {};
    }

    void create_account(const KeySettings& settings) {
        KeyCreated created =
            new_account(given_, workspace_.document, settings, decision_.events.size());
        customer_.id = created.key;
        decision_.events.push_back(on_new_key_stream(command_.workspace, std::move(created)));
    }

    // Appends an event of the customer, and applies it to their counts.
    void write(Draft draft, const KeyState& before, KeyUse& use) {
        Event event;
        event.envelope.time = given_.now;
        event.body = draft.body;
        evolve(use, before, event);
        decision_.events.push_back(std::move(draft));
    }

    void write_customer(KeyUse& use) {
        if (const KeyState* account = held_.account)
            write(change_of(given_, *account, difference(account->settings, customer_.settings)),
                  *account, use);
        else
            create_account(customer_.settings);
        // Suspended keys have kept the owner from getting others in the portal.
        if (customer_.suspended_at || current_.empty() ||
            !std::ranges::all_of(current_, &KeyState::is_suspended_deliberately))
            return;
        write(on_key_stream(customer_, KeySuspended{customer_.id, true}), customer_, use);
        customer_.suspended_at = given_.now;
    }

    // The last event so far is the customer's.
    void carry_balances(KeyUse& use) {
        std::int64_t spent = 0, credits = 0;
        for (const KeyState* key : donors_) {
            const QuotaBalance balance =
                quota_balance(*key->quota(), given_.state.use(key->id), given_.now);
            spent = std::min(spent + static_cast<std::int64_t>(key->quota()->limit) -
                                 balance.remaining + balance.credits,
                             credits_max);
            // The keys of a shared account hold copies of its credits.
            const KeyState* account = account_of(given_.state, *key);
            if (!account || !account->settings.resource)
                credits = std::clamp(credits + balance.credits, -credits_max, credits_max);
        }
        credits = std::min(credits, credits_max - use.credits);
        if (credits > 0) {
            const KeyCredited credited{customer_.id, static_cast<std::uint64_t>(credits)};
            write(on_key_stream(customer_, credited), customer_, use);
            decision_.events.back().request_prefix = carried_request_prefix;
        }
        const auto& quota = customer_.quota();
        if (!quota) return;
        // What keys have used within their own limits costs no credits.
        const QuotaBalance held = quota_balance(*quota, use, given_.now);
        UseRow row = opening_row(given_, customer_.id, decision_.events.size() - 1);
        row.cost = static_cast<std::uint64_t>(std::min(spent, held.remaining - held.credits) -
                                              std::min<std::int64_t>(credits, 0));
        if (row.cost == 0) return;
        row.total += use.total;  // the account may be older than this decision
        if (quota->is_calendar()) row.window = current_window(given_, *quota, use.quota_window);
        evolve(use, row, &*quota, row.prev_seq + 1);
        row.balance = quota_balance(*quota, use, given_.now);
        decision_.events.push_back(on_uses_stream(system_slug, KeysUsed{{}, {std::move(row)}}));
        decision_.events.back().request_prefix = carried_request_prefix;
    }

    // What the keys' credits have paid must not be billed again.
    KeyUse with_spent_credits(KeyUse use) const {
        const auto& quota = customer_.quota();
        if (!quota || is_window_over(*quota, use.quota_window, given_.now)) reset_quota(use);
        for (const KeyState* key : donors_) {
            const KeyUse own = given_.state.use(key->id);
            if (!is_window_over(*key->quota(), own.quota_window, given_.now))
                use.beyond_limit += credits_spent_of(own);
        }
        return use;
    }

    void write_moves(std::span<Move> moves) {
        for (auto& [key, settings] : moves) {
            settings.account = customer_.id;
            decision_.events.push_back(
                change_of(given_, *key, difference(key->settings, settings)));
        }
    }

    void gather_keys() {
        if (!held_.account) create_account({.owner = command_.owner});
        write_moves(std::span(early_).first(items_per_command_max));
        decision_.is_partial = true;
    }

    const Circumstances& given_;
    const SetCustomer& command_;
    const Holdings& held_;
    Decision& decision_;
    const WorkspaceState& workspace_;
    const std::vector<const KeyState*> current_;
    const bool states_limits_, merges_;
    KeyState terms_;  // an account with the limits that the owner has had
    bool is_from_keys_ = false;
    bool leaves_limits_ = false;  // on a key
    KeyState customer_;
    std::vector<Move> early_;
    std::vector<Move> late_;               // these lose limits that only the customer will have
    std::vector<const KeyState*> donors_;  // of their balances
};

}  // namespace

Result<AdoptionResult> adopt_owner(const Circumstances& given, const SetCustomer& command,
                                   const Holdings& held, bool merges_limits, Decision& decision) {
    return OwnerAdoption(given, command, held, merges_limits, decision).run();
}

}}  // namespace keyledger::ledger
