#include "ledger/rules/key_terms.hpp"

#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/customer_status.hpp"

#include <algorithm>
#include <optional>

namespace keyledger { inline namespace ledger {
namespace {

template <class T>
const T* limit_or_null(const std::optional<T>& limit) {
    return limit ? &*limit : nullptr;
}

// In checks per second. Null is no limit.
bool is_lower_rate(const RateLimit* one, const RateLimit* other) {
    if (!one || !other) return one != nullptr;
    const auto seconds = [](const RateLimit* rate) { return rate->window / window_min; };
    return one->limit * seconds(other) < other->limit * seconds(one);
}

[[gnu::noinline]] void apply_key_rate_limits(KeyTerms& terms, const WorkspaceDocument& workspace,
                                             const RateLimit* of_environment) {
    const bool is_reduced = std::ranges::any_of(workspace.environments, [&](const auto& other) {
        return is_lower_rate(of_environment, limit_or_null(other.rate_limit));
    });
    const RateLimit* of_payer = limit_or_null(terms.payer().plan.key_rate_limit);
    const RateLimit* of_key = limit_or_null(terms.key->plan.key_rate_limit);
    terms.rate = std::min({of_payer, of_key, is_reduced ? of_environment : nullptr,
                           limit_or_null(terms.key->rate_limit())},
                          is_lower_rate);
    for (const RateLimit* planned : {of_key, of_payer})
        if (planned && planned->limit < terms.rate->limit) terms.burst = planned;
}

}  // namespace

KeyTerms::KeyTerms(const KeyState& of_account)
    : key(&of_account),
      rate(limit_or_null(of_account.rate_limit())),
      quota(limit_or_null(of_account.quota())) {}

KeyTerms::KeyTerms(const KeyState& of_key, const WorkspaceDocument& workspace,
                   const KeyState* its_account)
    : KeyTerms(of_key) {
    if (of_key.is_account()) return;
    if (its_account) {
        account = its_account;
        account_rate = limit_or_null(account->rate_limit());
        account_quota = limit_or_null(account->quota());
    }
    const Environment* environment = find_environment(workspace, of_key.environment);
    const RateLimit* usual = environment ? limit_or_null(environment->rate_limit) : nullptr;
    if (!rate) rate = usual;
    if (of_key.plan.key_rate_limit || payer().plan.key_rate_limit) [[unlikely]]
        apply_key_rate_limits(*this, workspace, usual);
    is_free = environment && environment->is_free;
    if (is_free) quota = account_quota = nullptr;
}

QuotaLimit KeyTerms::calendar() const {
    return billing_calendar(payer());
}

KeyStatus KeyTerms::status(Timestamp now) const {
    return customer_status(payer(), now);
}

}}  // namespace keyledger::ledger
