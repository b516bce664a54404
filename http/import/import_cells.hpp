#pragma once
// Rows of a table as text: RFC 4180, with any separator.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Without blanks around them; NULL, as databases write it, is empty.
std::vector<std::string> cells_of(std::string_view record, char separator);
// The same, reusing the memory of `cells`.
void split_cells(std::string_view record, char separator, std::vector<std::string>& cells);

// The one that makes most cells of a record.
char separator_of(std::string_view record);

// Where the first newline outside of quotes is; npos if there is none.
std::size_t end_of_table_row(std::string_view text, char separator);

// Undoes the backslashes of mysql's and PostgreSQL's tab-separated output. A cell with a backslash
// that they would not have written stays as it is.
void unescape_cell(std::string& cell);

std::size_t newlines_in(std::string_view text);

// Whether the row says nothing: it is empty, or "sep=;", which tells Excel the separator.
bool is_empty_row(std::string_view record);

}}  // namespace keyledger::http
