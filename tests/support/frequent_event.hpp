#pragma once
// Random events that the single-pass reader (ledger/stored/frequent_events.hpp) must accept.

#include "tests/support/random_event.hpp"
#include "tests/support/randomness.hpp"

#include <array>
#include <variant>

namespace keyledger {

inline Event random_frequent_event(std::mt19937_64& engine) {
    const std::array kinds{EventBody(KeyCreated{}).index(), EventBody(KeyRevoked{}).index(),
                           EventBody(KeysUsed{}).index()};
    Event event = random_event(engine, kinds.at(draw<std::size_t>(engine, 0, kinds.size() - 1)));
    if (auto* created = std::get_if<KeyCreated>(&event.body)) {
        StatedSettings& settings = created->settings;
        settings.quota.reset();
        settings.allowed_ranges.clear();
        settings.resource.reset();
        settings.not_before.reset();
        settings.account.reset();
        settings.allowed_origins.clear();
    }
    return event;
}

}  // namespace keyledger
