#pragma once
// What a file of keys says: JSON objects, a table that a database exported, or digests alone.

#include "http/import/import_row.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Recognised by the first record of a file, which must be read first. A table may be read twice:
// rows further down can tell what "03/04/2027" means.
class ImportFormat {
public:
    explicit ImportFormat(ImportChoices choices = {}) : plan_(std::move(choices)) {}

    // Whether a file that begins like this has the API's own objects. Each of those says all that
    // there is to know, and the server refuses what it doesn't understand.
    bool is_api_json(std::string_view beginning) const;

    // Where the record at the beginning of `text` ends; npos if it goes on behind `text`. Most are
    // a line, whose newline is not of the record. A cell of a table may have newlines, and so may
    // an object, in a file that is one array or is indented.
    std::size_t end_of_record(std::string_view text, bool is_all);
    // What the record begins with that is none of its own: blanks, and what stands between objects.
    std::size_t begin_of_record(std::string_view record) const;
    // `line` is the number of its first line. Blank ones are no records.
    ImportRow read(std::string_view record, std::uint64_t line);

    // What follows is read to learn from it; then `settle` is called, and all is read again.
    // Until then, a table's rows are only validated, and their items are empty objects.
    void begin_first_reading() { is_first_reading_ = true; }
    // "LINE: problem" of what only the whole file shows; empty if there is none.
    std::string settle();

    const ImportPlan& plan() const { return plan_; }

private:
    enum class Kind : std::uint8_t { unknown, json_lines, json_values, table, digests };

    void recognise_values(std::string_view text, bool is_all);
    std::string recognise(std::string_view record);
    bool is_title(std::string_view record, std::uint64_t line);
    ImportRow read_json(std::string_view record, std::uint64_t line);
    ImportRow read_page(const JsonValue& page, const JsonValue& keys, std::uint64_t line);
    ImportRow read_object(const JsonValue& key, const RowPlace& place);
    ImportRow read_cells(std::uint64_t line, bool is_comment);

    ImportPlan plan_;
    Kind kind_ = Kind::unknown;
    char separator_ = ',';
    RowCells row_;
    std::uint64_t unfinished_page_ = 0;  // the line of the newest page, if it announces another
    std::uint64_t paged_keys_ = 0;
    std::uint64_t stated_keys_ = 0, stated_at_ = 0;  // the largest total of a page, and its line
    bool is_first_reading_ = false;
    std::uint64_t header_ = 0;  // its line, once a first reading has found it
    std::string no_header_;     // "LINE: problem" of the first row, which may be a title above it
    bool has_no_header_ = false;
    std::size_t title_cells_ = 0;     // the most that a row above the header has
    std::size_t searched_cells_ = 0;  // of all rows above the header
};

}}  // namespace keyledger::http
