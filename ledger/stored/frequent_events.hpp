#pragma once
// A single-pass reader for the events that make up most of a ledger: KeyCreated with common
// settings, KeyRevoked and KeysUsed. The generic reader (event_reader.hpp) defines what is valid;
// this one accepts a subset of it and gives the same events
// (tests/ledger/stored/frequent_events_test.cpp).

#include "ledger/rules/event.hpp"

#include <string_view>

namespace keyledger { inline namespace ledger {

// Overwrites `event`, reusing the memory it holds. False says nothing about the message: ask the
// generic reader. `event` is then unspecified, but may be passed here again. Any thread.
bool read_frequent_event(std::string_view message, Event& event);

}}  // namespace keyledger::ledger
