#pragma once
// The columns that an import may drop without asking, because they only describe a key.

#include <string_view>

namespace keyledger { inline namespace http {

// Every word of the name must be known: "created_by" is harmless, but "created_for_ip" is not.
bool is_harmless_column(std::string_view name);

}}  // namespace keyledger::http
