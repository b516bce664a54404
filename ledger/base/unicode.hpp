#pragma once
// Texts as people compare them, by the tables of Unicode.

#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// In normalization form C, without characters that have no width or shape of their own, with every
// kind of space as ' ', and without spaces at both ends. Different letters stay different, however
// much they look alike. What is not UTF-8 stays as it is.
std::string tidied(std::string_view text);

// For a search that ignores case: equal for texts that differ in nothing but case and the two
// spellings of an accented letter. Accents count.
std::string case_folded(std::string_view text);

// The same without accents and other marks on letters: "Gelöscht" and "geloscht" are equal.
std::string folded_without_marks(std::string_view text);

// Writes out, as "\u{200B}", what sets `text` apart from tidied(text) without being seen.
std::string with_visible_marks(std::string_view text);

}}  // namespace keyledger::ledger
