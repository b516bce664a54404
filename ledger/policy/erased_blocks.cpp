#include "ledger/policy/erased_blocks.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/policy/admission.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// Ledgers store these prefixes, the hashes and the IDs of block records, so none may change.
constexpr std::string_view erased_subject_prefix = R"({"erasedSubject":")";
constexpr std::string_view erased_address_prefix = R"({"erasedAddress":")";

// A person has no token, so their digest is a random value that can serve as a key.
Digest hash_for_person(const KeyState& person, std::string_view text) {
    return hmac_sha256(view_of(person.secrets.front().digest), text);
}

std::string block_metadata(const KeyState& person, std::string_view prefix, std::string_view text) {
    const Digest hash = hash_for_person(person, text);
    return std::string(prefix).append(to_hex(view_of(hash))).append("\"}");
}

// The metadata that the person would have if they hadn't been invited.
std::string uninvited_metadata(const KeyState& person) {
    const std::string& metadata = person.settings.metadata;
    return is_invited(person) ? metadata.substr(0, metadata.rfind(',')).append("}") : metadata;
}

std::vector<KeyId> block_records(const LedgerView& state, std::string_view prefix) {
    std::vector<KeyId> ids;
    state.each_person({}, [&](const KeyState& erased) { ids.push_back(block_partner(erased.id)); });
    std::erase_if(ids, [&](const KeyId& id) {
        const KeyState* record = state.key(id);
        return !record || !record->settings.metadata.starts_with(prefix);
    });
    std::ranges::sort(ids);
    return ids;
}

std::vector<KeyState> erased_matches(const LedgerView& state, std::string_view prefix,
                                     std::string_view text) {
    std::vector<KeyState> found;
    for (const KeyId& id : block_records(state, prefix)) {
        const KeyState& record = *state.key(id);
        if (record.settings.metadata == block_metadata(*state.key(block_partner(id)), prefix, text))
            found.push_back(blocked_by_record(state, record));
    }
    return found;
}

bool has_stronger_rule(const KeyState& person, const IdentityDocument& identity) {
    return identity.sso && std::ranges::any_of(identity.sso->roles, [&](const RoleRule& role) {
               return gives_more(&role, person);
           });
}

// An erasure ends an invitation, taken or not, and that must not give way to a stronger role.
bool may_keep_out(const KeyState& person, const IdentityDocument& identity) {
    if (is_block_record(person)) return false;
    if (person.is_suspended_deliberately()) return true;
    if (person.revoked_at && !is_unclaimed_invitation(person)) return true;
    return is_invited(person) && has_stronger_rule(person, identity);
}

// Whether the person's earlier records have nothing left to hold back.
bool is_readmitted(const KeyState& person, const IdentityDocument& identity, Timestamp now) {
    return !is_unclaimed_invitation(person) && status_of(person, now) == KeyStatus::active &&
           !has_stronger_rule(person, identity);
}

bool has_come_back_as(const KeyState& blocked, const KeyState& active) {
    if (blocked.id == active.id) return false;
    if (!is_unclaimed_invitation(blocked))
        return uninvited_metadata(blocked) == uninvited_metadata(active);
    // People can change their address, which must not be enough to end a suspension.
    return !blocked.suspended_at && blocked.settings.owner == active.settings.owner;
}

void add_block_record(const Circumstances& given, const KeyState& person,
                      std::vector<Draft>& events) {
    const KeyId id = block_partner(person.id);
    KeySettings settings;
    settings.name = "erased and blocked";
    settings.owner = to_text(id);
    settings.metadata =
        is_unclaimed_invitation(person)
            ? block_metadata(person, erased_address_prefix, tidied(person.settings.owner))
            : block_metadata(person, erased_subject_prefix, uninvited_metadata(person));
    // No key of `system` exceeds its creator. The block doesn't end with an inherited expiry.
    if (given.authority) inherit(settings, given.authority->grant_bounds());
    // The digest is predictable, so somebody may have imported a key with it.
    Digest digest = hash_for_person(person, "block record");
    while (given.state.key_of_digest(digest)) digest = sha256(view_of(digest));
    Draft event = on_new_key_stream(person.workspace, {.key = id,
                                                       .environment = person.environment,
                                                       .settings = stated(settings),
                                                       .scopes = {},
                                                       .origin = Origin::person,
                                                       .digest = digest,
                                                       .hint = {}});
    event.reason = "keeps an erased person blocked";
    events.push_back(event);
    event.body = KeyRevoked{id};
    events.push_back(std::move(event));
}

}  // namespace

bool is_block_record(const KeyState& key) {
    const std::string& metadata = key.settings.metadata;
    return key.origin == Origin::person && (metadata.starts_with(erased_subject_prefix) ||
                                            metadata.starts_with(erased_address_prefix));
}

KeyId block_partner(KeyId id) {
    constexpr std::size_t random_bytes = 7;  // at the end of a UUIDv7
    for (std::uint8_t& byte : std::span(id.uuid).last(random_bytes))
        byte = static_cast<std::uint8_t>(~byte);
    return id;
}

bool loses_subject(const OwnedKey& erased) {
    return std::ranges::any_of(erased.times, [](const ErasedKey& time) {
        return (time.lost & bit_of(Setting::metadata)) != 0;
    });
}

std::set<KeyId> blocks_to_keep(std::span<const KeyState> people, const IdentityDocument& identity,
                               Timestamp now) {
    std::set<KeyId> kept;
    for (const KeyState& person : people) {
        const auto replaces = [&](const KeyState& other) {
            return is_readmitted(other, identity, now) && has_come_back_as(person, other);
        };
        if (may_keep_out(person, identity) && std::ranges::none_of(people, replaces))
            kept.insert(person.id);
    }
    return kept;
}

void keep_erased_blocks(const Circumstances& given, const EraseValues& command,
                        std::vector<Draft>& events) {
    const LedgerView& state = given.state;
    std::vector<KeyState> people;
    for (const OwnedKey& owned : command.keys) {
        const KeyState& key = *state.key(owned.key);
        // A concurrent erasure may have been first.
        if (key.origin == Origin::person && loses_subject(owned) && !key.settings.metadata.empty())
            people.push_back(key);
    }
    for (const KeyState& person : people) {
        if (!is_readmitted(person, state.identity().document, given.now)) continue;
        for (const KeyState& earlier : erased_people(state, uninvited_metadata(person))) {
            const KeyState& record = *state.key(block_partner(earlier.id));
            auto& erased = get<ValuesErased>(events.front().body);
            erased.keys.push_back({.key = record.id,
                                   .from = record.created_seq,
                                   .until = state.next_seq(),
                                   .lost = present_settings(record.settings) & personal_settings});
        }
    }
    std::vector<Draft> records;
    for (const KeyId& id : blocks_to_keep(people, state.identity().document, given.now))
        add_block_record(given, *state.key(id), records);
    const auto place = std::ranges::find_if_not(
        events, [](const Draft& event) { return holds_alternative<ValuesErased>(event.body); });
    events.insert(place, records.begin(), records.end());
}

KeyState blocked_by_record(const LedgerView& state, const KeyState& record) {
    KeyState person = *state.key(block_partner(record.id));
    if (person.seq > record.created_seq) person.revoked_at.reset();
    if (record.settings.metadata.starts_with(erased_address_prefix))
        person.settings.metadata = invitation_metadata;
    return person;
}

std::vector<KeyState> erased_people(const LedgerView& state, const std::string& metadata) {
    return erased_matches(state, erased_subject_prefix, metadata);
}

std::vector<KeyState> erased_invitations(const LedgerView& state, const std::string& address) {
    return erased_matches(state, erased_address_prefix, tidied(address));
}

bool has_erased_invitations(const LedgerView& state) {
    return !block_records(state, erased_address_prefix).empty();
}

}}  // namespace keyledger::ledger
