#pragma once
// Which program this is.

#include <string>

namespace keyledger { inline namespace ledger {

// "0.2.0", or "0.2.0+12.gc3b1834" if it was built 12 commits after that release, or "0.2.0+dev" if
// they couldn't be counted. In a file of its own, so that nothing else is compiled again for a new
// one.
const char* program_version();
// "c3b1834", with "-dirty" behind it if sources were changed since; empty where nobody knows.
const char* program_commit();
// "0.2.0 (c3b1834, ledger format 3)".
std::string program_description(unsigned ledger_format);

}}  // namespace keyledger::ledger
