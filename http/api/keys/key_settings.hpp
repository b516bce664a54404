#pragma once
// Reads what an administrator sets of a key, in the bodies that make one and that change one.

#include "http/requests/field_reader.hpp"
#include "ledger/rules/command.hpp"

namespace keyledger { inline namespace http {

void read_name_and_environment(const Members& members, FaultNotes& notes, CreateKey& command);

// All settings but the name, which a patch can't clear. Relative times count from `now`.
void read_settings(const Members& members, FaultNotes& notes, Timestamp now, KeySettings& settings);

}}  // namespace keyledger::http
