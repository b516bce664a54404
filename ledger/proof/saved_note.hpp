#pragma once
// Checkpoints and receipts as people keep them: saved by an editor, mailed, or copied from a page.

#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// The note, or the text that ends in one, as it was signed. Undone is what changes on the way and
// says nothing: a byte-order mark and its encoding, line ends, blanks and empty lines, quotation
// marks of mail, a line that was broken at a space, and the spelling of the dash in front of a
// signature. A note that nothing has changed is returned unchanged. For any other text the result
// is unspecified.
std::string as_signed(std::string_view saved);

}}  // namespace keyledger::ledger
