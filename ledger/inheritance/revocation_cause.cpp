#include "ledger/inheritance/revocation_cause.hpp"

#include "ledger/policy/spending.hpp"

namespace keyledger { inline namespace ledger {

// No event of a key follows its revocation.
bool is_revoked_by_company(const KeyRecords& records, const KeyState& key) {
    const std::optional<Envelope> last = key.revoked_at ? records.envelope(key.seq) : std::nullopt;
    return last && last->actor.kind == ActorKind::admin_key &&
           !last->request_id.starts_with(portal_request_prefix) &&
           !last->request_id.starts_with(leak_request_prefix);
}

Draft revocation_for_leak(const Circumstances& given, const KeyState& key) {
    Draft revoked = on_key_stream(key, KeyRevoked{key.id});
    const KeyState* account = account_of(given.state, key);
    const bool may_have_heir = !key.settings.owner.empty() && key.workspace != system_slug &&
                               !(account && account->is_customer());
    const bool has_terms =
        key.suspended_at || (present_settings(key.settings) & restricting_settings) != 0;
    if (given.authority && may_have_heir && has_terms) revoked.request_prefix = leak_request_prefix;
    return revoked;
}

}}  // namespace keyledger::ledger
