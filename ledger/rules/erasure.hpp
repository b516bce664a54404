#pragma once
// Which values an erasure takes, what it leaves, and which portal sessions it ends.

#include "ledger/rules/event.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// A KeyChanged states values as they are now, and as they were before.
enum class StatedValue : std::uint8_t { now, before };

// Whether it takes such values from event `seq`, which speaks of the key. What was before belongs
// to the time before the event: so the event that gave the key to its owner keeps the earlier
// values, and the one that gave it to somebody else loses them. Where `from` is `until`, nothing
// else goes.
bool takes(const ErasedKey& erased, std::uint64_t seq, StatedValue value);

// The key itself loses the values that it still had.
void evolve(KeySettings& settings, const ErasedKey& erased);

// A kind of data that may still name a person after an erasure.
struct NotErased {
    std::string_view code, text;
};
std::span<const NotErased> not_erased();

// Portal sessions are stored nowhere, and an erasure must not record whom it concerned. So both
// carry marks, "LABEL.HASH": keyed hashes of names (http/verify/portal_sessions.cpp). Only marks
// with the same label can be compared.
struct RecentErasure {
    std::uint64_t seq = 0;  // of its first event
    Timestamp time{};
    std::string marks;
    friend bool operator==(const RecentErasure&, const RecentErasure&) = default;
};

// Keeps the erasures that an open session may have to be compared with, oldest first.
void evolve(std::vector<RecentErasure>& recent, const Envelope& envelope,
            const ValuesErased& erased);

enum class WasErased : std::uint8_t { no, unknown, yes };

// Whether an erasure among the events from `from` up to `until` has one of a session's marks.
WasErased was_erased(std::span<const RecentErasure> recent, std::span<const std::string> marks,
                     std::uint64_t from, std::uint64_t until);

}}  // namespace keyledger::ledger
