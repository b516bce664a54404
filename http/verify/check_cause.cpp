#include "http/verify/check_cause.hpp"

#include "http/verify/limit_headers.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <string>

namespace keyledger { inline namespace http {
namespace {

// `check.state` has the account's suspension and expiry imposed on it, so this reads the key again.
// A key that doesn't work by itself learns nothing about its account.
std::optional<DenialCause> cause_of_status(const Check& check) {
    // Derived tokens go to the customer's own users, who needn't learn about the customer.
    if (check.derived && check.outcome == Outcome::expired)
        return DenialCause{DenialKind::token_expired};
    if (check.derived || !check.account ||
        status_of(check.key->state(), check.now) != KeyStatus::active)
        return {};
    const AccountStanding standing = check.terms.standing();
    if (check.outcome == Outcome::suspended && standing.suspended_at)
        return DenialCause{DenialKind::account_suspended};
    // No other account can expire.
    if (check.outcome == Outcome::expired && standing.has_expired(check.now))
        return DenialCause{DenialKind::customer_expired};
    return {};
}

bool is_withheld_by_plan(const Check& check, std::string_view scope) {
    const auto withholds = [scope](const KeyState& holder) {
        return holder.plan.scopes && !covers(holder.plan.scopes.all(), scope);
    };
    return withholds(*check.state) || (check.account && withholds(check.account->state));
}

// A plan comes first, because no new key would help.
std::optional<DenialCause> cause_of_scopes(const Check& check) {
    std::vector<std::string_view> lacking = scopes_lacking(check);
    std::erase_if(lacking, [](std::string_view scope) { return !is_scope(scope); });
    if (lacking.empty()) return {};
    DenialCause cause{DenialKind::key_scope};
    const auto is_withheld = [&](std::string_view one) { return is_withheld_by_plan(check, one); };
    if (!check.derived && std::ranges::any_of(lacking, is_withheld)) {
        cause.kind = DenialKind::plan_scope;
        std::erase_if(lacking, [&](std::string_view one) { return !is_withheld(one); });
    }
    constexpr std::string_view separator = ", ", more = "...";
    for (const std::string_view scope : lacking) {
        if (!cause.subject.empty()) cause.subject += separator;
        const bool fits = cause.subject.size() + scope.size() + separator.size() + more.size() <=
                          denial_subject_bytes_max;
        cause.subject += fits ? scope : more;
        if (!fits) break;
    }
    return cause;
}

// Whichever rate has denied the check, a client that waited would meet this one next.
std::optional<DenialCause> cause_of_size(const Check& check) {
    for (const CheckedLimit& limit : check.limits) {
        if (!limit.rate || !limit.named || limit.units <= limit.rate->limit) continue;
        return DenialCause{DenialKind::rate_too_small,
                           limit.named->name + " (" + std::to_string(limit.rate->limit) + " " +
                               limit.named->meter + "/" + ledger::to_text(limit.rate->window) +
                               ")"};
    }
    return {};
}

std::optional<DenialCause> cause_of_limit(const Check& check) {
    const Limit exceeded = exceeded_limit(check);
    if (exceeded == Limit::account_rate) return DenialCause{DenialKind::account_rate};
    const bool is_short = is_quota_short(check);
    if (exceeded == Limit::quota && is_short) return DenialCause{DenialKind::key_quota_short};
    if (exceeded == Limit::account_quota)
        return DenialCause{is_short ? DenialKind::account_quota_short : DenialKind::account_quota};
    if (exceeded != Limit::named) return {};
    const auto limit = std::ranges::find_if(check.limits, [&](const CheckedLimit& one) {
        return one.named && one.named->name == check.exceeded_name;
    });
    // The leader may know a limit that this node doesn't.
    const NamedLimit* named = limit == check.limits.end() ? nullptr : limit->named;
    if (check.outcome == Outcome::rate_limited) {
        if (!named || named->is_per_key) return {};
        return DenialCause{DenialKind::account_rate};
    }
    DenialCause cause{is_short ? DenialKind::named_quota_short : DenialKind::named_quota,
                      std::string(check.exceeded_name)};
    if (named && !is_built_in_meter(named->meter) && named->meter != named->name)
        cause.subject += " (" + named->meter + ")";
    return cause;
}

}  // namespace

std::optional<DenialCause> cause_of_denial(const Check& check) {
    // A key's status is judged before its workspace, but only its own workspace may hear more.
    if (!check.state ||
        check.question->workspace.value_or(check.state->workspace) != check.state->workspace)
        return {};
    switch (check.outcome) {
        case Outcome::suspended:
        case Outcome::expired:
            return cause_of_status(check);
        case Outcome::insufficient_scope:
            return cause_of_scopes(check);
        case Outcome::rate_limited:
            if (std::optional<DenialCause> cause = cause_of_size(check)) return cause;
            [[fallthrough]];
        case Outcome::quota_exceeded:
            return cause_of_limit(check);
        default:
            return {};
    }
}

std::vector<std::string_view> scopes_lacking(const Check& check) {
    const auto wanted = check.question->scopes;
    if (check.derived && check.state->scopes.empty()) return {wanted.begin(), wanted.end()};
    return missing_scopes(*check.state, *check.workspace, wanted);
}

}}  // namespace keyledger::http
