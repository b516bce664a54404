#pragma once
// How urgent a notice is. Each lane of a webhook advances through the log on its own.

#include <array>
#include <cstddef>
#include <cstdint>

namespace keyledger { inline namespace projections {

// The most urgent one comes first.
enum class NoticeLane : std::uint8_t {
    status,   // a key was revoked, suspended or resumed
    access,   // the same for the further keys of one command; changes of tokens or scopes
    routine,  // all other notices
    expiry,   // warnings that come days ahead, often for many keys at once
};
inline constexpr std::array notice_lanes{NoticeLane::status, NoticeLane::access,
                                         NoticeLane::routine, NoticeLane::expiry};

template <class Value>
struct PerLane {
    std::array<Value, notice_lanes.size()> all{};

    Value& operator[](NoticeLane lane) { return all[static_cast<std::size_t>(lane)]; }
    const Value& operator[](NoticeLane lane) const { return all[static_cast<std::size_t>(lane)]; }
};

}}  // namespace keyledger::projections
