#include "http/verify/derived_lookup.hpp"

#include "http/verify/verified_tokens.hpp"
#include "ledger/policy/token_bounds.hpp"

namespace keyledger { inline namespace http {

Digest stated_token_key(const Tables& tables) {
    const WorkspaceEntry* system = tables.find_workspace(system_slug);
    return system ? system->state.load()->token_key : Digest{};
}

const DerivedClaims* verified_claims(const Tables& tables, std::string_view token) {
    constexpr std::size_t tokens_per_thread = 10'000;
    thread_local VerifiedTokens verified(tokens_per_thread);
    const Digest public_key = stated_token_key(tables);
    return public_key == Digest{} ? nullptr : verified.find(token, public_key);
}

bool look_up_derived(const Tables& tables, std::string_view token, Check& check) {
    thread_local CheckedToken checked;
    checked.claims = verified_claims(tables, token);
    const KeyEntry* key = checked.claims ? tables.find_key(checked.claims->key) : nullptr;
    if (key) key->read(checked.key);
    check.secret = key ? secret_of(checked.key, *checked.claims) : nullptr;
    if (!check.secret) {
        check.outcome = claims_part(token).empty() ? Outcome::malformed : Outcome::unknown;
        return false;
    }
    check.workspace = &key->workspace.state.load()->document;
    checked.conflict = narrow_key(checked.key, *check.workspace, *checked.claims);
    check.key = key;
    check.state = &checked.key;
    check.digest = check.secret->digest;
    check.derived = &checked;
    return true;
}

}}  // namespace keyledger::http
