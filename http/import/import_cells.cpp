#include "http/import/import_cells.hpp"

#include "http/import/import_bounds.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/unicode.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

// "sep=;", which tells Excel how the cells are separated.
bool is_separator_line(std::string_view record) {
    constexpr std::string_view mark = "sep=";
    record = without_blanks(record);
    if (record.starts_with('"')) record = record.substr(1, record.find('"', 1) - 1);
    return record.size() <= mark.size() + 1 && case_folded(record).starts_with(mark);
}

// Appends the text up to the closing quote, and returns the position after it.
std::size_t append_quoted_cell(std::string_view record, std::size_t at, std::string& cell) {
    for (;;) {
        const std::size_t quote = record.find('"', at);
        cell.append(record.substr(at, quote - at));
        if (quote == record.npos) return record.size();
        if (!record.substr(quote + 1).starts_with('"')) return quote + 1;
        cell += '"';
        at = quote + 2;
    }
}

// Returns the position of the separator after the cell, or the record's size.
std::size_t read_cell(std::string_view record, std::size_t at, char separator, std::string& cell) {
    cell.clear();
    // A quote opens a quoted text only where nothing but blanks precede it in the cell.
    for (std::size_t next = at; next < record.size() && record[next] != separator;) {
        if (record[next] == '"') {
            cell.clear();
            at = next = append_quoted_cell(record, next + 1, cell);
            if (!without_blanks(cell).empty()) break;
        } else if (without_blanks(record.substr(next, 1)).empty()) {
            ++next;
        } else {
            break;
        }
    }
    const std::size_t end = std::min(record.find(separator, at), record.size());
    if (end > at) cell.append(record.substr(at, end - at));
    const std::string_view text = without_blanks(cell);
    if (text == "NULL" || text == "\\N") {
        cell.clear();
    } else if (text.size() < cell.size()) {
        cell = std::string(text);
    }
    return end;
}

std::size_t occurrences(std::string_view text, char wanted) {
    std::size_t count = 0;
    for (std::size_t at = text.find(wanted); at != text.npos; at = text.find(wanted, at + 1))
        ++count;
    return count;
}

}  // namespace

void split_cells(std::string_view record, char separator, std::vector<std::string>& cells) {
    std::size_t count = 0;
    for (std::size_t at = 0; at <= record.size(); ++count) {
        if (count == cells.size()) cells.emplace_back();
        if (count == import_columns_max) {
            cells[count++] = record.substr(at);
            break;
        }
        at = read_cell(record, at, separator, cells[count]) + 1;
    }
    cells.resize(count);
}

std::vector<std::string> cells_of(std::string_view record, char separator) {
    std::vector<std::string> cells;
    split_cells(record, separator, cells);
    return cells;
}

char separator_of(std::string_view record) {
    constexpr std::string_view separators = ",;\t|";
    return *std::ranges::max_element(
        separators, {}, [&](char separator) { return cells_of(record, separator).size(); });
}

std::size_t end_of_table_row(std::string_view text, char separator) {
    for (std::size_t at = 0, end = text.find('\n');;) {
        if (end < at) end = text.find('\n', at);
        const std::size_t quote = text.substr(0, end).find('"', at);
        if (quote == text.npos) return end;
        at = quote + 1;
        // mysql doesn't quote its cells, so a quote inside of one is an ordinary character.
        const std::size_t before = text.substr(0, quote).find_last_not_of(' ');
        if (before != text.npos && text[before] != separator && text[before] != '\t') continue;
        for (;; ++at) {
            at = text.find('"', at);
            if (at == text.npos) return at;
            if (!text.substr(++at).starts_with('"')) break;
        }
    }
}

void unescape_cell(std::string& cell) {
    constexpr std::string_view written = "\\tnr", meant = "\\\t\n\r";
    if (cell.find('\\') == cell.npos) return;
    std::string text;
    for (std::size_t i = 0; i < cell.size(); ++i) {
        if (cell[i] != '\\') {
            text += cell[i];
            continue;
        }
        const std::size_t escape = written.find(cell[++i]);
        if (escape == written.npos) return;
        text += meant[escape];
    }
    cell = std::move(text);
}

std::size_t newlines_in(std::string_view text) {
    return occurrences(text, '\n');
}

bool is_empty_row(std::string_view record) {
    return is_separator_line(record) || record.find_first_not_of(",;\t| \"\r") == record.npos;
}

}}  // namespace keyledger::http
