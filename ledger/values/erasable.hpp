#pragma once
// Values that are kept beside an event, outside its hash.

#include "ledger/base/bytes.hpp"

#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {

// A value that may have to be erased one day: a person's name, an address, free text. The stored
// leaf holds only its commitment, SHA-256(salt || value); value and salt stand apart
// (ledger/stored/personal).
struct Erasable {
    std::string value;    // empty if there is none, or it was erased
    bool erased = false;  // there was one
    Digest commitment{};  // all zero if there is none; set when the event is encoded or decoded

    Erasable() = default;
    Erasable(std::string text) : value(std::move(text)) {}
    Erasable(const char* text) : value(text) {}
    // Equal in what they say; a commitment is salted, so that it differs each time.
    friend bool operator==(const Erasable& left, const Erasable& right) {
        return left.value == right.value && left.erased == right.erased;
    }
};

}}  // namespace keyledger::ledger
