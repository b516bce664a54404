#include "projections/lists/key_filter.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/policy/key_lifetime.hpp"
#include "ledger/rules/customer_status.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/secret.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

namespace {

// `part` is folded already. A search asks this millions of times, so ASCII is not copied.
bool contains_folded(std::string_view text, std::string_view part) {
    unsigned bits = 0;
    for (const char byte : text) bits |= static_cast<unsigned char>(byte);
    if (bits >= 0x80) return folded_without_marks(text).find(part) != std::string::npos;
    const auto folds_to = [](char byte, char folded) {
        return (byte >= 'A' && byte <= 'Z' ? byte - 'A' + 'a' : byte) == folded;
    };
    for (; text.size() >= part.size(); text.remove_prefix(1))
        if (std::equal(text.begin(), text.begin() + part.size(), part.begin(), folds_to))
            return true;
    return false;
}

// People quote the beginning of a token, of which a key keeps only the hint.
std::string_view quoted_hint(std::string_view text, std::string_view prefix) {
    if (!text.starts_with(prefix) || !text.substr(prefix.size()).starts_with('_')) return {};
    const std::size_t end_of_tag = text.find('_', prefix.size() + 1);
    if (end_of_tag == std::string_view::npos) return {};
    return text.substr(end_of_tag + 1, hint_characters);
}

// TextIndexer must index every text that this compares.
bool is_known_by(const KeyState& key, const WorkspaceDocument& workspace, std::string_view text) {
    if (contains_folded(key.settings.name, text) || contains_folded(key.settings.owner, text))
        return true;
    if (key.past && !key.past->hint.empty() &&
        (contains_folded(key.past->hint, text) ||
         fits_old_hint(text, folded_without_marks(key.past->hint))))
        return true;
    thread_local std::string id;
    id.clear();
    ledger::append_text(id, key.id);
    const std::string_view quoted = quoted_hint(text, workspace.prefix);
    return contains_folded(id, text) || std::ranges::any_of(key.secrets, [&](const Secret& secret) {
               return contains_folded(secret.hint, quoted.empty() ? text : quoted);
           });
}

bool outlives_maximum(const KeyState& key, const WorkspaceDocument& workspace) {
    if (!workspace.max_key_lifetime || key.is_account()) return false;
    const std::optional<Timestamp>& expiry = key.settings.expires_at;
    return !expiry || *expiry > token_created_at(key) + *workspace.max_key_lifetime;
}

bool is_use_unknown(const KeyState& key, const KeyUse& use, Timestamp since) {
    // The least time stands for uses that the caller hasn't read yet.
    if (use.last_used_at > Timestamp::min()) return false;
    return !key.past || (!key.past->unused_since() && key.past->created_at < since);
}

bool is_age_unknown(const KeyState& key) {
    return !token_rotated_at(key) && (!key.past || !key.past->created_at);
}

bool is_unwanted(std::optional<bool> wanted, bool actual) {
    return wanted.has_value() && *wanted != actual;
}

}  // namespace

bool grants_everything(const KeyState& key, const WorkspaceDocument& workspace) {
    return !key.is_account() && grants_scope(key, workspace, "*");
}

bool KeyFilter::matches(const KeyState& key, const KeyUse& use, const WorkspaceDocument& workspace,
                        Timestamp now) const {
    const KeySettings& settings = key.settings;
    if (!status.matches(key, use, now)) return false;
    if (const auto since = created_since();
        since && (key.origin != Origin::imported || key.created_at < *since))
        return false;
    if (use_unknown_since && !is_use_unknown(key, use, *use_unknown_since)) return false;
    if (age_unknown_since && !is_age_unknown(key)) return false;
    if (customers_with && !key.is_customer()) return false;
    if (customers_with && !customers_with->empty() &&
        std::ranges::count(*customers_with, customer_status(key, now)) == 0)
        return false;
    if (ids && !ids->contains(key.id)) return false;
    if (forged && !forged->contains(key.id)) return false;
    if (customer && sight_of(*customer, key) != Sight::visible) return false;
    if (account && settings.account != account) return false;
    if (is_unwanted(has_account, settings.account.has_value())) return false;
    if (is_unwanted(never_expires, !settings.expires_at)) return false;
    if (is_over_lifetime && *is_over_lifetime != outlives_maximum(key, workspace)) return false;
    if (has_full_access && *has_full_access != grants_everything(key, workspace)) return false;
    if (plan && settings.plan != *plan) return false;
    if (environment && key.environment != *environment) return false;
    if (owner && tidied(settings.owner) != *owner) return false;
    if (scope && !grants_scope(key, workspace, *scope)) return false;
    return !text || is_known_by(key, workspace, *text);
}

std::vector<Term> KeyFilter::terms() const {
    std::vector<Term> all;
    if (owner) all.push_back(owner_term(*owner));
    if (account) all.push_back(account_term(*account));
    if (plan) all.push_back({TermField::plan, {*plan}});
    if (scope) all.push_back(scope_term(*scope));
    if (environment) all.push_back({TermField::environment, {*environment}});
    return all;
}

std::optional<SoughtTexts> KeyFilter::sought_text(const WorkspaceDocument& workspace) const {
    if (!text) return {};
    std::vector<std::string> texts = old_hint_probes(*text);
    texts.push_back(*text);
    const std::string_view quoted = quoted_hint(*text, workspace.prefix);
    if (!quoted.empty()) texts.emplace_back(quoted);
    return SoughtTexts(texts);
}

bool ActivityFilter::matches(const ListedKey& key, const HealthReader& health) const {
    if (quota_percent) {
        const std::optional<QuotaShare> share = health.quota_of(key);
        if (!share || share->fullness() < *quota_percent) return false;
    }
    if (has_old_secret_in_use && *has_old_secret_in_use != health.has_old_secret_in_use(key))
        return false;
    if (!needs_refusals()) return true;
    const bool has_refusal = health.refusal_of(key).has_value();
    return !is_unwanted(is_refused, has_refusal && !key.state.revoked_at) &&
           !is_unwanted(is_revoked_and_tried, has_refusal && key.state.revoked_at);
}

}}  // namespace keyledger::projections
