#include "ledger/policy/owner_limits.hpp"

#include "ledger/policy/key_lifetime.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/rules/restrictions.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <span>

namespace keyledger { inline namespace ledger {
namespace {

// The owner can cause events too: in the portal, as the holder of a token, or by leaking it.
bool is_from_company(const Envelope& envelope) {
    return envelope.actor.kind == ActorKind::admin_key &&
           !envelope.request_id.starts_with(portal_request_prefix) &&
           !envelope.request_id.starts_with(leak_request_prefix);
}

// The limits that one owner's keys stand for. A key counts in every environment, and also after it
// has ended, because its owner could otherwise revoke it and start afresh.
class OwnerLimits {
public:
    // The arguments outlive it.
    OwnerLimits(const Circumstances& given, std::span<const KeyState> keys)
        : given_(given), keys_(keys) {
        for (const KeyState& key : keys)
            if (!key.revoked_at && is_lasting(key)) with_lasting_key_.insert(key.environment);
    }

    // Whether `holds` is true of a key that still counts.
    bool any_key(const auto& holds) const {
        return std::ranges::any_of(
            keys_, [&](const KeyState& key) { return holds(key) && !is_withdrawn(key); });
    }

    // Whether `key` escapes a limit of `other`, apart from its origins.
    bool escapes(const KeyState& key, const KeyState& other) const {
        if (key.id == other.id) return false;
        return other.is_suspended_deliberately() ||
               !is_within(key.settings.allowed_ranges, other.settings.allowed_ranges) ||
               !shares_limits(key, other) || has_expiry_from_company(other);
    }

    // Whether a key for a server would be better than the keys for websites that the owner has.
    bool is_confined_to_origins(std::string_view environment) const {
        const auto has_origins = [](const KeyState& key) {
            return !key.settings.allowed_origins.empty();
        };
        const auto is_for_server = [&](const KeyState& key) {
            return key.environment == environment && !key.revoked_at && !has_origins(key) &&
                   (is_lasting(key) || *key.settings.expires_at > given_.now);
        };
        return std::ranges::none_of(keys_, is_for_server) && any_key(has_origins);
    }

private:
    // Each key has its own counts, so an equal quota or rate limit is a second one, unless an
    // account bounds their sum.
    bool shares_limits(const KeyState& key, const KeyState& other) const {
        const KeyState* account = account_of(given_.state, other);
        if (!account) return !other.quota() && !other.rate_limit() && other.settings.plan.empty();
        return key.settings.account == account->id &&
               (other.settings.plan.empty() || other.settings.plan == key.settings.plan) &&
               (!other.quota() || (account->quota() && is_within(key.quota(), other.quota()))) &&
               (!other.rate_limit() || ((account->quota() || account->rate_limit()) &&
                                        is_within(key.rate_limit(), other.rate_limit())));
    }

    bool is_lasting(const KeyState& key) const {
        return !key.settings.expires_at || is_renewable(given_, key);
    }

    // An expiry that the owner has chosen is no limit. True if in doubt.
    bool has_expiry_from_company(const KeyState& key) const {
        if (is_lasting(key)) return false;
        const std::optional<Envelope> created = read(key.created_seq);
        if (!created || !created->request_id.starts_with(portal_request_prefix)) return true;
        if (key.seq == key.created_seq) return false;
        const auto changes = given_.state.changes_since(key.id, {.seq = key.created_seq + 1});
        return !changes || std::ranges::any_of(*changes, [](const PastChange& change) {
            return change.fact.has(Setting::expires_at);
        });
    }

    // Whether the company has ended the key, and left the owner another that takes its place. False
    // if in doubt.
    bool is_withdrawn(const KeyState& key) const {
        if (!with_lasting_key_.contains(key.environment)) return false;
        const auto is_act_of_company = [&](std::uint64_t seq) {
            return read(seq).transform(is_from_company).value_or(false);
        };
        // No event of a key follows its revocation.
        if (key.revoked_at && is_act_of_company(key.seq)) return true;
        return !is_lasting(key) && *key.settings.expires_at <= given_.now &&
               !key.is_suspended_deliberately() && is_act_of_company(key.created_seq);
    }

    // An owner with very many keys must not keep the ledger thread waiting for the disk.
    std::optional<Envelope> read(std::uint64_t seq) const {
        constexpr std::size_t reads_max = 2000;
        return ++reads_ <= reads_max ? given_.state.envelope(seq) : std::nullopt;
    }

    const Circumstances& given_;
    std::span<const KeyState> keys_;
    std::set<std::string_view> with_lasting_key_;  // environments
    mutable std::size_t reads_ = 0;
};

}  // namespace

Result<void> require_no_better_terms(const Circumstances& given, const OwnerRecords& owned,
                                     const KeyState& key) {
    const OwnerLimits limits(given, owned.keys);
    const auto is_outside = [&](const KeyState& account) {
        return key.settings.account != account.id;
    };
    const bool may_lack_origins =
        given.customer()->may_set_origins || !key.settings.allowed_origins.empty();
    if (std::ranges::any_of(owned.accounts, is_outside) ||
        limits.any_key([&](const KeyState& other) { return limits.escapes(key, other); }) ||
        (!may_lack_origins && limits.is_confined_to_origins(key.environment)))
        return Rejection{Refusal::adoption_required};
    return {};
}

void warn_of_escaped_limits(const Circumstances& given, std::string_view workspace,
                            std::string_view owner, AdoptionResult& adopted) {
    const auto has_addresses = [](const KeyState& key) {
        return !key.settings.allowed_ranges.empty();
    };
    const auto is_suspended = [](const KeyState& key) { return key.is_suspended_deliberately(); };
    const auto is_restricted = [&](const KeyState& key) {
        return is_suspended(key) || has_addresses(key) || !key.settings.allowed_origins.empty();
    };
    // Most owners have no such key, and an adoption of thousands then copies no records.
    if (!given.state.any_key_of_owner(workspace, owner, is_restricted)) return;
    const OwnerRecords owned = records_of(given, workspace, owner);
    const OwnerLimits limits(given, owned.keys);
    adopted.warnings.suspended_key = !adopted.is_suspended && limits.any_key(is_suspended);
    adopted.warnings.allowed_ips = limits.any_key(has_addresses);
    adopted.warnings.allowed_origins = limits.any_key([&](const KeyState& key) {
        return !key.settings.allowed_origins.empty() &&
               limits.is_confined_to_origins(key.environment);
    });
}

Draft revocation_for_leak(const Circumstances& given, const KeyState& key) {
    Draft revoked = on_key_stream(key, KeyRevoked{key.id});
    const KeyState* account = account_of(given.state, key);
    const bool may_bind_owner = !key.settings.owner.empty() && key.workspace != system_slug &&
                                !(account && account->is_customer());
    const bool has_terms =
        key.suspended_at || (present_settings(key.settings) & restricting_settings) != 0;
    if (given.authority && may_bind_owner && has_terms)
        revoked.request_prefix = leak_request_prefix;
    return revoked;
}

}}  // namespace keyledger::ledger
