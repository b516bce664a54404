#pragma once
// CSV (RFC 4180) that a spreadsheet may open: no cell is a formula.

#include "http/json/json_document.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Puts an apostrophe before what a spreadsheet would take for a formula ("=1+1", "@SUM", "-2+3",
// also behind blanks and in full width): at the start, and after a semicolon, bar, tab or newline.
std::string harmless_cell(std::string_view text);

// Removes the apostrophes that harmless_cell and csv_record put inside a cell.
std::string without_inner_guards(std::string_view cell);

// The same for a cell that Excel would take for a number or a date and show as another text: it
// makes 1.1 of "1.10", 1E+20 of a long id, and a day of "1-2" or "sept2".
std::string excel_cell(std::string_view text);

// A value as one cell, harmless: nothing is empty, a list has commas, an object is its JSON.
// Numbers and truths, which nobody chose, are as they are.
std::string csv_cell(const JsonValue* value);

// One record, with its CR and LF; a cell is in double quotes where it must be.
// With another separator than the comma, a formula after a comma gets an apostrophe too.
std::string csv_record(const std::vector<std::string>& cells, char separator = ',');

// UTF-8 as UTF-16, the lower byte of each unit first.
std::string utf16_of(std::string_view utf8);

}}  // namespace keyledger::http
