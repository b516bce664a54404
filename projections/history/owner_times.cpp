#include "projections/history/owner_times.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/rules/erasure.hpp"
#include "ledger/stored/personal.hpp"

#include <algorithm>
#include <limits>
#include <string>

namespace keyledger { inline namespace projections {
namespace {

// A KeyCreated or KeyChanged: which of the erasable values it states, and the owner if that is one.
struct OwnerStep {
    std::uint64_t seq = 0;
    std::uint32_t stated = 0;
    std::string owner;  // tidied; empty too where it was erased
    bool creates = false;
    // These describe the key after the event, whether or not it states them.
    std::optional<KeyId> account{};
    bool has_erased_owner = false;

    bool has(Setting setting) const { return (stated & bit_of(setting)) != 0; }
};

std::vector<std::uint64_t> life_cycle(const History& history, const KeyId& key) {
    return history.key_events(key, 0, std::numeric_limits<std::size_t>::max(),
                              KeyEvents::life_cycle);
}

std::vector<OwnerStep> statements_of(const History& history, const KeyId& key) {
    std::vector<OwnerStep> statements;
    for (const std::uint64_t seq : life_cycle(history, key)) {
        const std::optional<PastEvent> read = history.event(seq);
        if (!read) continue;
        const auto* created = get_if<KeyCreated>(&read->event.body);
        const auto* changed = get_if<KeyChanged>(&read->event.body);
        if (!created && !changed) continue;
        const StatedSettings& settings = created ? created->settings : changed->after;
        OwnerStep next = statements.empty() ? OwnerStep{} : statements.back();
        next.seq = seq;
        next.stated = created ? all_settings : changed->changed;
        next.owner = tidied(settings.owner.value);
        next.creates = created != nullptr;
        if (next.has(Setting::account)) next.account = settings.account;
        if (next.has(Setting::owner)) next.has_erased_owner = settings.owner.erased;
        statements.push_back(std::move(next));
    }
    return statements;
}

// Looks at the values alone, which is much faster than to decode events.
bool was_owned_by(const History& history, const KeyId& key, std::string_view owner) {
    return std::ranges::any_of(life_cycle(history, key), [&](std::uint64_t seq) {
        const std::optional<StoredEvent> stored = history.log().read(seq);
        bool is_named = false;
        if (stored)
            each_value(stored->personal, [&](const PersonalValue& value) {
                is_named = is_named || (value.name == "owner" && tidied(value.value) == owner);
            });
        return is_named;
    });
}

// Every event of a key that never had another owner shows in what it is now.
bool may_have_changed(const KeyState& key) {
    const std::uint64_t shown = 1 + (key.revoked_at ? 1U : 0U) + (key.suspended_at ? 1U : 0U) +
                                (key.secrets.back().version - 1);
    return key.revision != shown;
}

std::uint32_t present_values(const KeySettings& settings) {
    return present_settings(settings) & personal_settings;
}

bool is_in(const std::vector<ErasedKey>& times, std::uint64_t seq, StatedValue value) {
    return std::ranges::any_of(times, [&](ErasedKey time) {
        if (time.until == 0) time.until = std::numeric_limits<std::uint64_t>::max();
        return takes(time, seq, value);
    });
}

// From the statement on that begins the time; `free_since` is when nobody began to have the key.
std::vector<ErasedKey> times_in(const std::vector<OwnerStep>& statements, const KeyId& key,
                                std::string_view owner) {
    std::vector<ErasedKey> times;
    constexpr std::uint64_t never = std::numeric_limits<std::uint64_t>::max();
    std::uint64_t free_since = never;
    bool has_it = false;
    for (const OwnerStep& statement : statements) {
        if (!statement.has(Setting::owner)) continue;
        const bool is_given = statement.owner == owner;
        if (is_given && !has_it)
            times.push_back({.key = key, .from = std::min(free_since, statement.seq)});
        if (!is_given && has_it) times.back().until = statement.seq;
        has_it = is_given;
        if (!statement.owner.empty())
            free_since = never;
        else if (free_since == never)
            free_since = statement.creates ? statement.seq : statement.seq + 1;
    }
    return times;
}

// A later change states what was there before: values of these times, too.
void add_repetitions(const std::vector<OwnerStep>& statements, const KeyId& key,
                     std::vector<ErasedKey>& times) {
    std::vector<ErasedKey> repetitions;
    for (std::size_t i = 0; i < settings_count; ++i) {
        const auto setting = static_cast<Setting>(i);
        if ((personal_settings & bit_of(setting)) == 0) continue;
        bool was_of_owner = false;
        for (const OwnerStep& statement : statements) {
            if (!statement.has(setting)) continue;
            const std::uint64_t seq = statement.seq;
            if (was_of_owner && !is_in(times, seq, StatedValue::before))
                repetitions.push_back({.key = key, .from = seq, .until = seq});
            was_of_owner = is_in(times, seq, StatedValue::now);
        }
    }
    times.insert(times.end(), repetitions.begin(), repetitions.end());
}

std::uint32_t left_of(const std::vector<OwnerStep>& statements, const KeyState& key,
                      const std::vector<ErasedKey>& times) {
    std::uint32_t left = 0;
    for (std::size_t i = 0; i < settings_count; ++i) {
        const auto setting = static_cast<Setting>(i);
        if ((personal_settings & bit_of(setting)) == 0) continue;
        const auto newest =
            std::find_if(statements.rbegin(), statements.rend(),
                         [&](const OwnerStep& statement) { return statement.has(setting); });
        if (newest != statements.rend() && is_in(times, newest->seq, StatedValue::now))
            left |= bit_of(setting);
    }
    return left & present_values(key.settings);
}

}  // namespace

std::optional<OwnedKey> times_of_owner(const History& history, const KeyState& key,
                                       std::string_view owner) {
    OwnedKey owned{.key = key.id, .revision = key.revision, .times = {}};
    // A person stays the same one when their address changes.
    if (key.origin == Origin::person) {
        if (!was_owned_by(history, key.id, owner) &&
            !was_owned_by(history, key.id, person_address(owner)))
            return {};
        owned.is_person = true;
    }
    if (owned.is_person || !may_have_changed(key)) {
        if (!owned.is_person && tidied(key.settings.owner) != owner) return {};
        owned.times.push_back({.key = key.id,
                               .from = key.created_seq,
                               .until = 0,
                               .lost = present_values(key.settings)});
        return owned;
    }
    if (!was_owned_by(history, key.id, owner)) return {};
    const std::vector<OwnerStep> statements = statements_of(history, key.id);
    owned.times = times_in(statements, key.id, owner);
    if (owned.times.empty()) return {};
    const std::uint32_t left = left_of(statements, key, owned.times);
    add_repetitions(statements, key.id, owned.times);
    owned.times.front().lost = left;
    return owned;
}

std::uint32_t values_left_of(const History& history, const KeyState& key,
                             const std::vector<ErasedKey>& times) {
    return left_of(statements_of(history, key.id), key, times);
}

std::uint32_t setting_lost_with(const History& history, const KeyState& key, std::uint64_t seq,
                                std::string_view name) {
    const auto field = std::ranges::find(field_facts, name, &FieldFacts::name);
    if (field == std::end(field_facts)) return 0;
    return bit_of(field->setting) &
           values_left_of(history, key, {{.key = key.id, .from = seq, .until = seq + 1}});
}

// An empty time takes only what its event states as "before", and a KeyCreated states none.
ErasedKey loss_of_settings(const KeyState& key, std::uint32_t lost) {
    return {.key = key.id, .from = key.created_seq, .until = key.created_seq, .lost = lost};
}

bool has_other_owner(const History& history, const KeyId& account, const ErasedSet& erased) {
    return std::ranges::any_of(statements_of(history, account), [&](const OwnerStep& statement) {
        return !statement.owner.empty() && !erased.contains({.key = account}, statement.seq);
    });
}

void add_accounts_of(const History& history, const KeyState& key,
                     const std::vector<ErasedKey>& times, std::set<KeyId>& accounts) {
    if (!key.settings.account && !may_have_changed(key)) return;
    for (const OwnerStep& statement : statements_of(history, key.id))
        if (statement.account && is_in(times, statement.seq, StatedValue::now))
            accounts.insert(*statement.account);
}

std::set<KeyId> accounts_shared_by(const History& history, const KeyState& key,
                                   const ErasedSet& erased, const std::set<KeyId>& accounts) {
    const auto is_asked = [&](const std::optional<KeyId>& account) {
        return account && accounts.contains(*account);
    };
    std::set<KeyId> shared;
    if (!is_asked(key.settings.account) && !may_have_changed(key)) return shared;
    for (const OwnerStep& statement : statements_of(history, key.id)) {
        if (!is_asked(statement.account) || statement.has_erased_owner) continue;
        if (!erased.contains({.key = key.id}, statement.seq)) shared.insert(*statement.account);
    }
    return shared;
}

}}  // namespace keyledger::projections
