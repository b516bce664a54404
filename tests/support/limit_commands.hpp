#pragma once
// Commands for the tests of quotas and accounts.

#include "tests/support/given.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace keyledger {

inline QuotaLimit calendar_quota(std::uint64_t limit, CalendarUnit unit, std::string zone = "UTC") {
    return {.limit = limit, .window = {}, .unit = unit, .time_zone = std::move(zone)};
}

inline CreateKey key_with(std::uint32_t number, std::optional<QuotaLimit> quota,
                          std::optional<KeyId> account = {}) {
    CreateKey command = new_key(number);
    command.settings.quota = std::move(quota);
    command.settings.account = account;
    return command;
}

inline CreateKey account_with(std::uint32_t number, std::optional<QuotaLimit> quota) {
    CreateKey command = key_with(number, std::move(quota));
    command.origin = Origin::account;
    command.scopes.clear();
    return command;
}

inline ChangeKey change_of(std::uint32_t number, Setting setting) {
    return {.key = key_id(number), .changed = 1U << static_cast<unsigned>(setting), .settings = {}};
}

inline ChangeKey set_quota(std::uint32_t number, std::optional<QuotaLimit> quota) {
    ChangeKey command = change_of(number, Setting::quota);
    command.settings.quota = std::move(quota);
    return command;
}

inline ChangeKey set_account(std::uint32_t number, std::optional<KeyId> account) {
    ChangeKey command = change_of(number, Setting::account);
    command.settings.account = account;
    return command;
}

inline UseKey check_of(std::uint32_t number, std::uint64_t cost) {
    UseKey command;
    command.digest = digest_of(number);
    command.cost = cost;
    return command;
}

// Of a key or account that has a quota.
inline QuotaBalance balance_of(const ModelView& view, std::uint32_t number, Timestamp now) {
    const KeyId id = key_id(number);
    return quota_balance(view.key(id)->settings.quota.value(), view.use(id), now);
}

}  // namespace keyledger
