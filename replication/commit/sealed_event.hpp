#pragma once
// An event with the leaf hash that it has in the batch.

#include "ledger/base/bytes.hpp"
#include "ledger/rules/event.hpp"

#include <utility>

namespace keyledger { inline namespace replication {

struct SealedEvent {
    SealedEvent(Event&& sealed, const Digest& hash, bool sorted = false)
        : event(std::move(sealed)), leaf(hash), is_sorted_flush(sorted) {}

    Event event;
    Digest leaf{};
    // Part of a flush, with rows that are sorted by key and name only keys that exist.
    bool is_sorted_flush = false;
};

}}  // namespace keyledger::replication
