#pragma once
// Translates an import's messages phrase by phrase. Pure.

#include "ledger/rules/workspace.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Names and values from the file stay as they are, and so does text that is already translated.
std::string import_message_in(Locale locale, std::string_view message);

}}  // namespace keyledger::http
