#pragma once
// An event with the leaf hash that it has in the batch.

#include "ledger/base/bytes.hpp"
#include "ledger/rules/event.hpp"

#include <utility>

namespace keyledger { inline namespace replication {

struct SealedEvent {
    SealedEvent(Event&& sealed, const Digest& hash) : event(std::move(sealed)), leaf(hash) {}

    Event event;
    Digest leaf{};
};

}}  // namespace keyledger::replication
