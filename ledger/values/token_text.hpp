#pragma once
// Tells the tokens of other systems from the text that turns up in their place.

#include "ledger/base/bytes.hpp"

#include <string_view>

namespace keyledger { inline namespace ledger {

// False for a variable, a mask, a comment, a footer such as "(2 rows)", or a word such as "null".
// Such text is public, so it must never become a credential. Checks and look-ups don't ask this,
// because a key may have been imported by its digest.
bool can_be_token(std::string_view text);

// Whether it is the SHA-256 of what programs write for a missing value, such as "" or "undefined".
// An export that hashes its column makes these, and a broken client sends the same text.
bool is_digest_of_nothing(const Digest& digest);

// Whether the text has a variable that a shell or a template engine should have replaced:
// ${NAME}, $NAME, $(command), {{ name }}, %NAME%, <NAME> or __NAME__.
bool has_placeholder(std::string_view text);

}}  // namespace keyledger::ledger
