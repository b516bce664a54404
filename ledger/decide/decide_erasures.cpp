#include "ledger/decide/decide_erasures.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/decide/authorize.hpp"
#include "ledger/decide/decide_customers.hpp"
#include "ledger/policy/admission.hpp"
#include "ledger/policy/erased_blocks.hpp"
#include "ledger/values/edge_version.hpp"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// Each time or value takes up to 40 bytes of a leaf.
constexpr std::size_t erased_per_event = 1'500;

// The keys that the owner or the erased account has now, and that are not revoked.
struct LivingKeys {
    std::set<KeyId> keys;
    std::size_t working = 0;  // not expired either
};

bool is_as_read(const Circumstances& given, const EraseValues& command, const OwnedKey& read) {
    const KeyState* key = given.state.key(read.key);
    if (!key || key->revision != read.revision) return false;
    const bool lasts = std::ranges::find(read.times, 0U, &ErasedKey::until) != read.times.end();
    return !lasts || read.is_member || key->is_account() || key->origin == Origin::person ||
           tidied(key->settings.owner) == command.owner;
}

Result<LivingKeys> living_keys(const Circumstances& given, const EraseValues& command) {
    LivingKeys living;
    const auto add = [&](const KeyState& key) {
        if (key.revoked_at || key.is_account() || key.origin == Origin::person) return;
        living.keys.insert(key.id);
        if (status_of(key, given.now) != KeyStatus::expired) ++living.working;
    };
    std::set<KeyId> read;
    for (const OwnedKey& key : command.keys) {
        if (!is_as_read(given, command, key)) return Rejection{Refusal::stale_revision};
        read.insert(key.key);
        if (key.is_member) add(*given.state.key(key.key));
    }
    bool is_unread = false;
    for (const std::string& workspace : command.workspaces) {
        given.state.each_key_of_owner(workspace, command.owner, [&](const KeyState& key) {
            is_unread = is_unread || !read.contains(key.id);
            add(key);
        });
    }
    if (is_unread) return Rejection{Refusal::stale_revision};
    return living;
}

// No sign-in finds a person without their subject, so the caller needs the authority to end them.
Result<void> revoke_erased_people(const Circumstances& given, const EraseValues& command,
                                  std::vector<Draft>& events) {
    for (const OwnedKey& owned : command.keys) {
        const KeyState& key = *given.state.key(owned.key);
        if (key.origin != Origin::person || !loses_subject(owned)) continue;
        TRY(require_reach(given, key));
        TRY(require_right_to_erase(given, key));
        if (!key.revoked_at) events.push_back(on_key_stream(key, KeyRevoked{key.id}));
    }
    return {};
}

// Nobody can name an erased customer any more, so it would get statements for ever.
void close_erased_customers(const Circumstances& given, const EraseValues& command,
                            const std::set<KeyId>& revoked, std::vector<Draft>& events) {
    const auto stays = [&](const KeyState& key) {
        return !key.revoked_at && !revoked.contains(key.id);
    };
    const auto takes_owner = [](const ErasedKey& time) {
        return (time.lost & bit_of(Setting::owner)) != 0;
    };
    for (const OwnedKey& owned : command.keys) {
        const KeyState& key = *given.state.key(owned.key);
        if (key.is_customer() && !key.is_closed() &&
            std::ranges::any_of(owned.times, takes_owner) && !given.state.any_key_in(key, stays))
            events.push_back(closing_of(given, key));
    }
}

// As many events as it takes.
std::vector<Draft> erasures(const EraseValues& command, std::uint64_t next_seq) {
    std::vector<Draft> events;
    ValuesErased erased;
    const auto end_event_with = [&](std::size_t least) {
        if (erased.keys.size() + erased.values.size() >= least)
            events.push_back(on_ledger_stream(std::exchange(erased, ValuesErased())));
    };
    for (const OwnedKey& key : command.keys) {
        for (ErasedKey time : key.times) {
            if (time.until == 0) time.until = next_seq;
            erased.keys.push_back(time);
            end_event_with(erased_per_event);
        }
    }
    for (const ErasedValue& value : command.values) {
        erased.values.push_back(value);
        end_event_with(erased_per_event);
    }
    end_event_with(1);
    if (events.empty() || command.session_marks.empty()) return events;
    // As a reason, the marks stay out of exports and archives.
    events.push_back(on_ledger_stream(ValuesErased()));
    events.back().reason = "marks for portal sessions:" + command.session_marks;
    return events;
}

}  // namespace

// The values go first: so a reason that was given for the revocations stays.
Result<Decision> decision_on(const Circumstances& given, const EraseValues& command) {
    const LivingKeys living = TRY(living_keys(given, command));
    if (living.working > 0 && command.living == ErasedKeys::refused)
        return Rejection{Refusal::owner_has_keys, "/keys", {std::to_string(living.working)}};
    Decision decision;
    decision.events = erasures(command, given.state.next_seq());
    TRY(revoke_erased_people(given, command, decision.events));
    if (command.living != ErasedKeys::revoked) {
        close_erased_customers(given, command, {}, decision.events);
        return decision;
    }
    if (living.keys.size() > items_per_command_max) return Rejection{Refusal::too_many_items};
    // This reads every admin key and console session that there ever was.
    const auto is_admin = [&](const KeyId& id) {
        return given.state.key(id)->workspace == system_slug;
    };
    if (std::ranges::any_of(living.keys, is_admin))
        TRY(require_administrator_without(
            given, [&](const KeyState& key) { return living.keys.contains(key.id); }));
    for (const KeyId& id : living.keys) {
        const KeyState& key = *given.state.key(id);
        decision.events.push_back(on_key_stream(key, KeyRevoked{id}));
    }
    close_erased_customers(given, command, living.keys, decision.events);
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const FinishErasure& command) {
    const RetentionState& now = given.state.retention();
    const auto& [node, until] = command.finished;
    if (now.has_erased(node, until) || until > now.erased_until) return Decision{};
    if (const EdgeRun* run = given.state.edges().newest_run(node)) {
        const bool is_due = !run->erasures_due.empty() && run->erasures_due.front() < until;
        if (!is_due && !may_inherit_personal_data(run->version)) return Decision{};
    }
    Decision decision;
    decision.events.push_back(on_ledger_stream(command.finished));
    return decision;
}

}}  // namespace keyledger::ledger
