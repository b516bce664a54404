#include "ledger/policy/owner_bounds.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/overloaded.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

Result<void> require_right(bool has_right, std::string field = "") {
    if (!has_right) return Rejection{Refusal::beyond_authority, std::move(field)};
    return {};
}

Result<void> require_portal_origins(const Circumstances& given,
                                    const std::vector<std::string>& origins) {
    return require_right(given.customer()->may_set_origins && !origins.empty(), "/allowedOrigins");
}

Result<void> require_portal_rotation(const Circumstances& given, Duration grace) {
    TRY(require_right(given.customer()->may_rotate));
    const WorkspaceDocument* workspace =
        TRY(workspace_of(given, *given.authority->bound_workspace));
    const auto& portal = workspace->portal;
    return require_right(grace == Duration{} || (portal && grace <= portal->max_grace), "/grace");
}

Result<void> require_portal_fields(const Circumstances& given, const CreateKey& command) {
    const OwnerBounds& bounds = *given.customer();
    TRY(require_right(bounds.may_create && command.origin == Origin::minted));
    TRY(require_right(tidied(command.settings.owner) == bounds.owner, "/owner"));
    const std::uint32_t present = present_settings(command.settings);
    for (const FieldFacts& field : field_facts) {
        if (!field.is_in(present) || field.customer == CustomerAccess::set) continue;
        TRY(require_right(field.setting == Setting::allowed_origins,
                          "/" + std::string(field.name)));
        TRY(require_portal_origins(given, command.settings.allowed_origins));
    }
    return {};
}

Result<void> require_portal_caps(const Circumstances& given, const SetCustomer& command) {
    const OwnerBounds& bounds = *given.customer();
    const WorkspaceDocument* workspace = TRY(workspace_of(given, command.workspace));
    return require_right(bounds.may_set_caps && reaches_whole_bill(bounds, *workspace) &&
                         command.owner == bounds.owner &&
                         command.mode == SetCustomer::Mode::update &&
                         command.changed == bit_of(Setting::overage_caps));
}

// An event of the same batch isn't stored yet. Only a portal user could aim for that.
bool is_created_in_portal(const Circumstances& given, const KeyState& key) {
    const std::optional<Envelope> created = given.state.envelope(key.created_seq);
    return !created || created->request_id.starts_with(portal_request_prefix);
}

}  // namespace

Result<void> require_portal_command(const Circumstances& given, const Command& command) {
    const OwnerBounds& bounds = *given.customer();
    return visit(
        Overloaded{
            [&](const CreateKey& create) { return require_portal_fields(given, create); },
            [&](const RotateKey& rotate) { return require_portal_rotation(given, rotate.grace); },
            [&](const RetireSecrets&) { return require_right(bounds.may_rotate); },
            [&](const ChangeKey& change) -> Result<void> {
                TRY(require_right(change.changed == bit_of(Setting::allowed_origins)));
                return require_portal_origins(given, change.settings.allowed_origins);
            },
            [&](const SetCustomer& set) { return require_portal_caps(given, set); },
            [&](const RevokeKey&) { return require_right(bounds.may_revoke); },
            [](const auto&) { return require_right(false); },
        },
        command);
}

Result<void> require_open_session(const Circumstances& given) {
    const OwnerBounds& bounds = *given.customer();
    const WasErased erased = was_erased(given.state.retention().recent_erasures, bounds.marks,
                                        bounds.erasures_cleared, given.state.next_seq());
    const KeyState* customer =
        given.state.customer(*given.authority->bound_workspace, bounds.owner);
    if (erased != WasErased::no ||
        (customer && was_closed_since(given.state, *customer, opening_of(*given.authority))))
        return Rejection{Refusal::credential_ended};
    return {};
}

OwnerRecords records_of(const Circumstances& given, std::string_view workspace,
                        std::string_view owner) {
    OwnerRecords owned;
    given.state.each_key_of_owner(workspace, owner, [&](const KeyState& record) {
        (record.is_account() ? owned.accounts : owned.keys).push_back(record);
    });
    if (!std::ranges::is_sorted(owned.keys, {}, &KeyState::created_seq))
        std::ranges::sort(owned.keys, {}, &KeyState::created_seq);
    return owned;
}

Result<void> require_room_for_key(const Circumstances& given, std::span<const KeyState> owned) {
    const OwnerBounds& bounds = *given.customer();
    TRY(require_right(bounds.may_create));
    const auto working = std::ranges::count_if(
        owned, [&](const KeyState& key) { return !has_ended(key, given.now); });
    if (!bounds.keys_max || std::cmp_less(working, *bounds.keys_max)) return {};
    return Rejection{Refusal::too_many_keys, "", {std::to_string(*bounds.keys_max)}};
}

Result<void> require_moderate_turnover(const Circumstances& given,
                                       std::span<const KeyState> owned) {
    constexpr std::size_t discarded_in_a_day_max = 100, in_all_max = 1000, after_companys_key = 20;
    const auto discarded = std::ranges::count_if(owned, [&](const KeyState& key) {
        return has_ended(key, given.now) && given.now - key.created_at < std::chrono::days(1);
    });
    if (std::cmp_less(discarded, discarded_in_a_day_max) &&
        owned.size() < in_all_max + given.customer()->keys_max.value_or(0))
        return {};
    // The company's own keys must not lock the owner out, and one more lets them in again.
    for (const KeyState& key : owned.last(after_companys_key))
        if (!is_created_in_portal(given, key)) return {};
    return Rejection{Refusal::too_many_new_keys};
}

KeyState key_created_by(const Circumstances& given, const Draft& created) {
    Envelope envelope;
    envelope.workspace = created.workspace;
    envelope.time = given.now;
    envelope.stream_revision = 1;
    KeyState key = born(envelope, get<KeyCreated>(created.body), {});
    resolve_plan(key, plans_of(given, created.workspace));
    return key;
}

Timestamp end_of(const KeyState& key) {
    return std::min(key.revoked_at.value_or(Timestamp::max()),
                    key.settings.expires_at.value_or(Timestamp::max()));
}

bool has_ended_before(const KeyState& key, const KeyState& later) {
    return (key.revoked_at && key.seq < later.created_seq) ||
           key.settings.expires_at.value_or(Timestamp::max()) <= later.created_at;
}

}}  // namespace keyledger::ledger
